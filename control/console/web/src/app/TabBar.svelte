<script lang="ts">
	import { names, type Page } from '../pages/pages';
	import Icon from '../parts/Icon.svelte';
	import { common } from '../text/common';
	import { words } from '../text/language.svelte';

	let { pages, section }: { pages: Page[]; section: string | undefined } = $props();

	/** The entries beside "More". They are always the same, so that what appears later takes no entry's place. */
	const tabs = words({
		en: ['today', 'new', 'links', 'results', 'campaigns'],
		zh: ['today', 'new', 'links', 'groups', 'results'],
	});
	const first = $derived(pages.filter((page) => tabs().includes(page.name ?? '')));
	const rest = $derived(pages.filter((page) => !first.includes(page)));
	let open = $state(false);
	let bar: HTMLElement;
</script>

<svelte:window
	onpointerdown={(event) => (open &&= bar.contains(event.target as Node))}
	onkeydown={(event) => (open &&= event.key !== 'Escape')}
/>

{#snippet entry(page: Page)}
	{#if page.name}
		<a href={page.path} aria-current={page.name === section ? 'page' : undefined} onclick={() => (open = false)}>
			<Icon name={page.icon ?? 'more'} />{names()[page.name]}
		</a>
	{/if}
{/snippet}

<nav aria-label={common().product} data-tabs bind:this={bar}>
	{#if open}
		<div class="rest">
			{#each rest as page (page.path)}{@render entry(page)}{/each}
		</div>
	{/if}
	{#each first as page (page.path)}{@render entry(page)}{/each}
	{#if rest.length}
		<button type="button" aria-expanded={open} onclick={() => (open = !open)}>
			<Icon name="more" />{common().more}
		</button>
	{/if}
</nav>

<style>
	nav {
		display: none;
	}
	@media screen and (max-width: 719px) {
		nav {
			position: fixed;
			z-index: 6; /* its menu stands above messages */
			inset: auto 0 0;
			display: flex;
			padding-bottom: env(safe-area-inset-bottom);
			border-top: 1px solid var(--line);
			background: var(--card);
		}
		/* The main button of an open form replaces the tab bar. */
		:global(body:has([data-foot])) nav {
			display: none;
		}
		a,
		button {
			flex: auto; /* longer words get more */
			display: flex;
			flex-direction: column;
			align-items: center;
			justify-content: center;
			gap: 0.125rem;
			height: 3.75rem;
			padding: 0;
			border: 0;
			background: none;
			color: var(--soft);
			font: 400 0.75rem/1rem var(--family);
			text-decoration: none;
		}
		[aria-current] {
			color: var(--accent);
			font-weight: 650;
		}
		.rest {
			position: absolute;
			right: 0.5rem;
			bottom: calc(100% + 0.5rem);
			display: flex;
			min-width: 12rem;
			border: 1px solid var(--line);
			border-radius: var(--radius-panel);
			background: var(--card);
			box-shadow: var(--floating);
		}
	}
</style>
