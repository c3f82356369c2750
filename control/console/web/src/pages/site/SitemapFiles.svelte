<script lang="ts">
	// Hands in the sitemap that a site's suggestions come from.
	import { api, onceKey } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { day } from '../../text/format';
	import type { Site } from './site.svelte';
	import { siteWords as w } from './words';

	let { site }: { site: Site } = $props();

	let status = $state('');
	let error: unknown = $state.raw();

	const sitemap = $derived(site.list?.sitemap);

	const gzip = (blob: Blob): Promise<Blob> =>
		new Response(blob.stream().pipeThrough(new CompressionStream('gzip'))).blob();

	/** Gzipped files that follow each other are one, so an index can be sent together with its sitemaps. */
	async function join(files: File[]): Promise<Blob> {
		const parts = [];
		for (const file of files) {
			const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
			parts.push(first === 0x1f && second === 0x8b ? file : await gzip(file), await gzip(new Blob(['\n'])));
		}
		return new Blob(parts);
	}

	const send = (body: Blob) =>
		api.PUT('/v1/sites/{domain}/sitemap', {
			params: { path: site.path },
			headers: { 'Content-Type': 'application/octet-stream' },
			body: '',
			bodySerializer: () => body,
		});

	async function handIn(input: HTMLInputElement): Promise<void> {
		const files = [...(input.files ?? [])];
		if (!files.length) {
			return;
		}
		status = w().sending;
		const { data, error: failed } = await settle(join(files).then(send));
		input.value = '';
		error = failed;
		status = data ? w().stored(data.pages, data.skipped, data.host ?? '') : '';
		await site.read();
	}

	async function remove(): Promise<void> {
		const params = { path: site.path, header: { 'Idempotency-Key': onceKey() } };
		({ error } = await settle(api.DELETE('/v1/sites/{domain}/sitemap', { params })));
		status = '';
		await site.read();
	}
</script>

<div class="sitemap">
	<span class="second soft">{sitemap ? w().sitemap(sitemap.pages, day(sitemap.at)) : w().noSitemap}</span>
	<label>
		<input
			type="file"
			class="visually-hidden"
			multiple
			accept=".xml,.gz,.txt"
			onchange={(event) => handIn(event.currentTarget)}
		/>{w().handIn}
	</label>
	{#if sitemap}<Button kind="bare" icon="trash" label={w().removeSitemap} onclick={remove} />{/if}
</div>
{#if status}<p role="status" class="second">{status}</p>{/if}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}

<style>
	.sitemap {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 1rem;
	}
	label {
		display: inline-flex;
		align-items: center;
		min-height: var(--control);
		padding-inline: 1rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
		cursor: pointer;
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
</style>
