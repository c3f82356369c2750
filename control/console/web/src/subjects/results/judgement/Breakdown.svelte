<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import Glyph from '../../../catalog/Glyph.svelte';
	import Icon from '../../../parts/Icon.svelte';
	import { escapeControls, number, percent } from '../../../text/format';
	import { sizeOf, type Figure, type List } from '../lists';
	import { valueName } from '../names';
	import { resultsWords as w } from '../words';
	import Bar from './Bar.svelte';
	import { figureText } from './figures';

	/** The values of one property, such as the countries, with the largest first. */
	interface Props {
		list: List;
		/** What is shown of each value. */
		figure: Figure;
		currency: string | undefined;
		/** The values that the results are limited to. */
		chosenValues: string[];
		choose: ((property: string, value: string) => void) | undefined;
		/** All values are shown, not only the largest. */
		expanded: boolean;
		onexpand: () => void;
	}
	let { list, figure, currency, chosenValues, choose, expanded, onexpand }: Props = $props();

	const size = (portion: Schemas['Portion']): number => sizeOf(portion, figure, currency);
	/** Adds the clicks on values that the server does not list to those of some portions. */
	const clicksWithOthers = (portions: Schemas['Portion'][]): number =>
		portions.reduce((sum, portion) => sum + portion.people, list.other);

	const portions = $derived(
		(list.values ?? [])
			.filter((portion) => portion.people || figure !== 'people')
			.sort((a, b) => size(b) - size(a)),
	);
	const rowLimit = $derived.by(() => {
		if (expanded || list.of === 'weekday') {
			return portions.length;
		}
		return list.of === 'source' ? 15 : 5;
	});
	/** UTM parameters belong to links and not to clicks, so clicks cannot be filtered by them. */
	const isFilterable = $derived(!['bot', 'utm_source', 'utm_medium'].includes(list.by));
	const folded = $derived(portions.slice(rowLimit));
	const largest = $derived(portions[0] ? size(portions[0]) : 0);
	const allClicks = $derived(clicksWithOthers(portions));
	const remainingClicks = $derived(clicksWithOthers(folded));
</script>

<div class={list.by} id={list.by === 'bot' ? 'bots' : undefined}>
	<h3>{w().by[list.of]}</h3>
	<ul>
		{#each portions.slice(0, rowLimit) as portion (portion.value)}
			{@const chosen = chosenValues.includes(portion.value)}
			<li class:chosen>
				<Bar size={size(portion)} {largest} />
				<button
					type="button"
					disabled={!choose || !isFilterable}
					aria-pressed={choose ? chosen : undefined}
					onclick={() => choose?.(list.by, portion.value)}
				>
					{#if chosen}<Icon name="check" size={16} />{/if}
					{#if list.by === 'os' || list.by === 'platform'}<Glyph id={portion.value} size={16} />{/if}
					<span class="clip">
						{portion.name ? escapeControls(portion.name) : valueName(list.by, portion.value)}
					</span>
				</button>
				<b>{figureText(portion, figure)}</b>
				{#if figure === 'people'}
					<span class="soft">{percent(portion.people / allClicks)}</span>
				{/if}
			</li>
		{/each}
		{#if remainingClicks}
			<li>
				<button type="button" disabled={!folded.length} onclick={onexpand}>
					{#if folded.length}
						<u>{w().moreRows(folded.length)}</u>
					{:else}
						{w().others}
					{/if}
				</button>
				{#if figure === 'people'}
					<b>{number(remainingClicks)}</b>
					<span class="soft">{percent(remainingClicks / allClicks)}</span>
				{/if}
			</li>
		{/if}
	</ul>
</div>

<style>
	h3 {
		padding-block: 0.75rem 0.375rem;
		border-bottom: 1px solid var(--line);
		font-size: 0.8125rem;
	}
	li {
		position: relative;
		display: flex;
		align-items: center;
		gap: 0.75rem;
	}
	button {
		position: relative;
		display: flex;
		flex: 1;
		align-items: center;
		gap: 0.5rem;
		min-width: 0;
		max-width: 100%;
		height: 2rem;
		padding-inline: 0.5rem;
		border: 0;
		background: none;
	}
	b,
	li > span {
		position: relative;
		min-width: 2.75rem;
		text-align: end;
	}
	@media (max-width: 719px) {
		button {
			height: 2.5rem;
		}
	}
	@media print {
		.weekday {
			display: none;
		}
		button {
			height: 1.375rem;
		}
	}
</style>
