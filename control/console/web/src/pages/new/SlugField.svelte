<script lang="ts">
	import { api } from '../../api/client';
	import { isSlugReserved } from '../../api/problem';
	import { catalog, host } from '../../catalog/catalog.svelte';
	import Field from '../../parts/Field.svelte';
	import Icon from '../../parts/Icon.svelte';
	import { another } from '../../subjects/link/address';
	import type { Form } from './form.svelte';
	import { newWords as w } from './words';

	/** The slug of a new link, with a check whether it is available. refused: creating the link failed
	 * because it is taken. */
	let { form, error, refused }: { form: Form; error: string | undefined; refused: boolean } = $props();

	const domain = $derived(form.domain);
	let free = $state(false);
	let used = $state(false);
	const taken = $derived(used || refused);
	const other = $derived(another(form.slug.trim()));

	$effect(() => {
		const slug = form.slug.trim();
		const at = domain?.name;
		free = used = false;
		if (!slug || !at) {
			return;
		}
		let current = true;
		const timer = setTimeout(async () => {
			const { response, error: wrong } = await api
				.GET('/v1/links/{domain}/{slug}', { params: { path: { domain: at, slug } } })
				.catch(() => ({ response: undefined, error: undefined }));
			if (current) {
				used = response?.status === 200 || isSlugReserved(wrong);
				free = response?.status === 404 && !used;
			}
		}, 250);
		return () => {
			current = false;
			clearTimeout(timer);
		};
	});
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

<Field
	label={w().slug}
	optional
	large
	bind:value={form.slug}
	placeholder={w().slugAuto}
	maxlength={128}
	before={catalog.domains.length > 1 ? undefined : `${host(domain)}/\u2009`}
	lead={catalog.domains.length > 1 ? domains : undefined}
	error={taken ? w().taken(other) : error}
	repair={taken ? () => (form.slug = other) : undefined}
>
	{#if free && !taken}<span class="free"><Icon name="check" size={16} />{w().free}</span>{/if}
</Field>

<style>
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
