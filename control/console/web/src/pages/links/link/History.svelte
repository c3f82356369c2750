<script lang="ts">
	import { api, onceKey, type Link, type Schemas } from '../../../api/client';
	import { errorMessage } from '../../../api/problem';
	import { settle } from '../../../api/settle';
	import { session } from '../../../app/session.svelte';
	import { toasts } from '../../../app/toast.svelte';
	import Button from '../../../parts/Button.svelte';
	import Note from '../../../parts/Note.svelte';
	import { moment } from '../../../text/format';
	import { who } from '../../../text/who';
	import { editedIn, fieldName, show } from '../../../subjects/link/fields';
	import { linkWords as w } from '../../../subjects/link/words';

	/** A link's changes, with time and author, and buttons to undo them. */
	let {
		link,
		onchange,
		onversions,
	}: { link: Link; onchange: (link: Link) => void; onversions: (versions: Schemas['LinkVersion'][]) => void } =
		$props();

	let versions: Schemas['LinkVersion'][] = $state.raw([]);
	let cursor: string | undefined = $state();
	let error: unknown = $state.raw();
	const path = $derived({ domain: link.domain, slug: link.slug });
	const mayChange = $derived(session.mayChange(link));

	$effect(() => {
		if (link.revision) {
			void read();
		}
	});

	async function read(after?: string) {
		const { data, error: wrong } = await settle(
			api.GET('/v1/links/{domain}/{slug}/history', {
				params: { path, query: { limit: 10, ...(after ? { cursor: after } : {}) } },
			}),
		);
		error = wrong;
		if (data) {
			versions = after ? [...versions, ...(data.versions ?? [])] : (data.versions ?? []);
			cursor = data.next_cursor;
			onversions(versions);
		}
	}

	async function undo(to?: string) {
		const { data, error: wrong } = await settle(
			api.POST('/v1/links/{domain}/{slug}/undo', {
				params: {
					path,
					query: to ? { to } : {},
					header: { 'If-Match': `"${link.revision}"`, 'Idempotency-Key': onceKey() },
				},
			}),
		);
		error = wrong;
		if (data) {
			onchange(data);
			toasts.show(w().undone);
		}
	}
</script>

<section>
	<h2>{w().history}</h2>
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	<ul>
		{#each versions as version, i (version.revision)}
			{@const before = versions[i + 1]?.link}
			{@const fields = version.changed ?? []}
			<li>
				<div>
					{#each fields as field (field)}
						{@const [was, is] = [before?.[field as keyof Link], version.link[field as keyof Link]]}
						{@const edited = before && editedIn(field, was, is)}
						<p>
							<strong>{fieldName(field)}</strong>
							{#if edited}{edited}{:else}{#if before}<del>{show(field, was)}</del> →{' '}{/if}{show(
									field,
									is,
								)}{/if}
						</p>
					{:else}
						<p><strong>{w().madeIt}</strong></p>
					{/each}
					<p class="second">
						{[moment(version.at), who(version.by, version.by_name)].filter(Boolean).join(' · ')}
					</p>
				</div>
				{#if mayChange && versions.length > 1}
					{#if i === 0}<Button kind="bare" onclick={() => undo()}>{w().undo}</Button>
					{:else}<Button kind="bare" onclick={() => undo(version.revision)}>{w().back}</Button>{/if}
				{/if}
			</li>
		{/each}
	</ul>
	{#if cursor}<Button kind="bare" onclick={() => read(cursor)}>{w().more}</Button>{/if}
</section>

<style>
	ul {
		margin-top: 0.5rem;
		border-top: 1px solid var(--line);
	}
	li {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 0.75rem;
		padding-block: 0.625rem;
		border-bottom: 1px solid var(--line);
	}
	div {
		min-width: 0;
		overflow-wrap: anywhere;
	}
</style>
