<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { route, sitePath } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import Orphaned from '../../parts/Orphaned.svelte';
	import { orphanWords } from '../../parts/orphanWords';
	import State from '../../parts/State.svelte';
	import { dayRange, escapeControls } from '../../text/format';
	import TagFilter from '../../subjects/link/TagFilter.svelte';
	import DeleteDialog from '../../parts/DeleteDialog.svelte';
	import { itemWords } from '../../text/itemWords';
	import Campaign from './Campaign.svelte';
	import Figures from '../../subjects/results/Figures.svelte';
	import Recipients from './Recipients.svelte';
	import { stageOf, type Stage } from './stage';
	import { resultsWords as w } from '../../subjects/results/words';

	/** The results of a campaign, of the links in the address, or of everything. */
	let { name = '' }: { name?: string } = $props();

	let campaigns: Schemas['CampaignBody'][] = $state.raw([]);
	let error: unknown = $state.raw();
	let editing = $state(false);
	let stage: Stage | undefined = $state();
	let removing = $state(false);
	let choosingRecipients = $state(false);
	const now = $derived(campaigns.find((c) => c.name === name));
	const [link, tag, space] = $derived([
		route.query.getAll('link'),
		route.query.get('tag') ?? '',
		route.query.get('space') ?? '',
	]);
	const of = $derived(name ? { saved: name } : link.length ? { link } : tag ? { tag } : space ? { space } : {});
	const mayReport = $derived(!!now && !now.orphaned && session.may('put-campaign-recipients'));
	/** The tag that makes links count for the campaign; empty: something else does. */
	const marked = $derived((name && now?.tag) || '');
	const title = $derived(name ? (now?.title ?? name) : link.join(', ') || tag || space);

	catalog.load();
	/** The first few sites. The page of missing links names all. */
	const sites = $derived(
		session.may('list-missing-paths') ? catalog.domains.filter((d) => d.origin).slice(0, 3) : [],
	);

	/** Shared pages that are paused. Each has an author of its own, so adopting its campaign may not be enough. */
	let pausedPages: Schemas['ShareBody'][] = $state.raw([]);

	async function list() {
		campaigns = (await settle(api.GET('/v1/campaigns'))).data?.campaigns ?? campaigns;
		if (campaigns.length && session.may('list-shares')) {
			const shares = (await settle(api.GET('/v1/shares'))).data?.shares;
			pausedPages = shares?.filter((share) => share.orphaned) ?? pausedPages;
		}
	}
	void list();
	async function remove() {
		error = (await settle(api.DELETE('/v1/campaigns/{name}', { params: { path: { name } } }))).error;
		if (!error) {
			toasts.show(w().removed(title));
			route.go('/results');
		}
	}
</script>

<header>
	<h1>
		{#if title}<a class="soft" href="/results">{w().title}</a>
			<span class="soft">/&nbsp;</span>{/if}{escapeControls(title || w().title)}
	</h1>
	{#if now && stage}<State kind={stage}>{w().stages[stage]}</State>{/if}
	{#if now?.start || now?.end}<span class="soft">{dayRange(now.start, now.end)}</span>{/if}
	{#if name && session.may('put-campaign')}<span class="tools">
			<Button kind="bare" onclick={() => (editing = true)}>{w().edit}</Button><Button
				kind="bare"
				icon="trash"
				label={w().remove}
				onclick={() => (removing = true)}
			/>
		</span>{/if}
	{#if !title && session.seesAll}<a class="tools touch" href="/numbers/missing">{w().missing}</a>{/if}
	{#each title ? [] : sites as site (site.name)}<a class="touch" href={sitePath(site.name)}>{site.name}</a>{/each}
	{#if !title && session.may('get-tiers')}<a class="touch" href="/customers">{w().customers}</a>{/if}
</header>
{#if !name && !link.length && !space}
	<nav>
		{#if route.query.get('days') !== 'now'}<TagFilter one chosen={tag ? [tag] : []} />{/if}
		{#each tag ? [] : campaigns as c (c.name)}<a href="/results/{c.name}">
				{escapeControls(c.title || c.name)}{#if c.orphaned}<span class="soft">
						{` · ${orphanWords().state}`}
					</span>{/if}
			</a>{/each}
		{#if session.may('put-campaign')}<Button kind="bare" icon="plus" onclick={() => (editing = true)}>
				{w().create}
			</Button>{/if}
	</nav>
{/if}
{#if now?.orphaned}{#key name}<Orphaned kind="campaign" {name} onadopted={list} />{/key}{/if}
{#if now && !now.orphaned}
	{#each pausedPages.filter((page) => page.campaign === name) as page (page.name)}
		<Orphaned kind="share" name={page.name} onadopted={list} />
	{/each}
{/if}
{#if marked && session.may('create-link')}
	<p class="soft">
		{w().counts(escapeControls(marked))}
		<a href="/new?{new URLSearchParams({ tag: marked, ...(now?.goal === 'orders' ? { orders: '1' } : {}) })}">
			{w().addNew}
		</a>
		· <a href="/links?{new URLSearchParams({ add: marked })}">{w().addOld}</a>
	</p>
{/if}
{#if mayReport}{#key name}<Recipients {name} bind:editing={choosingRecipients} />{/key}{/if}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#key JSON.stringify(of)}<Figures
		{of}
		onrecipients={mayReport ? () => (choosingRecipients = true) : undefined}
		onread={(results) => (stage = results && stageOf(results))}
	/>{/key}

{#if removing}<DeleteDialog
		title={itemWords().removeAsk(escapeControls(title))}
		how={w().removeHow}
		onyes={remove}
		onclose={() => (removing = false)}
	/>{/if}
{#if editing}<Campaign
		campaign={now}
		of={tag}
		{campaigns}
		done={(made, sells) => {
			editing = false;
			void list();
			if (made) route.go(`/results/${made}${sells ? '?connect=1' : ''}`);
		}}
	/>{/if}

<style>
	header,
	nav {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 0.75rem;
		margin-bottom: 0.75rem;
	}
	.tools {
		display: flex;
		align-items: center;
		margin-left: auto;
	}
	p {
		margin-bottom: 0.75rem;
	}
	h1 a,
	h1 span {
		font: var(--text);
	}
	nav a {
		display: grid;
		align-items: center;
		min-height: var(--control);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
		text-decoration: none;
	}
	@media print {
		.tools,
		header > a,
		nav,
		p,
		:global(body header:has(nav)) {
			display: none;
		}
	}
</style>
