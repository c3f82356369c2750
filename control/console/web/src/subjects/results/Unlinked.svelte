<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { resultsWords as w } from './words';

	/** Says which links do not tell the shop where its visitors come from, so that their orders would be missing, and mends it. */
	let { links }: { links: Schemas['Place'][] } = $props();

	let told: string[] = $state.raw([]);
	let error: unknown = $state.raw();
	const unlinked = $derived(
		links
			.filter((l) => l.unlinked && l.state !== 'ended')
			.map((l) => `${l.domain}/${l.slug}`)
			.filter((link) => !told.includes(link)),
	);

	/** Makes destinations get the id of each click. */
	async function tell() {
		const answer = await settle(
			api.POST('/v1/edits', {
				params: { header: { 'Idempotency-Key': onceKey() } },
				body: { only: unlinked, set: { click_parameter: 'sclid' } },
			}),
		);
		error = answer.error ?? (answer.data?.failed ? { detail: answer.data.problems?.[0]?.text } : undefined);
		if (!error) {
			told = [...told, ...unlinked];
		}
	}
</script>

{#if unlinked.length}<Note title={w().unlinked(unlinked.length)}><Button onclick={tell}>{w().tell}</Button></Note>{/if}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
