<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { linkPath, route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { withoutScheme } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import { day, escapeControls } from '../../text/format';
	import { who } from '../../text/who';
	import { distinct } from './list.svelte';
	import { linksWords as w } from '../../subjects/link/listWords';

	/** Deleted links, newest first. Their slugs stay reserved. */
	type Trashed = Schemas['TrashedBody'];

	let links: Trashed[] = $state.raw([]);
	let cursor: string | undefined = $state();
	let busy = $state(true);
	let error: unknown = $state.raw();

	void read();

	async function read() {
		busy = true;
		const answer = await settle(
			api.GET('/v1/trash', { params: { query: { limit: 100, ...(cursor ? { cursor } : {}) } } }),
		);
		links = distinct([...links, ...(answer.data?.links ?? [])]);
		cursor = answer.data?.next_cursor;
		error = answer.error;
		busy = false;
	}

	async function restore(link: Trashed) {
		const path = { domain: link.domain, slug: link.slug };
		const answer = await settle(
			api.POST('/v1/links/{domain}/{slug}/restore', {
				params: { path, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		error = answer.error;
		if (answer.data) {
			toasts.show(w().restored(escapeControls(link.slug)));
			route.go(linkPath(link.domain, link.slug));
		}
	}
</script>

<header>
	<a class="soft" href="/links">{w().title}</a><span class="soft">/</span>
	<h1>{w().trash}</h1>
</header>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
<ul>
	{#each links as link (link.id)}
		<li>
			<div>
				<strong>{escapeControls(withoutScheme(link.short_url))}</strong>
				<p class="second clip">{escapeControls(link.title || link.url)}</p>
				<p class="second">
					{w().deleted(day(link.deleted_at), who(link.deleted_by, link.deleted_by_name))}{link.purged_at
						? ` · ${w().purged(day(link.purged_at))}`
						: ''}
				</p>
			</div>
			{#if session.may('restore-link')}<Button
					label={`${w().restore} ${escapeControls(link.slug)}`}
					onclick={() => restore(link)}
				>
					{w().restore}
				</Button>{/if}
		</li>
	{/each}
</ul>
{#if busy}
	<Loading />
{:else if cursor}
	<Button onclick={read}>{w().more}</Button>
{:else if !links.length && !error}
	<Empty title={w().noTrash} />
{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 0.5rem;
		margin-bottom: 0.75rem;
	}
	li {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
		padding-block: 0.5rem;
		border-top: 1px solid var(--line);
	}
	div {
		min-width: 0;
	}
</style>
