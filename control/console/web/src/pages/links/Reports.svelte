<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { linkPath } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { withoutScheme } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import { day, escapeControls } from '../../text/format';
	import { guestWords as w } from '../../text/guestWords';
	import { linksWords } from '../../subjects/link/listWords';

	/** Links that visitors have reported, those with most reports first. */
	type Report = Schemas['ReportBody'];

	let reports: Report[] | undefined = $state.raw();
	let error: unknown = $state.raw();

	void read();

	async function read() {
		const answer = await settle(api.GET('/v1/reports'));
		reports = answer.data?.reports ?? reports;
		error = answer.error;
	}

	/** Blocks the link, or leaves it as it is. Either way its reports are dealt with. */
	async function decide({ link, slug }: Report, ban: boolean) {
		const params = { path: { domain: link.domain, slug: link.slug } };
		const name = escapeControls(withoutScheme(link.short_url));
		let wrong = ban
			? (
					await settle(
						api.PATCH('/v1/links/{domain}/{slug}', {
							params,
							body: { state: 'banned', ban_reason: w().banReason },
						}),
					)
				).error
			: undefined;
		wrong ??= (
			await settle(api.DELETE('/v1/reports/{domain}/{slug}', { params: { path: { domain: link.domain, slug } } }))
		).error;
		if (!wrong) {
			toasts.show(ban ? w().banned(name) : w().cleared(name));
		}
		await read();
		error = wrong ?? error;
	}
</script>

<header>
	<a class="soft" href="/links">{linksWords().title}</a><span class="soft">/</span>
	<h1>{w().queue}</h1>
</header>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if reports?.length}
	<ul>
		{#each reports as one (one.link.id)}
			<li>
				<div>
					<a href={linkPath(one.link.domain, one.link.slug)}>
						<strong>{escapeControls(withoutScheme(one.link.short_url))}</strong>
					</a>
					<p class="second clip">{escapeControls(one.link.url)}</p>
					<p class="second">
						{w().short[one.reason]} · {w().times(one.count, day(one.updated_at))}{one.text
							? ` · ${escapeControls(one.text)}`
							: ''}
					</p>
				</div>
				{#if session.mayChange(one.link)}
					<Button label={`${w().fine}: ${escapeControls(one.link.slug)}`} onclick={() => decide(one, false)}>
						{w().fine}
					</Button>
					<Button
						kind="second"
						label={`${w().ban}: ${escapeControls(one.link.slug)}`}
						onclick={() => decide(one, true)}
					>
						{w().ban}
					</Button>
				{/if}
			</li>
		{/each}
	</ul>
{:else if reports}
	<Empty title={w().none} />
{:else if !error}
	<Loading />
{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 0.5rem;
		margin-bottom: 0.75rem;
	}
	li {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem;
		padding-block: 0.75rem;
		border-top: 1px solid var(--line);
	}
	div {
		flex: 1 1 16rem;
		min-width: 0;
	}
</style>
