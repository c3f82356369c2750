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
	/** Only campaigns and links have this: among the orders of everything, many came from no click. */
	const clickValue = $derived(results.name || singleLink ? valuePerClick(now) : undefined);
</script>

{#snippet compared(title: string, count: number, countBefore = 0, unconfirmed = 0)}
	{@const change = growth(count, countBefore)}
	{@const earlier = countBefore ? labelled(period, number(countBefore)) : ''}
	<div>
		<dt>{title}</dt>
		<dd>{number(count)}</dd>
		<dd class="second">
			{#if change}
				<b class:up={change > 0}>{change > 0 ? '+' : ''}{percent(change)}</b> ·
			{/if}
			{earlier}
		</dd>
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
		{#if clickValue}
			<div>
				<dt>{w().perClick}</dt>
				<dd>{clickValue}</dd>
			</div>
		{/if}
	{/if}
	{@render compared(w().people, now.people, before.people)}
	{#if now.visitors && hidesVisitors(results)}
		{#if !shared}
			{@render explained(visitorsTitle, number(now.visitors), w().hints.visitors_hidden?.[0], true)}
		{/if}
	{:else if now.visitors || !now.people}
		{@render compared(visitorsTitle, now.visitors ?? 0, before.visitors)}
	{/if}
	{#if connect && (showsOrders || !results.goal)}
		<div>
			<dt>{w().shop}</dt>
			<dd class="second"><button type="button" onclick={connect}>{w().connect}</button></dd>
		</div>
	{/if}
	{#if results.imported_clicks}
		{@render explained(w().imported, number(results.imported_clicks), w().importedHelp, true)}
	{/if}
	{#if results.minutes_to_order !== undefined}
		{@render explained(w().delay, w().minutes(results.minutes_to_order), w().half)}
	{/if}
	{#if !shared}
		<div class="end">
			<dt>{w().bots}</dt>
			<dd class="soft">{number(now.bots)}</dd>
			{#if now.bots}
				<dd class="second">
					<button type="button" class="touch" aria-pressed={showsBots} onclick={ontogglebots}>
						{w().whichBots}
					</button>
				</dd>
			{/if}
		</div>
	{/if}
</dl>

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
	.end {
		margin-left: auto;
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
		.end {
			margin-left: 0;
		}
	}
	@media print {
		.end {
			display: none;
		}
	}
</style>
