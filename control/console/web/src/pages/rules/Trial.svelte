<script lang="ts">
	import type { Schemas } from '../../api/client';
	import Button from '../../parts/Button.svelte';
	import State from '../../parts/State.svelte';
	import { rulesWords as w } from './words';

	/** Compares the version on trial with the one in force. */
	let {
		filter,
		busy,
		onpromote,
		onback,
	}: { filter: Schemas['FilterBody']; busy: string; onpromote: () => void; onback: () => void } = $props();

	type Tally = Schemas['TallyBody'];
	const verdicts = ['passed', 'allowed', 'guided', 'routed', 'denied', 'failed'] as const;
	const always = ['passed', 'guided', 'denied', 'failed'];

	const trial = $derived(filter.canary);
	function total(canary: boolean): Tally {
		const sum: Tally = { allowed: 0, denied: 0, erred: 0, failed: 0, guided: 0, passed: 0, routed: 0, visits: 0 };
		for (const edge of filter.edges ?? []) {
			if (!!edge.canary === canary && edge.tally) {
				for (const name of Object.keys(sum) as (keyof Tally)[]) {
					sum[name] += Number(edge.tally[name]);
				}
			}
		}
		return sum;
	}
	const before = $derived(total(false));
	const after = $derived(total(true));
	const share = (tally: Tally, name: keyof Tally) => (tally.visits ? tally[name] / tally.visits : 0);
	const rows = $derived(
		verdicts
			.filter((v) => always.includes(v) || before[v] || after[v])
			.map((name) => ({ name, was: share(before, name), is: share(after, name) })),
	);

	const figure = (n: number) => `${(n * 100).toFixed(1)}%`;
	const change = (n: number) => (Math.abs(n) < 0.0005 ? '0' : `${n > 0 ? '+' : '−'}${Math.abs(n * 100).toFixed(1)}`);
</script>

{#if trial}
	<section>
		<header>
			<h2>{w().trial(trial.version)}</h2>
			<State kind="live">{w().live}</State>
		</header>
		<p class="second">{after.visits ? w().sees(after.visits, before.visits) : w().none}</p>
		<p class="legend second">
			<i></i>{w().version(filter.current).toLowerCase()}<i class="now"></i>{w()
				.version(trial.version)
				.toLowerCase()}
		</p>
		<ul>
			{#each rows as row (row.name)}
				<li class:broken={row.name === 'failed' && row.is > row.was}>
					<span>{w().shares[row.name]}</span>
					<svg viewBox="0 0 100 18" preserveAspectRatio="none" aria-hidden="true">
						{#if row.was}<rect width={Math.max(row.was * 100, 0.8)} height="7" rx="0.8" />{/if}
						{#if row.is}<rect
								class="now"
								y="10"
								width={Math.max(row.is * 100, 0.8)}
								height="8"
								rx="0.8"
							/>{/if}
					</svg>
					<span class="soft">{before.visits ? figure(row.was) : '–'}</span>
					<strong>{after.visits ? figure(row.is) : '–'}</strong>
					<span class="soft">{before.visits && after.visits ? change(row.is - row.was) : '–'}</span>
				</li>
			{/each}
		</ul>
		<p class="second">{w().ends(trial.max_change ?? 0.1, trial.max_failures ?? 0.01)}</p>
		{#if trial.workers}
			<p class="second">{trial.edges?.length ? w().notOnWorkers : w().onWorkers}</p>
		{/if}
		<div class="decide">
			<Button kind="main" busy={busy === 'promote'} onclick={onpromote}>{w().forAll}</Button>
			<Button kind="second" icon="undo" busy={busy === 'back'} onclick={onback}>{w().undo}</Button>
		</div>
	</section>
{/if}

<style>
	section {
		display: grid;
		gap: 0.5rem;
		padding-top: 1.25rem;
		border-top: 1px solid var(--line);
	}
	header,
	.decide,
	.legend {
		display: flex;
		align-items: center;
	}
	header {
		justify-content: space-between;
	}
	.legend i {
		width: 0.875rem;
		height: 0.5rem;
		margin-inline-end: 0.375rem;
		border-radius: 2px;
		background: var(--quiet);
	}
	.legend .now {
		margin-inline-start: 1rem;
		background: var(--accent);
	}
	ul {
		border-top: 1px solid var(--line);
	}
	li {
		display: grid;
		grid-template-columns: 3.25rem minmax(2rem, 1fr) 4rem 4rem 3rem;
		align-items: center;
		gap: 0.5rem;
		min-height: 3rem;
		border-bottom: 1px solid var(--line);
		text-align: end;
	}
	li > span:first-child {
		text-align: start;
	}
	svg {
		width: 100%;
		height: 1.125rem;
		fill: var(--quiet);
	}
	.now {
		fill: var(--accent);
	}
	.broken .now {
		fill: var(--bad);
	}
	.broken strong {
		color: var(--bad);
	}
	.decide {
		gap: 0.5rem;
		margin-top: 0.25rem;
	}
	.decide > :global(:first-child) {
		flex: 1;
	}
	.second {
		text-wrap: pretty;
	}
</style>
