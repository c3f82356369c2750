<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { groupWords as w } from './words';

	/** What someone else has saved while the form was open. The user chooses one version, so nothing is overwritten unseen. */
	let {
		lines,
		busy,
		onmine,
		ontheirs,
	}: { lines: string[]; busy: boolean; onmine: () => void; ontheirs: () => void } = $props();
</script>

<Note>
	{w().others}{#each lines as line, i (i)}<br />{escapeControls(line)}{/each}
</Note>
<div>
	<Button kind="main" {busy} onclick={onmine}>{w().mine}</Button>
	<Button onclick={ontheirs}>{w().theirs}</Button>
</div>

<style>
	div {
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
	}
</style>
