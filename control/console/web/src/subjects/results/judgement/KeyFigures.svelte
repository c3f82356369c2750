<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import { labelled, number, percent } from '../../../text/format';
	import { all } from '../../../text/money';
	import { hidesVisitors } from '../lists';
	import { resultsWords as w } from '../words';
	import { earlierPeriod, growth, valuePerClick } from './figures';

	/** The totals, each beside that of the period before. */
	interface Props {
		results: Schemas['Results'];
		shared: boolean;
		showsOrders: boolean;
		showsValues: boolean;
		singleLink: boolean;
		showsBots: boolean;
		ontogglebots: () => void;
		/** Opens what helps a shop to report orders. */
		connect: (() => void) | undefined;
	}
	let { results, shared, showsOrders, showsValues, singleLink, showsBots, ontogglebots, connect }: Props = $props();

	const { now, before } = $derived(results);
	const period = $derived(earlierPeriod(results));
	const visitorsTitle = $derived(results.days?.length === 1 ? w().visitors : w().average);
	const refunds = $derived(results.refunds?.full || results.refunds?.partial ? results.refunds : undefined);
	/** Only campaigns and links have this: among the orders of everything, many came from no click. */
	const clickValue = $derived(results.name || singleLink ? valuePerClick(now) : undefined);
</script>

{#snippet compared(title: string, count: number, countBefore = 0, unconfirmed = 0, estimated = false)}
	{@const change = growth(count, countBefore)}
	{@const earlier = countBefore ? labelled(period, number(countBefore)) : ''}
	<div>
		<dt>{title}</dt>
		<dd>{estimated ? '≈' : ''}{number(count)}</dd>
		<dd class="second">
			{#if change}
				<b class:up={change > 0}>{change > 0 ? '+' : ''}{percent(change)}</b> ·
			{/if}
			{earlier}
		</dd>
		{#if estimated}<dd class="second">{w().estimate}</dd>{/if}
		{#if unconfirmed}
			<dd class="second">
				{#if connect}
					<button type="button" onclick={connect}>{w().unconfirmed(unconfirmed)}</button>
				{:else}
					{w().unconfirmed(unconfirmed)}
				{/if}
			</dd>
		{/if}
	</div>
{/snippet}

{#snippet explained(title: string, figure: string, explanation: string | undefined, soft = false)}
	<div>
		<dt>{title}</dt>
		<dd class:soft>{figure}</dd>
		<dd class="second">{explanation}</dd>
	</div>
{/snippet}

<dl class="keys">
	{#if showsOrders}
		{@render compared(w().orders, now.orders, before.orders, now.unconfirmed)}
		{#if showsValues}
			{@const earlier = before.values?.length ? labelled(period, all(before.values)) : ''}
			{@render explained(w().value, all(now.values), earlier)}
		{/if}
		{#if refunds}
			{@const figure = showsValues ? all(refunds.values) : number(refunds.full + refunds.partial)}
			{@render explained(w().refunded, figure, w().refundedHow(refunds.full), true)}
		{/if}
		{#if clickValue}
			<div>
				<dt>{w().perClick}</dt>
				<dd>{clickValue}</dd>
			</div>
		{/if}
	{/if}
	{@render compared(w().people, now.people, before.people)}
	{#if now.daily_visitors && hidesVisitors(results)}
		{#if !shared}
			{@render explained(visitorsTitle, number(now.daily_visitors), w().hints.visitors_hidden?.[0], true)}
		{/if}
	{:else if now.daily_visitors || !now.people}
		{@render compared(visitorsTitle, now.daily_visitors ?? 0, before.daily_visitors, 0, now.visitors_estimated)}
	{/if}
	{#if connect && (showsOrders || !results.goal)}
		<div>
			<dt>{w().shop}</dt>
			<dd class="second">
				<button type="button" onclick={connect}>
					{now.orders || before.orders ? w().reporting : w().connect}
				</button>
			</dd>
		</div>
	{/if}
	{#if results.imported_clicks}
		{@render explained(w().imported, number(results.imported_clicks), w().importedHelp, true)}
	{/if}
	{#if results.minutes_to_order !== undefined}
		{@render explained(w().delay, w().minutes(results.minutes_to_order), w().half)}
	{/if}
</dl>
{#if !shared && now.bots}
	<p class="bots second soft">
		{labelled(w().bots, number(now.bots))}
		<button type="button" class="touch" aria-pressed={showsBots} onclick={ontogglebots}>{w().whichBots}</button>
	</p>
{/if}

<style>
	.keys {
		display: flex;
		flex-wrap: wrap;
		gap: 1rem 2rem;
		padding-block: 1rem;
		border-block: 1px solid var(--line);
	}
	dd:not(.second) {
		font: var(--key);
	}
	div {
		max-width: 10.5rem;
	}
	.bots {
		margin-top: 0.375rem;
	}
	button {
		min-height: 1.5rem;
		padding: 0;
		border: 0;
		background: none;
		text-align: start;
		text-decoration: underline;
	}
	.up {
		color: var(--accent);
	}
	@media (max-width: 719px) {
		.keys {
			gap: 1rem 1.5rem;
		}
		dd:not(.second) {
			font: var(--page);
		}
	}
	@media print {
		.bots {
			display: none;
		}
	}
</style>
