<script lang="ts">
	import { untrack } from 'svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { replaceWords as w } from '../../subjects/group/replaceWords';
	import { common } from '../../text/common';
	import ReplaceConfirm from './ReplaceConfirm.svelte';
	import ReplaceDone from './ReplaceDone.svelte';
	import { Replacement } from './replacement.svelte';
	import ReplaceStart from './ReplaceStart.svelte';

	/** Replaces a group's code in three taps: open the reminder, choose the picture, confirm. */
	interface Props {
		domain: string;
		slug: string;
		slot: string;
		/** The token of a signed link, which takes the place of a session. */
		token?: string;
	}
	let { domain, slug, slot, token }: Props = $props();

	let pictureInput: HTMLInputElement | undefined = $state();
	let cameraInput: HTMLInputElement | undefined = $state();

	const replacement = $derived(new Replacement({ domain, slug, slot: Number(slot), token }));
	const view = $derived(replacement.view);

	$effect(() => {
		const opened = replacement;
		untrack(() => void opened.read());
	});

	function choosePicture(): void {
		pictureInput?.click();
	}

	function takeFile({ currentTarget: input }: { currentTarget: HTMLInputElement }): void {
		const file = input.files?.[0];
		input.value = ''; // Otherwise the same file could not be chosen again.
		if (file) {
			void replacement.readPicture(file);
		}
	}
</script>

<input type="file" accept="image/*" hidden bind:this={pictureInput} onchange={takeFile} data-picture />
<input type="file" accept="image/*" capture="environment" hidden bind:this={cameraInput} onchange={takeFile} />

<article>
	{#if !view}
		{#if replacement.error}
			<Note kind="bad">{replacement.error}</Note>
			{#if replacement.error !== w().lost}
				<Button kind="second" onclick={() => replacement.read()}>{common().again}</Button>
			{/if}
		{/if}
	{:else if replacement.done}
		<ReplaceDone {replacement} {view} />
	{:else if replacement.codes.length}
		<ReplaceConfirm {replacement} {view} onchoosepicture={choosePicture} />
	{:else}
		<ReplaceStart {replacement} {view} onchoosepicture={choosePicture} ontakephoto={() => cameraInput?.click()} />
	{/if}
</article>

<style>
	article {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1rem;
		max-width: 30rem;
		margin-inline: auto;
	}
	article > :global(button) {
		white-space: normal;
	}
</style>
