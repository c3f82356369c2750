<script lang="ts">
	import type { Schemas } from '../../api/client';
	import Button from '../../parts/Button.svelte';
	import { percent } from '../../text/format';
	import { customersWords as w } from './words';

	/** One tier: its share of the customers and of their orders' value, and what to do for it. */
	interface Props {
		row: NonNullable<Schemas['TiersBody']['tiers']>[number];
		tiers: Schemas['TiersBody'];
		oninvite: () => void;
		onlinks: () => void;
		ondownload: () => Promise<void>;
	}
	let { row, tiers, oninvite, onlinks, ondownload }: Props = $props();

	const totalValue = $derived((tiers.tiers ?? []).reduce((sum, { value }) => sum + value, 0));
	const customerShare = $derived(percent(row.customers / tiers.customers));
	const valueShare = $derived(percent(row.value / (totalValue || 1)));
	const verb = $derived(w().verbs[row.tier]);
</script>

<li>
	<div>
		<h3>{w().names[row.tier]}</h3>
		<span class="second soft">{w().means[row.tier]?.(tiers.limits.lost_after)}</span>
	</div>
	<div class="second">
		{w().people(row.customers, customerShare)}
		<i style:width={customerShare}></i>
		<i class="value" style:width={valueShare}></i>
		{totalValue ? w().value(valueShare) : ''}
	</div>
	<div class="second soft">↑ {w().came(row.came)}<br />↓ {w().went(row.went)}</div>
	<p class="second">{w().todo[row.tier]}</p>
	{#if row.customers}
		<div class="ways">
			{#if row.tier === 'potential'}
				<Button href="/groups/week">{verb?.(0)}</Button>
			{:else if row.tier === 'key'}
				<Button kind="main" onclick={oninvite}>{verb?.(row.customers)}</Button>
			{:else}
				<Button onclick={onlinks}>{verb?.(row.customers)}</Button>
			{/if}
			{#if row.tier === 'high'}
				<Button kind="bare" onclick={oninvite}>{w().invite}</Button>
			{/if}
			<Button kind="bare" onclick={ondownload}>{w().list}</Button>
		</div>
	{/if}
</li>

<style>
	h3 {
		font: var(--section);
	}
	li {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 11rem), 1fr));
		align-items: center;
		gap: 0.5rem 1.5rem;
		padding-block: 1rem;
		border-bottom: 1px solid var(--line);
	}
	.ways {
		display: flex;
		flex-wrap: wrap;
		gap: 0.25rem 1.25rem;
	}
	.ways > :global(.bare) {
		margin-inline-start: -0.625rem;
	}
	li i {
		display: block;
		height: 0.75rem;
		margin-block: 0.25rem;
		border-radius: 3px;
		background: var(--quiet);
	}
	li .value {
		background: var(--accent);
	}
	@media (min-width: 1024px) {
		li {
			grid-template-columns: 1.2fr 1fr 0.6fr 1.2fr 17rem;
		}
	}
</style>
