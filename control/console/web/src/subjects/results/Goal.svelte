<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { number, percent } from '../../text/format';
	import { resultsWords as w } from './words';

	/** The way to the goal as a bar. Under a filter, the part that the filter shows stands out from the rest. */
	let { goal, part }: { goal: Schemas['Goal']; part?: number | undefined } = $props();

	const widthOf = (count: number): string => `${100 * Math.min(1, count / goal.target)}%`;
</script>

<div class="track" aria-hidden="true">
	<i class="whole" style:width={widthOf(goal.reached)}></i>
	<i style:width={widthOf(Math.min(part ?? goal.reached, goal.reached))}></i>
</div>
<p>
	<span>
		<b>{number(goal.reached)} / {number(goal.target)}</b>
		{#if part !== undefined}<span class="soft">· {w().filteredPart(part)}</span>{/if}
	</span>
	<span class="soft">{percent(Math.floor((100 * goal.reached) / goal.target) / 100)}</span>
</p>
{#if goal.of === 'orders' && !goal.reached}<p class="second">{w().credited}</p>{/if}

<style>
	.track {
		position: relative;
		height: 0.75rem;
		overflow: hidden;
		border: 1px solid var(--line);
		border-radius: var(--radius-tag);
		background: var(--sunk);
		print-color-adjust: exact;
	}
	i {
		position: absolute;
		inset: 0 auto 0 0;
		background: var(--accent);
	}
	.whole {
		background: var(--quiet);
	}
	p {
		display: flex;
		justify-content: space-between;
		gap: 1rem;
		margin-top: 0.375rem;
	}
</style>
