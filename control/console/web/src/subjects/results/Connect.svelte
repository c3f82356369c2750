<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import { common } from '../../text/common';
	import Unlinked from './Unlinked.svelte';
	import { resultsWords as w } from './words';

	/** How a shop reports orders, and which links brought them. Without links, it says how to choose those that lead there. */
	let {
		links,
		domain,
		currency,
		done,
	}: {
		links: Schemas['Place'][] | undefined;
		domain?: string | undefined;
		currency?: string | undefined;
		done: () => void;
	} = $props();

	catalog.load();
	const base = $derived(
		catalog.domains.find((d) => d.name === (domain ?? links?.[0]?.domain))?.base_url ??
			catalog.main?.base_url ??
			'',
	);
	const steps = $derived<[string, string][]>([
		[w().allPages, `<script src="${base}/.conversion.js"></${'script'}>`],
		[
			w().afterOrder,
			`<script>suodi({order: '1001', value: 29.90, currency: '${currency || w().currency}'})</${'script'}>`,
		],
	]);
</script>

<Dialog open title={w().connect} onclose={done}>
	<p class="soft">{w().connectHelp}</p>
	{#if !links}<a href="/links">{w().choose}</a>{/if}
	{#if links}<Unlinked {links} />{/if}
	{#each steps as [title, code] (code)}<p class="title">{title}<CopyButton text={code} alone /></p>
		<pre>{code}</pre>{/each}
	<p class="second">{w().confirm}</p>
	{#if links}<p class="second">{w().credited}</p>{/if}
	{#if session.may('import-conversions')}<a href="/customers">{w().importOrders}</a>{/if}
	<a href="/docs#create-conversion" target="_blank">{w().otherWays}</a>
	{#snippet actions()}<Button kind="main" onclick={done}>{common().close}</Button>{/snippet}
</Dialog>

<style>
	.title {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 0.5rem;
	}
	.title > :global(button) {
		flex: none;
	}
	pre {
		overflow: auto;
		padding: 0.5rem 0.75rem;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		white-space: pre-wrap;
	}
</style>
