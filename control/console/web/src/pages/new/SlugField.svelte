<script lang="ts">
	import { api } from '../../api/client';
	import { isSlugReserved } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import { catalog, host } from '../../catalog/catalog.svelte';
	import Field from '../../parts/Field.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { another } from '../../subjects/link/address';
	import type { Form } from './form.svelte';
	import { newWords as w } from './words';

	/** The slug of a new link, with a check whether it is available. refused: creating the link failed
	 * because it is taken. */
	let { form, error, refused }: { form: Form; error: string | undefined; refused: boolean } = $props();

	const domain = $derived(form.domain);
	let free = $state(false);
	let used = $state(false);
	/** The slug of a link that differs only by case. */
	let twin = $state('');
	const unspaced = $derived(form.slug.trim().replace(/\s+/g, '-'));
	const spaced = $derived(unspaced !== form.slug.trim());
	const taken = $derived(used || refused);
	const other = $derived(another(form.slug.trim()));

	$effect(() => {
		const slug = form.slug.trim();
		const at = domain?.name;
		free = used = false;
		twin = '';
		if (!slug || !at) {
			return;
		}
		let current = true;
		const timer = setTimeout(async () => {
			const { response, error: wrong } = await api
				.GET('/v1/links/{domain}/{slug}', { params: { path: { domain: at, slug } } })
				.catch(() => ({ response: undefined, error: undefined }));
			const similar = response?.status === 404 ? await twinOf(at, slug) : '';
			if (current) {
				twin = similar;
				used = response?.status === 200 || isSlugReserved(wrong);
				free = response?.status === 404 && !used;
			}
		}, 250);
		return () => {
			current = false;
			clearTimeout(timer);
		};
	});

	async function twinOf(domain: string, slug: string): Promise<string> {
		const lower = slug.toLowerCase();
		if (!session.may('list-links')) {
			return '';
		}
		// The search may have more results than a page, so the likeliest twin is asked for by name.
		const [named, found] = await Promise.all([
			lower === slug
				? undefined
				: settle(api.GET('/v1/links/{domain}/{slug}', { params: { path: { domain, slug: lower } } })),
			settle(api.GET('/v1/links', { params: { query: { domain, q: slug.slice(0, 200), limit: 100 } } })),
		]);
		return (named?.data ?? found.data?.links?.find((link) => link.slug.toLowerCase() === lower))?.slug ?? '';
	}
</script>

{#snippet domains()}
	<select
		aria-label={w().domain}
		value={domain?.name}
		onchange={(event) => (form.more.domain = event.currentTarget.value)}
	>
		{#each catalog.domains as one (one.name)}<option value={one.name}>{host(one)}/</option>{/each}
	</select>
{/snippet}

<div>
	<Field
		label={w().slug}
		optional
		large
		bind:value={form.slug}
		placeholder={w().slugAuto}
		maxlength={2000}
		before={catalog.domains.length > 1 ? undefined : `${host(domain)}/\u2009`}
		lead={catalog.domains.length > 1 ? domains : undefined}
		error={taken ? w().taken(other) : error}
		repair={taken ? () => (form.slug = other) : undefined}
	>
		{#if free && !taken && !twin && !spaced}<span class="free"><Icon name="check" size={16} />{w().free}</span>{/if}
	</Field>
	{#if spaced && !taken}
		<Note>
			{w().spaced}
			<button type="button" class="way touch" onclick={() => (form.slug = unspaced)}>
				{w().use(escapeControls(unspaced))}
			</button>
		</Note>
	{:else if twin && !taken}
		<Note>{w().twin(escapeControls(twin))}</Note>
	{/if}
</div>

<style>
	div {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.375rem;
	}
	button {
		padding: 0;
		border: 0;
		background: none;
	}
	select {
		flex: none;
		max-width: 50%;
		height: 2.5rem;
		margin-inline: -0.25rem 0.5rem;
		padding: 0;
		border: 0;
		background: var(--card);
		color: var(--soft);
		text-overflow: ellipsis;
	}
	.free {
		display: inline-flex;
		align-items: center;
		gap: 0.25rem;
		color: var(--accent);
		font: var(--second);
	}
</style>
