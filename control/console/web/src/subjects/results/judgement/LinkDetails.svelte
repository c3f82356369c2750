<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import { linkPath } from '../../../app/route.svelte';
	import Button from '../../../parts/Button.svelte';
	import Sparkline from '../../../parts/Sparkline.svelte';
	import { escapeControls, number } from '../../../text/format';
	import { all } from '../../../text/money';
	import { resultsWords as w } from '../words';
	import { valuePerClick } from './figures';

	/** What an opened row of the table of links shows. */
	interface Props {
		link: NonNullable<Schemas['Results']['links']>[number];
		/** The column that phones have no room for. */
		hiddenOnPhones: 'orders' | 'people' | undefined;
		shared: boolean;
		/** In a campaign, the link is chosen as a filter. Elsewhere it has results of its own. */
		inCampaign: boolean;
		/** The results are limited to a link already. */
		chosen: boolean;
		onchoose: (address: string) => void;
	}
	let { link, hiddenOnPhones, shared, inCampaign, chosen, onchoose }: Props = $props();

	const address = $derived(`${link.domain}/${link.slug}`);
	const clickValue = $derived(valuePerClick(link));
</script>

<div>
	{#if link.days && link.days.length > 1}
		<Sparkline values={link.days} />
	{/if}
	{#if hiddenOnPhones}
		<span class="second phone">{w()[hiddenOnPhones]}<br />{number(link[hiddenOnPhones])}</span>
	{/if}
	{#if link.values?.length}
		<span class="second">{w().value}<br />{all(link.values)}</span>
	{/if}
	{#if link.minutes_to_order !== undefined}
		<span class="second">{w().delay}<br />{w().minutes(link.minutes_to_order)}</span>
	{/if}
	{#if clickValue}
		<span class="second">{w().perClick}<br />{clickValue}</span>
	{/if}
	{#if !shared}
		<span class="clip">{escapeControls(address)}</span>
		{#if inCampaign}
			<Button kind="bare" onclick={() => onchoose(address)}>{chosen ? w().everybody : w().onlyThis}</Button>
		{:else}
			<Button kind="bare" href="/results?{new URLSearchParams({ link: address })}">{w().onlyThis}</Button>
		{/if}
		<Button href={linkPath(link.domain, link.slug)}>{w().openLink}</Button>
	{/if}
</div>

<style>
	div {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
		min-height: 4.5rem;
		padding: 0.5rem 1rem;
		border-inline-start: 3px solid var(--accent);
	}
	@media (min-width: 720px) {
		.phone {
			display: none;
		}
	}
</style>
