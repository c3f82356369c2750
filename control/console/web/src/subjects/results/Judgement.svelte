<script lang="ts">
	import { tick } from 'svelte';
	import type { Schemas } from '../../api/client';
	import { catalog } from '../../catalog/catalog.svelte';
	import { day, dayRange, escapeControls, moment, sentences } from '../../text/format';
	import Audience from './judgement/Audience.svelte';
	import Days from './judgement/Days.svelte';
	import Hours from './judgement/Hours.svelte';
	import KeyFigures from './judgement/KeyFigures.svelte';
	import LinkTable from './judgement/LinkTable.svelte';
	import Posters from './judgement/Posters.svelte';
	import Trial from './judgement/Trial.svelte';
	import Verdict from './judgement/Verdict.svelte';
	import { restOf } from './lists';
	import Steps from './Steps.svelte';
	import { resultsWords as w } from './words';

	/** How a campaign, a link or everything did: the verdict, what brought people, who they were, when they came, and
	 * what to do next. */
	interface Props {
		results: Schemas['Results'];
		/** The chosen values of each property. Clicking a row changes them. */
		filter?: Record<string, string[]>;
		choose?: ((property: string, value: string) => void) | undefined;
		/** The results are shown to a client, who has no way to the links. */
		shared?: boolean;
		/** Opens what helps a shop to report orders. */
		connect?: (() => void) | undefined;
		/** What happened to a link. */
		marks?: { at: string; text: string }[];
		/** Called after a link was changed from here. */
		onchange?: () => void;
		/** Removes the filter. */
		onshowall?: () => void;
	}
	let {
		results,
		filter = {},
		choose,
		shared = false,
		connect,
		marks = [],
		onchange = () => {},
		onshowall,
	}: Props = $props();

	let showsBots = $state(false);

	const filtered = $derived(Object.values(filter).some((values) => values.length));
	const showsOrders = $derived(
		results.now.orders + results.before.orders + (results.refunds?.full ?? 0) > 0 || results.goal?.of === 'orders',
	);
	/** Whoever shares results can hide the value of orders. */
	const showsValues = $derived(!shared || !!results.now.values?.length);
	const periodText = $derived(results.from === results.to ? day(results.to) : dayRange(results.from, results.to));
	const linkCount = $derived(results.links?.length ?? 0);
	const rest = $derived(restOf(results));
	/** For a single link, the pages and apps that people came from take the place of the table of links. */
	const singleLink = $derived(!results.name && linkCount < 2 && !rest.people && !rest.orders);

	// svelte-ignore state_referenced_locally
	if (!shared) {
		catalog.load();
	}

	async function toggleBots(): Promise<void> {
		showsBots = !showsBots;
		await tick();
		document.getElementById('bots')?.scrollIntoView({ block: 'center' });
	}
</script>

<p class="scope second soft">
	{sentences(w().period(periodText), ...(results.notes ?? []).map(escapeControls))}
	{#if filtered && onshowall}<button type="button" onclick={onshowall}>{w().everybody}</button>{/if}
</p>
<Verdict {results} {filtered} {shared} />
<KeyFigures
	{results}
	{shared}
	{showsOrders}
	{showsValues}
	{singleLink}
	{showsBots}
	{connect}
	ontogglebots={toggleBots}
/>
<div class="columns" class:one={singleLink}>
	<div>
		<Posters {results} {showsOrders} {showsValues} />
		<LinkTable {results} {filter} {choose} {shared} {showsOrders} {showsValues} {singleLink} />
		<Days {results} {shared} {marks} />
		{#if results.now.people}
			<Hours {results} chosenHours={filter.hour} {choose} />
		{/if}
		{#if !shared && (results.steps?.length || (results.name && linkCount))}
			<Steps {results} {filtered} {onchange} />
		{/if}
	</div>
	<div>
		<Audience {results} {filter} {filtered} {choose} {showsOrders} {showsValues} {showsBots} wide={singleLink} />
		{#if !shared}
			{#each results.trials ?? [] as trial (trial.domain + trial.slug)}
				<Trial {trial} />
			{/each}
		{/if}
	</div>
</div>
<p class="hint">{w().asOf(moment(results.as_of))}</p>

<style>
	.scope button {
		min-height: 1.5rem;
		padding: 0;
		border: 0;
		background: none;
		text-decoration: underline;
	}
	.columns,
	.columns > div {
		display: grid;
		align-content: start;
		grid-template-columns: minmax(0, 1fr);
		gap: 2.25rem 3rem;
	}
	.columns {
		grid-template-columns: minmax(0, 1fr) 25rem;
		margin-block: 1.75rem;
	}
	.one {
		grid-template-columns: minmax(0, 1fr);
	}
	@media (max-width: 1023px) {
		.columns {
			grid-template-columns: minmax(0, 1fr);
		}
	}
	@media print {
		.scope button {
			display: none;
		}
		:global(html) {
			font-size: 11.5px;
		}
		.columns {
			grid-template-columns: minmax(0, 1.7fr) minmax(0, 1fr);
			gap: 1rem 1.5rem;
			margin-block: 0.75rem;
		}
	}
</style>
