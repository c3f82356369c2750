<script lang="ts">
	// The paths that a site's origin answers with 404, to redirect them.
	import { onMount, untrack } from 'svelte';
	import { errorMessage } from '../../api/problem';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import MissingPath from './MissingPath.svelte';
	import { Site } from './site.svelte';
	import SitemapFiles from './SitemapFiles.svelte';
	import { siteWords as w } from './siteWords';

	let { domain }: { domain: string } = $props();

	// Listing a large site takes seconds, and rows must not move under a finger, so it is not refreshed unasked.
	const site = new Site(untrack(() => domain));
	onMount(() => void site.read());

	const { list, last } = $derived({ list: site.list, last: site.last });
	const mayRedirect = $derived(session.may('redirect-missing-paths'));
	const redirecting = (from: string) => (to: string) => site.redirect({ redirects: [{ from, to }] });
</script>

<section>
	<header>
		<h2>{w().title(domain)}</h2>
		<Button kind="bare" onclick={() => site.read()}>{w().refresh}</Button>
		{#if list?.sure && mayRedirect}
			<Button kind="main" onclick={() => site.redirect({ sure: true })}>{w().redirectSure(list.sure)}</Button>
		{/if}
	</header>
	<p class="soft">{w().help}</p>
	{#if list && mayRedirect}<SitemapFiles {site} />{/if}
	{#if site.progress}<p role="status">{site.progress}</p>{/if}
	{#if site.error}<Note kind="bad">{errorMessage(site.error)}</Note>{/if}
	{#if last?.undo}
		<p class="made">{w().made(last.made)}<Button onclick={site.undoing(last.undo)}>{w().undo}</Button></p>
	{/if}
	{#if last?.failed}
		<Note kind="bad" title={w().refused(last.failed)}>
			{#each (last.problems ?? []).slice(0, 10) as { from, detail } (from)}
				{escapeControls(`${from}: ${detail}`)}<br />
			{/each}
		</Note>
	{/if}
	{#if list}
		<ul>
			{#each list.paths ?? [] as missing (missing.path)}
				<MissingPath {missing} onredirect={mayRedirect ? redirecting(missing.path) : undefined} />
			{/each}
		</ul>
		{#if list.more && site.canShowMore}
			<p><Button onclick={() => site.showMore()}>{w().more}</Button></p>
		{:else if list.more}
			<p class="soft">{w().tooMany}</p>
		{:else if !list.paths?.length}
			<p>{w().none}</p>
		{/if}
	{:else if !site.error}
		<p role="status" class="soft">{w().reading}</p>
	{/if}
</section>

<style>
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.5rem;
		max-width: 48rem;
		margin-block: 1rem 2rem;
		overflow-wrap: anywhere;
	}
	header,
	.made {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 1rem;
	}
	h2 {
		flex: 1 1 auto;
	}
</style>
