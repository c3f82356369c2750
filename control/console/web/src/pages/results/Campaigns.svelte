<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import { resultsWords } from '../../subjects/results/words';
	import { dayRange, escapeControls } from '../../text/format';
	import { words } from '../../text/language.svelte';
	import Campaign from './Campaign.svelte';

	/** All campaigns, the latest first. Each leads to its results. */
	const w = words({
		en: {
			title: 'Campaigns',
			none: 'No campaigns yet',
			noneHow: 'A campaign counts the clicks and orders of several links together, and can have a goal.',
		},
		zh: { title: '活动', none: '还没有活动', noneHow: '活动把几条短链的访问和订单合在一起统计，还可以定目标。' },
	});

	let campaigns: Schemas['CampaignBody'][] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let adding = $state(false);

	void settle(api.GET('/v1/campaigns')).then((answer) => {
		error = answer.error;
		campaigns =
			answer.data &&
			[...(answer.data.campaigns ?? [])].sort((a, b) => (b.start ?? '').localeCompare(a.start ?? ''));
	});

	function added(name?: string, sells?: boolean): void {
		adding = false;
		if (name) {
			route.go(`/results/${name}${sells ? '?connect=1' : ''}`);
		}
	}
</script>

<header>
	<h1>{w().title}</h1>
	{#if campaigns && session.may('put-campaign')}
		<Button kind="main" icon="plus" onclick={() => (adding = true)}>{resultsWords().create}</Button>
	{/if}
</header>
{#if error}
	<Note kind="bad">{errorMessage(error)}</Note>
{:else if !campaigns}
	<Loading />
{:else if !campaigns.length}
	<Empty title={w().none}>{w().noneHow}</Empty>
{:else}
	<ul>
		{#each campaigns as campaign (campaign.name)}
			<li>
				<a href="/results/{campaign.name}">
					<strong class="clip">{escapeControls(campaign.title || campaign.name)}</strong>
					{#if campaign.start || campaign.end}<span class="second">
							{dayRange(campaign.start, campaign.end)}
						</span>{/if}
				</a>
			</li>
		{/each}
	</ul>
{/if}
{#if adding && campaigns}<Campaign campaign={undefined} of="" {campaigns} done={added} />{/if}

<style>
	header,
	a {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
		max-width: 48rem;
	}
	header {
		margin-bottom: 1rem;
	}
	a {
		min-height: 3.5rem;
		border-bottom: 1px solid var(--line);
		text-decoration: none;
	}
	a:hover {
		background: var(--card);
	}
	span {
		flex: none;
	}
</style>
