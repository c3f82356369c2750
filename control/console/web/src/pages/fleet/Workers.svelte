<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import DeleteDialog from '../../parts/DeleteDialog.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls, number } from '../../text/format';
	import type { Edge } from './alarms';
	import { workerWords as w } from './workerWords';

	/** The workers of the fleet, and the edges that supply them. The fleet's page styles the table. */
	interface Props {
		workers: Schemas['WorkerBody'][];
		edges: Edge[];
	}
	let { workers, edges }: Props = $props();

	/** The name of the worker that is about to be revoked. */
	let revoking: string | undefined = $state();
	let error: unknown = $state.raw();

	const oldEdges = $derived(edges.filter((edge) => !edge.supplies_workers).map((edge) => escapeControls(edge.id)));
	const mayRevoke = $derived(session.may('revoke-worker'));

	async function revoke(name: string): Promise<void> {
		const params = { path: { name }, header: { 'Idempotency-Key': onceKey() } };
		const answer = await settle(api.DELETE('/v1/workers/{name}', { params }));
		error = answer.error;
		if (!error) {
			toasts.show(w().revoked(name));
		}
	}
</script>

<h2>{w().title}</h2>
<p class="second">{w().how}</p>
{#if oldEdges.length}<Note kind="warn">{w().oldEdges(oldEdges.join(', '))}</Note>{/if}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
<table>
	<thead>
		<tr>
			<th>{w().worker}</th>
			<th class="n">{w().visits}</th>
			<th class="n wide">{w().handedOn}</th>
			<th class="n">{w().age}</th>
			<th class="wide">{w().version}</th>
			{#if mayRevoke}<th aria-label={w().revoke}></th>{/if}
		</tr>
	</thead>
	<tbody>
		{#each workers as worker (worker.name)}
			<tr>
				<td class="name">
					<strong>{worker.name}</strong>
					<div class="second">{worker.domains?.join(', ')}</div>
				</td>
				<td class="n">{number(worker.visits)}</td>
				<td class="n wide">{number(worker.handed_on)}</td>
				<td class="n">{worker.asked_at ? w().span(worker.data_age_seconds ?? 0) : w().neverAsked}</td>
				<td class="wide soft">{escapeControls(worker.version ?? '—')}</td>
				{#if mayRevoke}
					<td class="n">
						<Button kind="tool" onclick={() => (revoking = worker.name)}>{w().revoke}</Button>
					</td>
				{/if}
			</tr>
		{/each}
	</tbody>
</table>

{#if revoking}
	{@const name = revoking}
	<DeleteDialog
		title={w().revokeAsk(name)}
		how={w().revokeHow}
		verb={w().revoke}
		onyes={() => revoke(name)}
		onclose={() => (revoking = undefined)}
	/>
{/if}

<style>
	.name {
		overflow-wrap: anywhere;
	}
	.name div {
		display: -webkit-box;
		overflow: hidden;
		-webkit-box-orient: vertical;
		-webkit-line-clamp: 2;
		line-clamp: 2;
	}
</style>
