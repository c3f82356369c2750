<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import FileButton from '../../parts/FileButton.svelte';
	import { siteWords as w } from './siteWords';

	/** A site's own page for errors. It is never shown here: its scripts would run with the admin's session. */
	let { html = $bindable(), error }: { html: string; error: string | undefined } = $props();

	const maxBytes = 64 * 1024;

	let refusal: 'tooLarge' | 'notText' | undefined = $state();

	const kibibytes = $derived(Math.ceil(new Blob([html]).size / 1024));
	const problem = $derived(refusal ? w()[refusal] : error);

	async function take(file: File): Promise<void> {
		refusal = file.size > maxBytes ? 'tooLarge' : undefined;
		if (refusal) {
			return;
		}
		const text = textOf(await file.arrayBuffer());
		if (text.trim()) {
			html = text;
		} else {
			refusal = 'notText';
		}
	}

	/** Empty if the bytes are not UTF-8, which would reach visitors garbled. */
	function textOf(bytes: ArrayBuffer): string {
		try {
			return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
		} catch {
			return '';
		}
	}
</script>

<div class="page" role="group" aria-label={w().errorPage}>
	<strong>{w().errorPage}</strong>
	<div>
		<FileButton label={w().chooseHTML} accept=".html,.htm,text/html" icon="plus" onfile={take} />
		{#if html}
			<span class="second">{kibibytes} KiB</span>
			<Button kind="bare" icon="trash" label={w().removePage} onclick={() => (html = '')} />
		{/if}
	</div>
	{#if problem}
		<p class="second bad" role="alert">{problem}</p>
	{:else}
		<p class="second">{w().errorPageHelp}</p>
	{/if}
</div>

<style>
	.page {
		display: grid;
		gap: 0.375rem;
	}
	strong {
		font-weight: 600;
	}
	.page div {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem;
	}
</style>
