<script lang="ts">
	import { common } from '../text/common';
	import { language } from '../text/language.svelte';
	import { untrack } from 'svelte';
	import { api } from '../api/client';
	import { settle } from '../api/settle';
	import { catalog } from '../catalog/catalog.svelte';
	import { pageAt, pages, names, parts, type Page } from '../pages/pages';
	import Button from '../parts/Button.svelte';
	import Empty from '../parts/Empty.svelte';
	import Loading from '../parts/Loading.svelte';
	import Note from '../parts/Note.svelte';
	import Tabs from '../parts/Tabs.svelte';
	import { example } from './example.svelte';
	import ExampleBar from './ExampleBar.svelte';
	import Lazy from './Lazy.svelte';
	import { network } from './network.svelte';
	import { route } from './route.svelte';
	import { session } from './session.svelte';
	import TabBar from './TabBar.svelte';
	import TopBar from './TopBar.svelte';

	const mayUse = (page: Page) => session.may(...page.may);
	const admin = $derived(pages.filter((page) => page.part && mayUse(page)));
	/** Whether there are groups, as of the last visit; undefined: this browser does not know yet. */
	let groups: boolean | undefined = $state(
		({ yes: true, no: false } as Record<string, boolean>)[localStorage.getItem('groups') ?? ''],
	);
	const known = $derived(groups !== undefined);
	const shown = $derived([
		...pages.filter(
			(page) =>
				page.name &&
				mayUse(page) &&
				(page.name !== 'today' || groups) &&
				(page.name !== 'groups' || groups || language.code === 'zh' || route.path.startsWith(page.path)) &&
				(page.name !== 'customers' || session.me?.has_customers),
		),
		...admin.slice(0, 1).map((page): Page => ({ ...page, name: 'admin', icon: 'settings' })),
	]);
	/** / is the first page of the menu: today's work, a new link without groups, or what the user may do. It stays while
	 * it is open, whatever is found out meanwhile. With something to shorten it is always a new link. */
	const here = $derived.by(() => {
		if (route.path !== '/') {
			return pageAt(route.path);
		}
		const page = untrack(() => shown.find((one) => !route.query.toString() || one.name === 'new'));
		return known && page ? { page, parts: {} } : undefined;
	});
	/** The segments of the path for the page that is open now. It keeps them once it is left, when its requests may still end. */
	function ownParts(): () => Record<string, string> {
		const load = here?.page.load;
		let last = {};
		return () => (last = here && here.page.load === load ? here.parts : last);
	}
	const part = $derived(admin.find((page) => route.path.startsWith(page.path)));
	/** The navigation entry that the page belongs to, if any. */
	const section = $derived(
		here?.page.name ??
			here?.page.under ??
			(part ? 'admin' : pages.find((p) => p.name && route.path.startsWith(p.path))?.name),
	);

	$effect(() => {
		if (!session.may('list-care')) {
			groups = false;
		} else if ((route.path !== '/groups' || route.query) && !untrack(() => groups)) {
			void settle(api.GET('/v1/live-codes')).then(({ data }) => {
				groups = !!data?.live_codes?.length;
				if (data) {
					localStorage.setItem('groups', groups ? 'yes' : 'no');
				}
			});
		}
	});
	/** The shop can report its first customers while the console is open. */
	let asked = route.path;
	$effect(() => {
		if (route.path !== asked && session.may('get-tiers') && !session.me?.has_customers) {
			asked = route.path;
			void settle(api.GET('/v1/me')).then(
				({ data }) =>
					data?.has_customers && session.me && (session.me = { ...session.me, has_customers: true }),
			);
		}
	});
	/** Domains in whose time nobody has decided to count. */
	const timeless = $derived(
		example.shown || Intl.DateTimeFormat().resolvedOptions().timeZone === 'UTC' || !session.may('update-domain')
			? undefined
			: catalog.domains.find((d) => !d.time_zone),
	);
	$effect(() => {
		if (session.may('update-domain')) {
			catalog.load();
		}
	});
	$effect(() => {
		document.title = section ? `${names()[section]} · ${common().product}` : common().product;
	});
</script>

<a
	class="skip"
	href="#main"
	onclick={(event) => {
		event.preventDefault();
		document.getElementById('main')?.focus();
	}}
>
	{common().skip}
</a>
<ExampleBar />
<TopBar pages={shown} {section} />
{#if network.offline}
	<div class="offline"><Note>{common().offline}</Note></div>
{/if}
<main id="main" tabindex="-1" aria-label={section && names()[section]}>
	{#if part && admin.length > 1}<Tabs
			label={names().admin}
			tabs={admin.map((page) => [page.path, page.part ? parts()[page.part] : ''])}
			current={part.path}
		/>{/if}
	{#if timeless}
		{#key timeless.name}<Lazy within load={() => import('./Zone.svelte')} domain={timeless} />{/key}
	{/if}
	{#if !known && route.path === '/'}
		<Loading />
	{:else if !here}
		<Empty whole title={common().notFound}><a class="way" href="/new">{common().toNew}</a></Empty>
	{:else if !mayUse(here.page)}
		<Empty whole title={session.me?.kind === 'user' ? common().notYours : common().forbidden}>
			<Button kind="tool" onclick={() => session.signOut()}>{common().signOut}</Button>
		</Empty>
	{:else}
		{#key here.page.load}
			{@const own = untrack(ownParts)}
			<Lazy load={here.page.load} {...own()} />
		{/key}
	{/if}
</main>
<TabBar pages={shown} {section} />

<style>
	main {
		max-width: 90rem;
		margin-inline: auto;
		padding: 1.25rem var(--margin) 4.5rem;
		outline: none;
	}
	.offline {
		max-width: 90rem;
		margin: 1rem auto 0;
		padding-inline: var(--margin);
	}
	.skip {
		position: absolute;
		z-index: 6;
		top: -4rem;
		left: 1rem;
		padding: 0.5rem 1rem;
		background: var(--card);
	}
	.skip:focus {
		top: 0.5rem;
	}
	@media (max-width: 719px) {
		main {
			padding-top: 0.75rem;
			padding-bottom: calc(7rem + env(safe-area-inset-bottom));
		}
	}
	@media print {
		main {
			padding-bottom: 0;
		}
	}
</style>
