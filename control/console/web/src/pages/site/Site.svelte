<script lang="ts">
	// One site: the pages that are missing, the servers behind it, and its links that lead to links.
	import { api, type Domain } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Fold from '../../parts/Fold.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import ChainList from '../../subjects/link/ChainList.svelte';
	import { siteWords as chainWords } from '../../subjects/link/site';
	import MissingPages from './MissingPages.svelte';
	import Origins from './Origins.svelte';
	import { siteWords as w } from './words';

	let { domain }: { domain: string } = $props();

	let site: Domain | undefined = $state.raw();
	let error: unknown = $state.raw();
	/** Counts the changes that this page has made to links. */
	let changes = $state(0);

	$effect(() => void read(domain));

	async function read(name: string): Promise<void> {
		site = undefined;
		const answer = await settle(api.GET('/v1/domains/{domain}', { params: { path: { domain: name } } }));
		if (name === domain) {
			site = answer.data;
			error = answer.error;
		}
	}
</script>

<header>
	<h1>{site?.name ?? w().site}</h1>
	{#if site}
		<div>
			<Button kind="bare" href="/links?domain={site.name}">{w().links}</Button>
			{#if session.may('put-domain')}<Button href="/settings?domain={site.name}">{w().settings}</Button>{/if}
		</div>
	{/if}
</header>
{#if error}
	<Note kind="bad">{errorMessage(error)}</Note>
{:else if !site}
	<Loading />
{:else if !site.origin}
	<Empty title={w().noOrigin}>{w().noOriginHow}</Empty>
{:else}
	<div class="columns">
		<div class="side">
			<Origins {site} />
			{#if session.may('list-links')}
				<section>
					<Fold phone title={chainWords().chains}>
						<h2>{chainWords().chains}</h2>
						{#key changes}<ChainList domain={site.name} limit={10} />{/key}
					</Fold>
				</section>
			{/if}
		</div>
		<MissingPages domain={site.name} onchange={() => changes++} />
	</div>
{/if}

<style>
	header,
	header div {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem;
	}
	header {
		margin-bottom: 1.25rem;
	}
	h1 {
		flex: 1 1 auto;
	}
	.columns,
	.side,
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		align-content: start;
		gap: 1.75rem;
	}
	@media (min-width: 720px) {
		.side :global(.fold) {
			display: grid;
			grid-template-columns: minmax(0, 1fr);
			gap: 0.5rem;
		}
	}
	@media (min-width: 1100px) {
		.columns {
			grid-template-columns: minmax(0, 1fr) 23.5rem;
			gap: 3rem;
		}
		.side {
			order: 1;
		}
	}
	@media (max-width: 719px) {
		.side {
			gap: 0;
		}
		section {
			margin-top: -1px;
		}
		.side :global(h2) {
			display: none;
		}
	}
</style>
