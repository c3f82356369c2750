<script lang="ts">
	import { onMount } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { linkPath } from '../../app/route.svelte';
	import { keepFresh } from '../../app/visible';
	import Empty from '../../parts/Empty.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls, number, percent } from '../../text/format';
	import { kindName, type Preset } from '../../subjects/group/groups';
	import Tabs from '../../subjects/group/Tabs.svelte';
	import { ladderWords as w } from '../../subjects/group/words';

	/** The period of the funnel from group to group. */
	const days = 30;

	let ladders: Schemas['Ladder'][] | undefined = $state.raw();
	let presets: Preset[] = $state.raw([]);
	let error: unknown = $state.raw();

	/** The members of some of the groups are known. */
	const joined = $derived((ladders ?? []).some((ladder) => (ladder.steps ?? []).some((s) => s.stayed !== undefined)));

	async function read() {
		const [{ data, error: wrong }, codes] = await Promise.all([
			settle(api.GET('/v1/ladders', { params: { query: { days } } })),
			settle(api.GET('/v1/live-codes')),
		]);
		presets = codes.data?.presets ?? presets;
		ladders = data?.ladders ?? ladders;
		error = wrong;
	}
	onMount(() => keepFresh(() => void read()));
</script>

<Tabs />
<h1>{w().title}</h1>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if ladders?.length === 0}<Empty title={w().none}>{w().noneHow}</Empty>{/if}
{#if ladders?.length}<p class="soft">{joined ? w().joined(days) : w().how(days)}</p>{/if}
{#each ladders ?? [] as ladder, i (i)}
	{@const most = Math.max(1, ...(ladder.steps ?? []).map((s) => s.people))}
	<ol>
		{#each ladder.steps ?? [] as step, n (step.slug)}
			<li>
				<p>
					<a href={linkPath(step.domain, step.slug)}>{escapeControls(step.title || step.slug)}</a>
					<span class="second">{escapeControls(kindName(step.kind, presets))}</span>
				</p>
				<i aria-hidden="true" style:width="{Math.max(1, (step.people / most) * 100)}%"></i>
				<p>
					<strong>{w().people(number(step.people))}</strong>{#if step.stayed !== undefined}<span
							class="second"
						>
							· {w().stayed(number(step.stayed), number(ladder.steps?.[n - 1]?.members ?? 0))}
						</span>
					{:else if step.drop > 0}<span class="second"> · {w().drop(percent(step.drop))}</span>{/if}
				</p>
			</li>
		{/each}
	</ol>
{/each}

<style>
	ol {
		display: grid;
		gap: 1.25rem;
		max-width: 40rem;
		margin-block: 1.75rem;
		padding: 0;
		list-style: none;
	}
	i {
		display: block;
		height: 1.75rem;
		margin: 0.25rem auto;
		border-radius: var(--radius-tag);
		background: var(--accent);
	}
	li p {
		text-align: center;
	}
</style>
