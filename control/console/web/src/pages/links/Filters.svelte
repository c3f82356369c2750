<script lang="ts">
	import { untrack } from 'svelte';
	import { api } from '../../api/client';
	import { settle } from '../../api/settle';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import { spaces } from '../../catalog/spaces.svelte';
	import Button from '../../parts/Button.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import { escapeControls, labelled } from '../../text/format';
	import { who } from '../../text/who';
	import { tagsOf, type Filter } from './list.svelte';
	import TagFilter from '../../subjects/link/TagFilter.svelte';
	import { linksWords as w } from '../../subjects/link/listWords';

	/** Search and filters. They are in the address, which can be bookmarked and shared. */
	let { filter }: { filter: Filter } = $props();

	let typed = $state(route.query.get('q') ?? '');
	/** Key presses that follow each other faster than this, in ms, are searched for together, as while a key is held. */
	const quick = 50;
	let pressed = -quick;
	let timer: ReturnType<typeof setTimeout> | undefined;

	// Keep the text as typed if it means the same query, such as a word with a trailing space.
	$effect(() => {
		const q = filter.q ?? '';
		if (q !== untrack(() => queryOf(typed))) {
			typed = q;
		}
	});

	/** The query for a typed text. Users paste short URLs, of which only the slug is stored. */
	function queryOf(text: string): string {
		const short = catalog.domains.map((d) => d.base_url ?? '').find((base) => base && text.startsWith(`${base}/`));
		const cut = short ? text.slice(short.length + 1) : text;
		try {
			return decodeURI(cut).trim();
		} catch {
			return cut.trim();
		}
	}

	function search() {
		clearTimeout(timer);
		const wait = pressed + quick > performance.now();
		pressed = performance.now();
		const find = () => route.set({ q: queryOf(typed) });
		timer = wait ? setTimeout(find, quick) : void find();
	}

	const platforms = $derived(catalog.platforms.filter((p) => p.kind === 'app'));
	const states = ['active', 'paused', 'archived', 'banned'];
	/** Of somebody who sees no other links, all are their own. */
	const others = $derived(
		session.me?.kind === 'user' &&
			(session.seesAll || !!session.me.only?.domains?.length || !!session.me.only?.spaces?.length),
	);
	spaces.load();

	let person = $state('');
	$effect(() => {
		const id = filter.person ?? '';
		person = who(id, id);
		if (id && id !== 'me' && session.may('get-user')) {
			void settle(api.GET('/v1/users/{id}', { params: { path: { id } } })).then(
				({ data }) => (person = data ? who(id, data.name) : person),
			);
		}
	});
</script>

{#snippet choice(name: 'state' | 'guard' | 'domain' | 'space', options: [string, string][])}
	{@const chosen = filter[name]}
	{#if chosen}
		<button class="chosen" type="button" onclick={() => route.set({ [name]: '' })}>
			{labelled(w()[name], escapeControls(options.find(([value]) => value === chosen)?.[1] ?? chosen))}<Icon
				name="close"
				size={16}
			/>
		</button>
	{:else if options.length}
		<Menu label={w()[name]} look="tool" side="left">
			{#snippet face()}{w()[name]}<Icon name="down" size={16} />{/snippet}
			{#each options as [value, text] (value)}<button type="button" onclick={() => route.set({ [name]: value })}>
					{escapeControls(text)}
				</button>{/each}
		</Menu>
	{/if}
{/snippet}

<div class="filters">
	<form
		role="search"
		aria-label={w().search}
		onsubmit={(event) => {
			event.preventDefault();
			clearTimeout(timer);
			route.set({ q: queryOf(typed) });
		}}
	>
		<Icon name="search" size={18} />
		<input
			type="search"
			placeholder={w().search}
			aria-label={w().search}
			data-key="f"
			bind:value={typed}
			oninput={(event) => !(event as unknown as InputEvent).isComposing && search()}
			oncompositionend={search}
		/>
		{#if typed}<Button
				kind="bare"
				icon="close"
				label={w().clearSearch}
				onclick={() => {
					typed = '';
					route.set({ q: '' });
				}}
			/>{/if}
	</form>
	{#if filter.person}
		<button class="chosen" type="button" onclick={() => route.set({ person: '' })}>
			{filter.person === 'me' ? w().mine : labelled(w().person, person)}<Icon name="close" size={16} />
		</button>
	{:else if others}
		<Button onclick={() => route.set({ person: 'me' })}>{w().mine}</Button>
	{/if}
	<TagFilter chosen={tagsOf(filter)} />
	{@render choice(
		'state',
		states.map((s) => [s, w().states[s] ?? s]),
	)}
	{@render choice(
		'guard',
		platforms.map((p) => [p.id, catalog.name(p.id)]),
	)}
	{#if catalog.domains.length > 1}{@render choice(
			'domain',
			catalog.domains.map((d) => [d.name, d.name]),
		)}{/if}
	{@render choice('space', spaces.options)}
	{#each ['host', 'campaign'] as const as name (name)}
		{#if filter[name]}<button class="chosen" type="button" onclick={() => route.set({ [name]: '' })}>
				{labelled(w()[name], escapeControls(filter[name] ?? ''))}<Icon name="close" size={16} />
			</button>{/if}
	{/each}
</div>

<style>
	.filters {
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
	}
	form {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		width: 21.25rem;
		min-height: var(--control);
		padding-inline: 0.75rem 0;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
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
		outline: none;
	}
	input::placeholder {
		color: var(--soft);
		opacity: 1;
	}
	input::-webkit-search-cancel-button {
		display: none;
	}
	.chosen {
		display: inline-flex;
		align-items: center;
		gap: 0.375rem;
		min-height: var(--control);
		padding: 0 0.625rem;
		border: 1px solid var(--accent);
		border-radius: var(--radius);
		background: var(--tint);
	}
	@media (max-width: 719px) {
		form {
			width: 100%;
		}
		.filters {
			gap: 0.5rem 0.375rem;
		}
		.filters :global(.menu > button) {
			padding-inline: 0.375rem;
			gap: 0.25rem;
			font: var(--second);
		}
	}
</style>
