<script lang="ts">
	import { api, type Link } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { linkPath } from '../../app/route.svelte';
	import { withoutScheme } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import { siteWords as w, wayOf } from './site';

	/** The links whose destination is another link, of one domain or of all; limit at a time. */
	let { domain, limit }: { domain: string | undefined; limit: number } = $props();

	let links: Link[] = $state.raw([]);
	let cursor: string | undefined = $state();
	let busy = $state(true);
	let error: unknown = $state.raw();
	let closed = false;

	void read();
	$effect(() => () => (closed = true));

	/** Reads on until there are more links. A page may be empty without being the last. */
	async function read(): Promise<void> {
		busy = true;
		const before = links.length;
		do {
			const query = { chained: true, limit, ...(domain ? { domain } : {}), ...(cursor ? { cursor } : {}) };
			const answer = await settle(api.GET('/v1/links', { params: { query } }));
			error = answer.error;
			if (answer.data) {
				const isNew = (link: Link) => !links.some(({ id }) => id === link.id);
				links = [...links, ...(answer.data.links ?? []).filter(isNew)];
				cursor = answer.data.next_cursor;
			}
		} while (cursor && !error && !closed && links.length === before);
		busy = false;
	}
</script>

<p class="second">{w().chainsHow}</p>
<ul>
	{#each links as link (link.id)}
		<li>
			<a href={linkPath(link.domain, link.slug)}>{escapeControls(withoutScheme(link.short_url))}</a>
			<p class="second">→ {wayOf(link)}</p>
			{#if link.chain?.loop}<p class="bad">{w().loop}</p>{/if}
		</li>
	{/each}
</ul>
{#if busy}
	<Loading />
{:else if error}
	<Note kind="bad">{errorMessage(error)}</Note>
	<Button onclick={read}>{common().again}</Button>
{:else if cursor}
	<p><Button onclick={read}>{w().more}</Button></p>
{:else if !links.length}
	<p>{w().noChains}</p>
{/if}

<style>
	li {
		padding-block: 0.5rem;
		border-top: 1px solid var(--line);
		overflow-wrap: anywhere;
	}
</style>
