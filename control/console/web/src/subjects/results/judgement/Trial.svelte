<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import { escapeControls } from '../../../text/format';
	import { resultsWords as w } from '../words';
	import { dash, orderRate } from './figures';
	import Heading from './Heading.svelte';

	/** How the destinations of a link compare, and whether one of them has won. */
	let { trial }: { trial: NonNullable<Schemas['Results']['trials']>[number] } = $props();
</script>

<section class="trial">
	<Heading>{w().trial(escapeControls(trial.title))}</Heading>
	{#each trial.targets ?? [] as target (target.letter)}
		<p>
			<b>{target.letter}</b>
			<span>{w().of(target.orders, target.clicks)}</span>
			<strong>{target.clicks ? `${orderRate(target.orders, target.clicks)}%` : dash}</strong>
		</p>
	{/each}
	<p><strong>{trial.winner ? w().sure(trial.winner, trial.sure) : w().early(trial.missing)}</strong></p>
</section>

<style>
	p {
		display: flex;
		gap: 0.75rem;
		padding-block: 0.5rem;
	}
	span {
		flex: 1;
	}
	@media print {
		.trial {
			display: none;
		}
	}
</style>
