<script lang="ts">
	import { api, onceKey } from '../api/client';
	import { errorMessage } from '../api/problem';
	import { settle } from '../api/settle';
	import { session } from '../app/session.svelte';
	import { toasts } from '../app/toast.svelte';
	import Button from './Button.svelte';
	import Note from './Note.svelte';
	import { orphanWords as w, type Adoptable } from './orphanWords';

	/** Says that something is paused because its author has lost the right to it, and lets those who may adopt it. */
	let { kind, name, onadopted }: { kind: Adoptable; name: string; onadopted: () => unknown } = $props();

	let error: unknown = $state.raw();
	const mayAdopt = $derived(session.may(`adopt-${kind}`));

	async function adopt() {
		const params = { path: { name }, header: { 'Idempotency-Key': onceKey() } };
		const answer = await settle(api.POST(`/v1/${kind}s/{name}/adopt`, { params }));
		error = answer.error;
		if (answer.data) {
			toasts.show(w().adopted);
			await onadopted();
		}
	}
</script>

<div class="orphaned">
	<Note title={w().paused[kind]}>{w().why} {mayAdopt ? w().how : w().ask}</Note>
	{#if mayAdopt}<Button onclick={adopt}>{w().adopt}</Button>{/if}
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
</div>

<style>
	.orphaned {
		display: grid;
		grid-column: 1 / -1;
		justify-items: start;
		gap: 0.5rem;
		margin-block: 0.5rem;
	}
</style>
