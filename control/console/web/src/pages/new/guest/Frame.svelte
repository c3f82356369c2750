<script lang="ts">
	import type { Snippet } from 'svelte';
	import type { Schemas } from '../../../api/client';
	import Logo from '../../../catalog/Logo.svelte';
	import Button from '../../../parts/Button.svelte';
	import { escapeControls } from '../../../text/format';
	import { guestWords as w } from '../../../text/guestWords';
	import { language } from '../../../text/language.svelte';

	/** The guests' page has the name, logo and footer of their domain, like the pages that its visitors see. */
	let { domain, children }: { domain: Schemas['GuestDomain'] | undefined; children: Snippet } = $props();

	const name = $derived(escapeControls(domain?.page_name ?? domain?.name ?? ''));
	const other = $derived(language.code === 'zh' ? 'en' : 'zh');
</script>

<div class="page">
	<header>
		{#if name}<Logo {name} colour={domain?.logo_color} />{/if}
		<strong class="clip">{name}</strong>
		<Button kind="bare" onclick={() => language.choose(other)}>
			<span lang={other}>{other === 'zh' ? '中文' : 'English'}</span>
		</Button>
	</header>
	<main>{@render children()}</main>
	<footer class="second">
		{#if domain?.footer_text && domain.footer_url}
			<a class="touch" href={domain.footer_url} rel="noopener noreferrer">{escapeControls(domain.footer_text)}</a>
		{:else if domain?.footer_text}
			<span>{escapeControls(domain.footer_text)}</span>
		{/if}
		<a class="touch" href="/" target="_self">{w().signIn}</a>
	</footer>
</div>

<style>
	.page {
		display: flex;
		flex-direction: column;
		gap: 1rem;
		max-width: 40rem;
		min-height: 100svh;
		margin-inline: auto;
		padding-inline: var(--margin);
	}
	header {
		display: flex;
		align-items: center;
		gap: 0.625rem;
		min-height: 3.5rem;
	}
	strong {
		flex: 1;
		font-weight: 650;
	}
	main {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1.25rem;
	}
	footer {
		display: flex;
		flex-wrap: wrap;
		justify-content: center;
		gap: 1rem;
		margin-top: auto;
		padding-block: 1rem;
	}
	@media (min-width: 720px) {
		header {
			margin-block: 1rem;
		}
	}
</style>
