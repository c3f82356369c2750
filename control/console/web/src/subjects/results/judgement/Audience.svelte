<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import Button from '../../../parts/Button.svelte';
	import { isFilteredOut, isInformative, listsOf, unplacedIn, type Figure, type List } from '../lists';
	import { resultsWords as w } from '../words';
	import Breakdown from './Breakdown.svelte';
	import Heading from './Heading.svelte';

	/** Who came, property by property. */
	interface Props {
		results: Schemas['Results'];
		filter: Record<string, string[]>;
		filtered: boolean;
		choose: ((property: string, value: string) => void) | undefined;
		showsOrders: boolean;
		showsValues: boolean;
		showsBots: boolean;
		/** The lists have the whole width of the page, and stand side by side. */
		wide: boolean;
	}
	let { results, filter, filtered, choose, showsOrders, showsValues, showsBots, wide }: Props = $props();

	/** These are shown first, in this order. The other properties are shown on request. */
	const mainProperties = ['source', 'utm_source', 'utm_medium', 'platform', 'country', 'region', 'referrer', 'bot'];
	const rankOf = (list: List): number =>
		mainProperties.includes(list.by) ? mainProperties.indexOf(list.by) : mainProperties.length;

	let showsAllProperties = $state(false);
	let chosenFigure: Figure = $state('people');
	let expandedLists: string[] = $state([]);

	const figure = $derived(showsOrders ? chosenFigure : 'people');
	const figures = $derived(w().measures.filter(([name]) => showsValues || (name !== 'value' && name !== 'perClick')));
	const unplacedOrders = $derived(unplacedIn(results));
	const lists = $derived(
		listsOf(results, filtered)
			.filter(isShown)
			.sort((a, b) => rankOf(a) - rankOf(b)),
	);
	const shownLists = $derived(
		lists.filter((list) => showsAllProperties || mainProperties.includes(list.by) || filter[list.by]?.length),
	);

	function isShown(list: List): boolean {
		if (list.by === 'bot') {
			return showsBots && !!list.values?.length;
		}
		if (filter[list.by]?.length) {
			return !isFilteredOut(list, filter.source ?? []);
		}
		// Clicks without a platform came from a plain browser, which is worth knowing.
		return (list.by === 'platform' && !!list.values?.length) || isInformative(list, results.days?.length ?? 0);
	}
</script>

{#if shownLists.length}
	<section class="who" class:wide>
		<Heading>
			{w().who}
			{#if showsOrders}
				<select aria-label={w().show} bind:value={chosenFigure}>
					{#each figures as [name, title] (name)}
						<option value={name}>{title}</option>
					{/each}
				</select>
			{/if}
		</Heading>
		{#if figure !== 'people' && unplacedOrders > 0}
			<p class="second soft">{w().unplaced(unplacedOrders)}</p>
		{/if}
		{#each shownLists as list (list.of)}
			<Breakdown
				{list}
				{figure}
				{choose}
				currency={results.now.values?.[0]?.currency}
				chosenValues={filter[list.by] ?? []}
				expanded={expandedLists.includes(list.of)}
				onexpand={() => expandedLists.push(list.of)}
			/>
		{/each}
		{#if shownLists.length < lists.length}
			<Button kind="bare" onclick={() => (showsAllProperties = true)}>{w().properties}</Button>
		{/if}
	</section>
{/if}

<style>
	.wide {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 20rem), 1fr));
		gap: 0.5rem 3rem;
	}
	.who > :global(h2) {
		grid-column: 1 / -1;
		display: flex;
		justify-content: space-between;
	}
	.who > :global(button) {
		grid-column: 1 / -1;
		justify-self: start;
	}
	/* While a value is chosen, the bars of all others fade. */
	.who:has(:global(.chosen)) :global(li:not(.chosen) .bar) {
		background: var(--sunk);
	}
	select {
		max-width: 10rem;
		border: 0;
		background: none;
		font: var(--second);
	}
	@media print {
		select,
		.who > :global(button) {
			display: none;
		}
	}
</style>
