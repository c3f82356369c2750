<script lang="ts">
	import Button from './Button.svelte';
	import Dialog from './Dialog.svelte';
	import { common } from '../text/common';
	import { itemWords as w } from '../text/itemWords';

	/** Asks before a deletion that cannot be undone. */
	let {
		title,
		how,
		verb,
		onyes,
		onclose,
	}: { title: string; how: string; verb?: string; onyes: () => Promise<void>; onclose: () => void } = $props();

	let busy = $state(false);
	async function yes() {
		busy = true;
		await onyes();
		onclose();
	}
</script>

<Dialog open {title} {onclose}>
	<p>{how}</p>
	{#snippet actions()}
		<Button onclick={onclose}>{verb ? common().cancel : w().keep}</Button>
		<Button kind="final" {busy} onclick={yes}>{verb ?? w().remove}</Button>
	{/snippet}
</Dialog>
