<script lang="ts">
	import { inWeChat } from '../../../app/download.svelte';
	import { withoutScheme } from '../../../catalog/catalog.svelte';
	import Button from '../../../parts/Button.svelte';
	import CopyButton from '../../../parts/CopyButton.svelte';
	import { common } from '../../../text/common';
	import { day, escapeControls } from '../../../text/format';
	import { guestWords } from '../../../text/guestWords';
	import { newWords as w } from '../words';
	import type { GuestLink } from './lastLinks';

	/** A guest's link, with its code. */
	let { link }: { link: GuestLink } = $props();

	const short = $derived(escapeControls(withoutScheme(link.short_url)));
	const slug = $derived(short.slice(short.lastIndexOf('/') + 1));
	const mayShare = typeof navigator.share === 'function';

	function share(): void {
		// Closing the system's sheet rejects the promise.
		navigator.share({ url: link.short_url, title: link.title }).catch(() => undefined);
	}
</script>

<section aria-live="polite">
	<img src={link.qr_code} alt="{w().code}: {short}" width="176" height="176" />
	{#if inWeChat}<p class="second">{common().hold}</p>{/if}
	<h2>
		<a href={link.short_url} target="_blank" rel="noopener noreferrer">
			{short.slice(0, -slug.length)}<wbr />{slug}
		</a>
	</h2>
	<p class="second clip">{w().to(escapeControls(link.url.replace(/^https?:\/\//, '')))}</p>
	<div>
		<CopyButton text={link.short_url} kind="main" />
		{#if !inWeChat}<Button icon="download" href={link.qr_code} download="{slug}.png">{w().code}</Button>{/if}
		{#if mayShare}<Button icon="share" label={w().share} onclick={share} />{/if}
	</div>
	<p class="second">{guestWords().until(day(link.ends_at, true))}</p>
</section>

<style>
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.25rem;
		padding: 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
		text-align: center;
	}
	img {
		margin-inline: auto;
		border-radius: var(--radius-large);
	}
	h2 {
		font: var(--page);
		overflow-wrap: anywhere;
	}
	a {
		text-decoration: none;
	}
	div {
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
		margin-block: 0.5rem;
	}
	div > :global(:not(.alone)) {
		flex: 1;
	}
</style>
