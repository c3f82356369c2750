<script lang="ts">
	import { onMount, tick, untrack } from 'svelte';
	import { SvelteMap } from 'svelte/reactivity';
	import type { Link } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { copy } from '../../app/clipboard';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Shortcut from '../../parts/Shortcut.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import { quote } from '../../text/quote';
	import type { Target, Verb } from './change';
	import Chains from './Chains.svelte';
	import ChangeDialog from './ChangeDialog.svelte';
	import { saveFile, type File } from '../../subjects/link/file';
	import FileMenu from './FileMenu.svelte';
	import Filters from './Filters.svelte';
	import { restoreList, countAll, filterOf, rememberList, List, optionsOf, orders, type Order } from './list.svelte';
	import OrderMenu from './OrderMenu.svelte';
	import Table from './Table.svelte';
	import Tray from './Tray.svelte';
	import { linksWords as w } from '../../subjects/link/listWords';

	const selected = new SvelteMap<string, Link>();
	/** All matching links are selected, including those that are not loaded. */
	let all = $state(false);
	let verb: Verb | undefined = $state();
	/** Taps select links instead of opening them. */
	let picking = $state(false);

	const filter = $derived(filterOf(route.query));
	const order = $derived(orders.find((o) => o === route.query.get('sort')) ?? 'newest') as Order;
	const key = $derived(JSON.stringify([filter, order]));
	/** With the back button, the list is restored as it was left. */
	const before = route.returned ? restoreList(untrack(() => key)) : undefined;
	const list = before?.list ?? new List();
	const count = $derived.by(() => {
		if (list.total === undefined) {
			return list.links.length ? w().count(list.links.length, !list.complete) : '';
		}
		const of =
			filtered && list.everything !== undefined && list.everything >= list.total ? list.everything : undefined;
		return w().total(list.total, of, list.estimated);
	});
	/** A tag that somebody has come to give to links. */
	const add = $derived(route.query.get('add') ?? '');
	const mayHaveChains = $derived(catalog.domains.some((one) => one.origin) || list.links.some((one) => one.chain));
	let showsChains = $state(false);
	const filtered = $derived(Object.keys(filter).length > 0);
	const target: Target = $derived(
		all ? { named: [], filter } : { named: [...selected.values()].map((l) => `${l.domain}/${l.slug}`) },
	);

	onMount(() => {
		catalog.load();
	});
	$effect(() => {
		if (filtered && untrack(() => list.everything) === undefined) {
			void countAll().then((n) => (list.everything ??= n));
		}
	});
	$effect(() => {
		if (list.links.length) {
			void import('./link/Link.svelte').catch(() => undefined); // most open one next
		}
	});
	let restored = before === undefined;
	let asked = '';
	let scrolled = 0;
	$effect(() => {
		const another = asked !== '' && asked !== key;
		asked = key;
		untrack(() => {
			clear();
			if (another) {
				scrollTo(0, 0); // a new list starts at the top
			}
			if (restored) {
				void list.load(filter, order);
			} else {
				restored = true;
				void list.reload();
			}
		});
	});
	onMount(() => {
		if (before) {
			void tick().then(() => scrollTo(0, before.scrolled));
		}
		return () => rememberList({ key: asked, list, scrolled });
	});

	function clear() {
		selected.clear();
		all = false;
	}

	function done() {
		clear();
		picking = false;
	}
	$effect(() => (picking ? route.cover(done) : undefined));

	function select(links: Link[], on: boolean) {
		all = false;
		for (const link of links) {
			if (on) {
				selected.set(link.id, link);
			} else {
				selected.delete(link.id);
			}
		}
	}

	async function copyCommand() {
		const words = optionsOf(filter).flatMap(([option, value]) => [option, quote(value)]);
		if (order !== 'newest') {
			words.push('--sort', order);
		}
		if (await copy(['suodi link list', ...words].join(' '))) {
			toasts.show(common().copied);
		}
	}

	/** Makes a file of the selected links, or of all that are listed. */
	const make = (file: File) => saveFile(file, all || !selected.size ? filter : [...selected.values()]);

	function keys(event: KeyboardEvent) {
		if (event.key === 'Escape' && !verb && (selected.size || all || picking)) {
			done();
		}
	}
</script>

<svelte:window onkeydown={keys} onscroll={() => (scrolled = scrollY)} />

<header>
	<h1>{w().title}</h1>
	<span class="soft" role="status">{count}</span>
	<div class="actions">
		{#if session.may('import-links')}<Button kind="tool" href="/links/import">{w().import}</Button>{/if}
		{#if session.may('create-link')}<Button kind="main" icon="plus" href="/new">
				{w().newLink}
				<Shortcut name="c" />
			</Button>{/if}
		{#if session.may('put-domain')}
			<Menu label={common().more}>
				{#snippet face()}<Icon name="more" />{/snippet}
				<button type="button" onclick={copyCommand}><Icon name="command" />{common().copyCommand}</button>
			</Menu>
		{/if}
	</div>
</header>
<div class="filters">
	<Filters {filter} />
	<div class="order">
		<span class="second phone" aria-hidden="true">{count}</span>
		{#if session.may('edit-links')}<a class="soft touch" href="/links/edits">{w().edits}</a>{/if}
		{#if list.links.length}
			<span class="phone">
				{#if session.may('edit-links')}<Button
						kind="bare"
						pressed={picking}
						onclick={() => (picking ? done() : (picking = true))}
					>
						{w().pick}
					</Button>{:else}<FileMenu onfile={make} />{/if}
			</span>
		{/if}
		{#if mayHaveChains}
			<Button kind="bare" onclick={() => (showsChains = true)}>{w().chains}</Button>
		{/if}
		<a class="soft touch" href="/links/trash">{w().trash}</a>
		{#if session.may('list-reports') && catalog.domains.some((one) => one.guest_url)}<a
				class="soft"
				href="/links/reports"
			>
				{w().reports}
			</a>{/if}
		{#if session.may('get-click-totals')}<span class="second">{w().clicksOf}</span>{/if}
		<OrderMenu {order} />
	</div>
</div>

{#if add}<Note>{w().addTo(escapeControls(add))}</Note>{/if}
{#if list.links.length}
	<Table
		links={list.links}
		{selected}
		bind:picking
		onselect={select}
		onend={() => void list.more()}
		{order}
		onorder={(by) => route.set({ sort: by === 'newest' ? '' : by })}
	/>
{:else if list.busy}
	<Loading rows={12} />
{:else if !list.error}
	{#if filtered}
		<Empty title={w().notFound(escapeControls(filter.q ?? ''))}><a class="way" href="/links">{w().clear}</a></Empty>
	{:else}
		<Empty title={w().none}>
			{#if session.may('create-link')}<a class="way" href="/new">{w().noneHow}</a>{:else}{w().noneShared}{/if}
		</Empty>
	{/if}
{/if}
{#if list.error}
	<div class="error">
		<Note kind="bad">{errorMessage(list.error)}</Note><Button onclick={() => list.retry()}>{common().again}</Button>
	</div>
{/if}

{#if selected.size || all || picking}
	<Tray
		count={selected.size}
		total={list.estimated ? undefined : list.total}
		{all}
		onall={() => (all = true)}
		onverb={(v) => (verb = v)}
		onfile={make}
		ondone={done}
	/>
{/if}
{#if showsChains}<Chains domain={filter.domain} onclose={() => (showsChains = false)} />{/if}
{#if verb}
	<ChangeDialog
		{verb}
		{target}
		tag={add}
		ondone={() => {
			done();
			void list.load(filter, order);
		}}
		onclose={() => (verb = undefined)}
	/>
{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 1rem;
		margin-bottom: 0.75rem;
	}
	.actions {
		display: flex;
		gap: 0.75rem;
		margin-inline-start: auto;
	}
	.filters {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		justify-content: space-between;
		gap: 0.25rem 1rem;
		margin-bottom: 0.5rem;
	}
	.order {
		display: flex;
		align-items: center;
		gap: 0.5rem 1rem;
	}
	.phone {
		display: none;
	}
	.error {
		display: grid;
		justify-items: start;
		gap: 1rem;
		padding-block: 1.5rem;
	}
	@media (max-width: 719px) {
		/* The search comes first, the count above the list. */
		header {
			position: absolute;
			clip-path: inset(50%);
		}
		.phone {
			display: block;
		}
		.actions,
		.phone ~ .second {
			display: none;
		}
		.order {
			flex: 1;
			flex-wrap: wrap;
			justify-content: space-between;
			gap: 0.25rem 0.5rem;
			white-space: nowrap;
		}
	}
</style>
