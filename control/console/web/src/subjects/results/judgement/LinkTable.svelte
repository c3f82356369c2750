<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import Button from '../../../parts/Button.svelte';
	import Icon from '../../../parts/Icon.svelte';
	import { day, escapeControls, moment, number } from '../../../text/format';
	import { all } from '../../../text/money';
	import { restOf, sizeOf, sumOfValues, type Figure } from '../lists';
	import { resultsWords as w } from '../words';
	import Bar from './Bar.svelte';
	import { dash, figureText, orderRate } from './figures';
	import LinkDetails from './LinkDetails.svelte';

	/** What each link brought. The results of a single link have no such table. */
	interface Props {
		results: Schemas['Results'];
		filter: Record<string, string[]>;
		choose: ((property: string, value: string) => void) | undefined;
		shared: boolean;
		showsOrders: boolean;
		showsValues: boolean;
		singleLink: boolean;
	}
	let { results, filter, choose, shared, showsOrders, showsValues, singleLink }: Props = $props();

	type LinkResult = NonNullable<Schemas['Results']['links']>[number];
	/** The texts in a row's columns. A column without one has a dash. */
	type Cells = Partial<Record<'orders' | 'value' | 'people' | 'rate', string>>;

	const firstRows = 50;
	const furtherRows = 200;
	const icons = { link: 'open', poster: 'code', group: 'people' } as const;

	let rowLimit = $state(firstRows);
	let openedKey: string | undefined = $state();
	let chosenOrder: Figure | undefined = $state();

	const links = $derived(results.links ?? []);
	const rest = $derived(restOf(results));
	const currency = $derived(results.now.values?.[0]?.currency);
	/** At first the links are sorted by what the verdict is about. Phones have room only for this figure. */
	const sortedBy: Figure = $derived.by(() => {
		if (!showsOrders) {
			return 'people';
		}
		return chosenOrder ?? (results.goal?.of === 'orders' ? 'orders' : 'people');
	});
	const otherFigure = $derived(sortedBy === 'people' ? 'orders' : 'people');
	const rows = $derived(
		links
			.map((link, index) => ({ link, index, size: sizeOf(link, sortedBy, currency) }))
			.sort((a, b) => b.size - a.size),
	);
	/** The sums for each kind of link tell posters from channels. */
	const kinds = $derived((['poster', 'link', 'group'] as const).map(sumOfKind).filter((sum) => sum.links));

	function sumOfKind(kind: LinkResult['kind']) {
		const ofKind = links.filter((link) => link.kind === kind);
		return {
			kind,
			links: ofKind.length,
			people: ofKind.reduce((sum, link) => sum + link.people, 0),
			orders: ofKind.reduce((sum, link) => sum + link.orders, 0),
			values: sumOfValues(ofKind.flatMap((link) => link.values ?? [])),
		};
	}

	/** Choosing the sorted column again switches to the other one, which is how phones get to see it. */
	function sortBy(figure: Figure): void {
		chosenOrder = figure === sortedBy ? otherFigure : figure;
	}

	function toggle(key: string): void {
		openedKey = openedKey === key ? undefined : key;
	}

	/** Names a link without a title on a shared page, whose readers must not learn its address. */
	const describe = ({ kind, created_at: created }: LinkResult): string =>
		created ? w().untitled[kind](moment(created)) : w().deletedLink;
</script>

{#snippet columnHead(figure: Figure, title: string, desk = false)}
	<th class={{ desk }} aria-sort={sortedBy === figure ? 'descending' : undefined}>
		{#if showsOrders}
			<button type="button" onclick={() => sortBy(figure)}>{title}{sortedBy === figure ? ' ↓' : ''}</button>
		{:else}
			{title}
		{/if}
	</th>
{/snippet}

{#snippet cells({ orders = dash, value = dash, people = dash, rate = dash }: Cells, boldOrders = false)}
	{#if showsOrders}
		<td>
			{#if boldOrders}<b>{orders}</b>{:else}{orders}{/if}
		</td>
		{#if showsValues}<td class="desk">{value}</td>{/if}
	{/if}
	<td>{people}</td>
	{#if showsOrders}<td class="desk">{rate}</td>{/if}
{/snippet}

{#snippet linkRow(link: LinkResult, index: number, size: number)}
	<!-- Shared results do not have the links' addresses. -->
	{@const key = shared ? String(index) : `${link.domain}/${link.slug}`}
	{@const hasDetails = !shared || link.orders !== 0}
	<tr class:soft={!link.people && !link.orders}>
		<th>
			<Bar {size} largest={rows[0]?.size ?? 0} />
			<button
				type="button"
				disabled={!hasDetails}
				aria-expanded={hasDetails ? openedKey === key : undefined}
				onclick={() => toggle(key)}
			>
				<Icon name={icons[link.kind]} size={16} />
				<span class="clip">{escapeControls(link.title) || describe(link)}</span>
				{#if link.state !== 'live'}
					<small class={{ bad: link.state === 'broken' }}>
						{link.opens ? w().opens(day(link.opens)) : w().states[link.state]}
					</small>
				{/if}
				{#if link.unconfirmed}
					<small class="desk">{w().unconfirmed(link.unconfirmed)}</small>
				{/if}
			</button>
		</th>
		{@render cells(
			{
				orders: number(link.orders),
				value: all(link.values),
				people: number(link.people),
				rate: figureText(link, 'rate'),
			},
			true,
		)}
	</tr>
	{#if openedKey === key}
		<tr class="open">
			<td colspan="5">
				<LinkDetails
					{link}
					{shared}
					hiddenOnPhones={showsOrders ? otherFigure : undefined}
					inCampaign={!!results.name}
					chosen={!!filter.link}
					onchoose={(address) => choose?.('link', address)}
				/>
			</td>
		</tr>
	{/if}
{/snippet}

{#if !singleLink}
	<section class="brought">
		<table class:clicked={showsOrders && sortedBy === 'people'} class:sold={sortedBy !== 'people'}>
			<thead>
				<tr>
					<th>{w().brought}</th>
					{#if showsOrders}
						{@render columnHead('orders', w().orders)}
						{#if showsValues}{@render columnHead('value', w().value, true)}{/if}
					{/if}
					{@render columnHead('people', w().people)}
					{#if showsOrders}{@render columnHead('rate', w().rate, true)}{/if}
				</tr>
			</thead>
			<tbody>
				{#each rows.slice(0, rowLimit) as { link, index, size } (`${link.domain}/${link.slug}/${index}`)}
					{@render linkRow(link, index, size)}
				{/each}
				{#if rest.people}
					<tr class="soft">
						<th class="rest">{w().otherLinks}</th>
						{@render cells({ people: number(rest.people) })}
					</tr>
				{/if}
				{#if rest.orders}
					<tr class="soft">
						<th class="rest">{w().noLink}</th>
						{@render cells({ orders: number(rest.orders), value: all(rest.values) })}
					</tr>
				{/if}
			</tbody>
			{#if kinds.length > 1}
				<tfoot>
					{#each kinds as sum (sum.kind)}
						<tr>
							<th>{w().kinds[sum.kind]} ({number(sum.links)})</th>
							{@render cells({
								orders: number(sum.orders),
								value: all(sum.values),
								people: number(sum.people),
								rate: orderRate(sum.orders, sum.people),
							})}
						</tr>
					{/each}
				</tfoot>
			{/if}
		</table>
		{#if links.length > rowLimit}
			<Button kind="bare" onclick={() => (rowLimit += furtherRows)}>
				{w().moreRows(links.length - rowLimit)}
			</Button>
		{/if}
	</section>
{/if}

<style>
	table {
		width: 100%;
		border-collapse: collapse;
	}
	th {
		position: relative;
		font-weight: 400;
		text-align: start;
	}
	td,
	th:not(:first-child) {
		width: 6rem;
		text-align: end;
	}
	th button {
		position: relative;
		display: flex;
		align-items: center;
		gap: 0.5rem;
		max-width: 100%;
		height: 2rem;
		padding-inline: 0.5rem;
		border: 0;
		background: none;
	}
	thead th {
		padding-bottom: 0.5rem;
		border-bottom: 1px solid var(--line);
		font: var(--section);
	}
	thead th:not(:first-child) {
		font: var(--second);
	}
	thead th button {
		display: inline-block;
		height: 1.5rem;
		padding: 0 0 0 0.5rem;
		font: inherit;
		white-space: nowrap;
	}
	thead [aria-sort] button {
		font-weight: 600;
	}
	tbody th {
		max-width: 0;
	}
	tfoot th,
	tfoot td {
		padding-block: 0.25rem;
		border-top: 1px solid var(--line);
		font: var(--second);
	}
	tfoot th {
		padding-inline: 0.5rem;
	}
	.rest {
		height: 2rem;
		padding-inline: 0.5rem;
	}
	small {
		white-space: nowrap;
		font: var(--hint);
	}
	.open td {
		text-align: start;
	}
	@media (max-width: 719px) {
		.desk {
			display: none;
		}
		td,
		th:not(:first-child) {
			width: 4.5rem;
		}
		th button,
		.rest {
			height: 2.5rem;
		}
	}
	/* Phones show only the sorted one of the columns for orders and clicks. */
	@media screen and (max-width: 719px) {
		.clicked tr > :nth-child(2),
		.sold tr > :nth-last-child(2) {
			display: none;
		}
	}
	@media print {
		small:not(.bad) {
			display: none;
		}
		th button {
			height: 1.375rem;
		}
	}
</style>
