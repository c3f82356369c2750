<script lang="ts">
	import type { Snippet } from 'svelte';
	import { errorMessage } from '../api/problem';
	import Button from './Button.svelte';
	import Dialog from './Dialog.svelte';
	import Note from './Note.svelte';
	import { common } from '../text/common';

	/** A dialog with a form for an action. done runs the action and returns its error, if any. */
	let {
		title,
		how,
		verb,
		children,
		done,
		onclose,
	}: {
		title: string;
		how: string;
		verb: string;
		children?: Snippet;
		done: () => Promise<unknown>;
		onclose: () => void;
	} = $props();

	let busy = $state(false);
	let error: unknown = $state.raw();
	const id = $props.id();

	async function go(event: SubmitEvent) {
		event.preventDefault();
		busy = true;
		error = await done();
		busy = false;
		if (!error) {
			onclose();
		}
	}
</script>

<Dialog open {title} {onclose}>
	<form {id} onsubmit={go}>
		<p class="soft">{how}</p>
		{@render children?.()}
		{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	</form>
	{#snippet actions()}
		<Button onclick={onclose}>{common().cancel}</Button>
		<Button kind="main" type="submit" form={id} {busy}>{verb}</Button>
	{/snippet}
</Dialog>

<style>
	form {
		display: grid;
		gap: 1rem;
	}
</style>
