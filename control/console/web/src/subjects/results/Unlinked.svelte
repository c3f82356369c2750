<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { trackOrders, untracked } from './actions';
	import { resultsWords as w } from './words';

	/** Says which links do not tell the shop where its visitors come from, so that their orders would be missing, and mends it. */
	let { links }: { links: Schemas['Place'][] } = $props();

	let told: string[] = $state.raw([]);
	let error: unknown = $state.raw();
	const unlinked = $derived(untracked(links).filter((link) => !told.includes(link)));

	async function tell() {
		error = await trackOrders(unlinked);
		if (!error) {
			told = [...told, ...unlinked];
		}
	}
</script>

{#if unlinked.length}<Note title={w().unlinked(unlinked.length)}><Button onclick={tell}>{w().tell}</Button></Note>{/if}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
