<script lang="ts">
	import { names, type Page } from '../pages/pages';
	import Icon from '../parts/Icon.svelte';
	import Menu from '../parts/Menu.svelte';
	import { common } from '../text/common';
	import Account from './Account.svelte';
	import Brand from './Brand.svelte';
	import { route } from './route.svelte';
	import { session } from './session.svelte';

	let { pages, section }: { pages: Page[]; section: string | undefined } = $props();

	/** Entries beside "More" when not all fit. */
	const fit = 4;
	let asked = $state('');

	function search(event: SubmitEvent) {
		event.preventDefault();
		route.go(`/links?q=${encodeURIComponent(asked.trim())}`);
		asked = '';
	}
</script>

{#snippet entry(page: Page, late = false)}
	{#if page.name}<a class={{ late }} href={page.path} aria-current={page.name === section ? 'page' : undefined}>
			{names()[page.name]}
		</a>{/if}
{/snippet}

<header>
	<div class="bar">
		<Brand />
		<nav aria-label={common().product}>
			{#each pages as page, i (page.path)}{@render entry(page, i >= fit)}{/each}
			{#if pages.length > fit}
				<div class="more">
					<Menu label={common().more}>
						{#snippet face()}{common().more}<Icon name="down" size={16} />{/snippet}
						{#each pages.slice(fit) as page (page.path)}{@render entry(page)}{/each}
					</Menu>
				</div>
			{/if}
		</nav>
		{#if session.may('list-links')}
			<form role="search" aria-label={common().search} onsubmit={search}>
				<Icon name="search" size={18} />
				<input
					type="search"
					bind:value={asked}
					placeholder={common().search}
					aria-label={common().search}
					data-key="/"
				/>
				<kbd aria-hidden="true">/</kbd>
			</form>
			<a class="find" href="/links" aria-label={common().search}><Icon name="search" /></a>
		{/if}
		<Account />
	</div>
</header>

<style>
	header {
		border-bottom: 1px solid var(--line);
	}
	.bar {
		display: flex;
		align-items: center;
		max-width: 90rem;
		height: 3.5rem;
		margin-inline: auto;
		padding-inline: var(--margin);
	}
	nav,
	.bar > :global(.menu) {
		flex: none;
	}
	nav {
		display: flex;
		align-self: stretch;
		gap: 1.75rem;
		margin: 0 auto 0 2.5rem;
	}
	nav > a {
		display: flex;
		align-items: center;
		border-bottom: 3px solid transparent;
		border-top: 3px solid transparent;
		margin-bottom: -1px;
		color: var(--soft);
		text-decoration: none;
		white-space: nowrap;
	}
	nav > a:hover {
		color: var(--ink);
	}
	nav > a[aria-current] {
		border-bottom-color: var(--accent);
		color: var(--ink);
		font-weight: 650;
	}
	form {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		width: 18.75rem;
		min-width: 8rem;
		height: var(--control);
		margin-inline: 1.25rem;
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
		color: var(--soft);
	}
	form:focus-within {
		border-color: var(--accent);
		box-shadow: 0 0 0 3px var(--glow);
	}
	input {
		flex: 1;
		min-width: 0;
		border: 0;
		background: none;
		color: var(--ink);
		outline: none;
		text-overflow: ellipsis;
	}
	input::placeholder {
		color: var(--soft);
		opacity: 1;
	}
	input::-webkit-search-cancel-button {
		display: none;
	}
	kbd {
		padding: 0 0.375rem;
		border: 1px solid var(--line);
		border-radius: 4px;
		background: var(--sunk);
		font: 500 0.75rem/1.125rem var(--family);
	}
	.find,
	.more {
		display: none;
	}
	@media (max-width: 1023px) {
		.late {
			display: none;
		}
		.more {
			display: grid;
			align-items: center;
			white-space: nowrap;
		}
		nav {
			gap: 1rem;
			margin-left: 1.25rem;
		}
	}
	@media (max-width: 719px) {
		header {
			border: 0;
		}
		/* Detail pages have their own bar with a back button. */
		:global(body:has([data-bar])) header {
			display: none;
		}
		nav,
		form {
			display: none;
		}
		.find {
			display: grid;
			place-items: center;
			width: 2.75rem;
			height: 2.75rem;
			margin-left: auto;
		}
	}
</style>
