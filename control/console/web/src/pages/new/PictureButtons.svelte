<script lang="ts">
	import Lazy from '../../app/Lazy.svelte';
	import Button from '../../parts/Button.svelte';
	import { newWords as w } from './words';

	/** Takes a photo or chooses a picture. Photos need no camera permission, and work over plain
	 * HTTP. */
	let {
		onpicture,
		onurl,
		icons = false,
		busy = false,
	}: { onpicture: (file: File) => void; onurl: (url: string) => void; icons?: boolean; busy?: boolean } = $props();

	/** Browsers allow the live camera only over HTTPS or from this computer. */
	const mayScan = window.isSecureContext && 'mediaDevices' in navigator;
	let scanning = $state(false);

	let photo: HTMLInputElement;
	let picture: HTMLInputElement;

	function chosen(event: Event & { currentTarget: HTMLInputElement }) {
		const file = event.currentTarget.files?.[0];
		event.currentTarget.value = '';
		if (file) {
			onpicture(file);
		}
	}
</script>

<input type="file" accept="image/*" capture="environment" hidden bind:this={photo} onchange={chosen} />
<input type="file" accept="image/*" hidden bind:this={picture} onchange={chosen} data-picture />
{#if icons}
	<Button
		kind="bare"
		icon="scan"
		label={mayScan ? w().scan : w().photo}
		{busy}
		onclick={() => (mayScan ? (scanning = true) : photo.click())}
	/>
	<Button kind="bare" icon="picture" label={w().picture} onclick={() => picture.click()} />
{:else}
	<div>
		<Button kind="tool" icon="camera" {busy} onclick={() => photo.click()}>{w().photo}</Button>
		<Button kind="tool" icon="picture" onclick={() => picture.click()}>{w().picture}</Button>
	</div>
{/if}
{#if scanning}
	<Lazy
		within
		load={() => import('./Scan.svelte')}
		onclose={() => (scanning = false)}
		onurl={(url) => {
			scanning = false;
			onurl(url);
		}}
		onpicture={() => {
			scanning = false;
			picture.click();
		}}
	/>
{/if}

<style>
	div {
		display: grid;
		grid-template-columns: 1fr 1fr;
		gap: 0.5rem;
	}
	div > :global(button) {
		border-color: var(--line);
		background: none;
	}
</style>
