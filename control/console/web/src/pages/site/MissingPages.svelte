<script lang="ts">
	// The paths that a site's origin answers with 404, to redirect them.
	import { untrack } from 'svelte';
	import { errorMessage } from '../../api/problem';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import MissingPath from './MissingPath.svelte';
	import Reasons from './Reasons.svelte';
	import Selection from './Selection.svelte';
	import { isReason, Site } from './site.svelte';
	import SitemapFiles from './SitemapFiles.svelte';
	import { siteWords as w } from './words';

	/** onchange is called when redirects have been made or taken back. */
	let { domain, onchange }: { domain: string; onchange: () => void } = $props();

	// Listing a large site takes seconds, and rows must not move under a finger, so it is not refreshed unasked.
	const site = untrack(() => new Site(domain, onchange));
	const reasons = $derived(route.query.getAll('reason').filter(isReason));
	$effect(() => {
		const chosen = reasons;
		untrack(() => void site.filter(chosen));
	});

	const { list, last } = $derived({ list: site.list, last: site.last });
	const mayRedirect = $derived(session.may('redirect-missing-paths'));
	const redirecting = (from: string) => (to: string) => site.redirect({ redirects: [{ from, to }] });
</script>

<section>
	<header>
		<h2>{w().title}</h2>
		<Button kind="bare" onclick={() => site.read()}>{w().refresh}</Button>
		{#if site.suggested || site.reasons.includes('none')}
			<Button icon="download" href={site.tableAddress} download="suodi-missing.csv">{w().save}</Button>
		{/if}
		{#if list?.sure && mayRedirect && !site.reasons.length}
			<Button kind={site.selectedCount ? 'second' : 'main'} onclick={() => site.redirect({ sure: true })}>
				{w().redirectSure(list.sure)}
			</Button>
		{/if}
	</header>
	<p class="soft">{w().help}</p>
	{#if list && mayRedirect}<SitemapFiles {site} />{/if}
	{#if list?.totals}
		<Reasons totals={list.totals.reasons ?? []} chosen={reasons} onchoose={(reason) => route.set({ reason })} />
		{#if list.totals.unsearched}<p class="second">{w().unsearched(list.totals.unsearched)}</p>{/if}
	{/if}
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
				<MissingPath
					{missing}
					bind:selected={() => site.isSelected(missing), (on) => site.select(missing, on)}
					onredirect={mayRedirect ? redirecting(missing.path) : undefined}
				/>
			{/each}
		</ul>
		{#if list.more && site.canShowMore}
			<p><Button onclick={() => site.showMore()}>{w().more}</Button></p>
		{:else if list.more}
			<p class="soft">{w().tooMany}</p>
		{:else if !list.paths?.length}
			<p>{site.reasons.length ? w().noneLikeThat : w().none}</p>
		{/if}
	{:else if !site.error}
		<p role="status" class="soft">{w().reading}</p>
	{/if}
	{#if site.selectedCount}<Selection {site} />{/if}
</section>

<style>
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		align-content: start;
		gap: 0.5rem;
		padding-bottom: 3rem;
	}
	header,
	.made {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem;
	}
	h2 {
		flex: 1 1 auto;
	}
	ul:not(:empty) {
		border-top: 1px solid var(--line);
	}
</style>
