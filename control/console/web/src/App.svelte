<script lang="ts">
	import { onMount } from 'svelte';
	import { fileDialog } from './app/download.svelte';
	import Lazy from './app/Lazy.svelte';
	import { session } from './app/session.svelte';
	import Shell from './app/Shell.svelte';
	import { pageAt } from './pages/pages';
	import Empty from './parts/Empty.svelte';
	import Toasts from './parts/Toasts.svelte';
	import { common } from './text/common';
	import { language } from './text/language.svelte';

	/** A signed link to replace a group's code needs no session. */
	const byLink = location.pathname === '/replace';
	/** An invitation is read and accepted without a session. */
	const invited = location.pathname === '/join';
	/** Pages for everybody, on domains that are open to guests. */
	const asGuest = location.pathname === '/guest';
	const reports = location.pathname === '/report';
	const shared = location.pathname === '/shared';
	const partner = location.pathname === '/partner';

	onMount(() => {
		if (byLink || invited || asGuest || reports || shared || partner) {
			return;
		}
		void session.begin();
		if (session.wasSignedIn) {
			// Load the page while the session is being read. Shell reports errors.
			void pageAt(location.pathname)
				?.page.load()
				.catch(() => undefined);
		}
	});
	$effect(() => {
		document.documentElement.lang = language.code === 'zh' ? 'zh-CN' : 'en';
	});
</script>

{#if byLink}
	<Lazy load={() => import('./pages/groups/SignedLink.svelte')} />
{:else if invited}
	<Lazy load={() => import('./pages/signin/Join.svelte')} />
{:else if asGuest}
	<Lazy load={() => import('./pages/new/guest/Guest.svelte')} />
{:else if reports}
	<Lazy load={() => import('./pages/signin/Report.svelte')} />
{:else if shared}
	<Lazy load={() => import('./pages/results/Shared.svelte')} />
{:else if partner}
	<Lazy load={() => import('./pages/customers/PartnerPage.svelte')} />
{:else if session.me}
	<Shell />
	{#if session.expired}<Lazy load={() => import('./pages/signin/SignInAgain.svelte')} />{/if}
{:else if session.me === null}
	<Lazy load={() => import('./pages/signin/SignIn.svelte')} />
{:else if session.confirming}
	<Lazy load={() => import('./pages/signin/Confirm.svelte')} />
{:else if session.waiting}
	<main><Empty title={common().waiting} /></main>
{/if}
{#if fileDialog.file}
	{@const file = fileDialog.file}
	<Lazy within load={() => import('./parts/FileDialog.svelte')} {...file} />
{/if}
<Toasts />
