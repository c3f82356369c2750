<script lang="ts">
	// The totals of a site's missing paths. Each is a filter.
	import type { Schemas } from '../../api/client';
	import Icon from '../../parts/Icon.svelte';
	import { number } from '../../text/format';
	import type { Reason } from './site.svelte';
	import { siteWords as w } from './words';

	interface Props {
		totals: Schemas['ReasonTotal'][];
		chosen: Reason[];
		onchoose: (reasons: Reason[]) => void;
	}
	let { totals, chosen, onchoose }: Props = $props();

	/** A filter stays when its last path is redirected, so that it can be taken off. */
	const shown = $derived([
		...totals,
		...chosen
			.filter((reason) => !totals.some((total) => total.reason === reason))
			.map((reason) => ({ reason, sure: false, paths: 0 })),
	]);

	function toggle(reason: Reason): void {
		onchoose(chosen.includes(reason) ? chosen.filter((other) => other !== reason) : [...chosen, reason]);
	}
</script>

<div role="group" aria-label={w().byReason}>
	{#each shown as { reason, paths } (reason)}
		{@const isChosen = chosen.includes(reason)}
		<button type="button" aria-pressed={isChosen} onclick={() => toggle(reason)}>
			{w().filters[reason]}
			<strong>{number(paths)}</strong>
			{#if isChosen}<Icon name="close" />{/if}
		</button>
	{/each}
</div>

<style>
	div {
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
	}
	button {
		display: inline-flex;
		flex: none;
		align-items: center;
		gap: 0.5rem;
		min-height: var(--control);
		padding-inline: 0.75rem;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		background: none;
		white-space: nowrap;
	}
	button:hover {
		background: var(--card);
	}
	button[aria-pressed='true'] {
		border-color: var(--accent);
		background: var(--tint);
	}
	strong {
		font-weight: 650;
	}
	@media (max-width: 719px) {
		div {
			flex-wrap: nowrap;
			margin-inline: calc(-1 * var(--margin));
			padding: 0.25rem var(--margin);
			overflow-x: auto;
			scrollbar-width: none;
		}
	}
</style>
