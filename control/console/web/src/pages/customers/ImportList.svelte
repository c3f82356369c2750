<script lang="ts">
	// The imports of the last 30 days, which can be undone, the newest first.
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { dayRange, escapeControls, moment } from '../../text/format';
	import { all } from '../../text/money';
	import { importWords as w } from './importWords';

	type Import = Schemas['OrderImportBody'];

	let imports: Import[] = $state.raw([]);
	/** The id of the import whose undoing is being confirmed. */
	let asking = $state(0);
	let error: unknown = $state.raw();

	void read();

	async function read(): Promise<void> {
		const answer = await settle(api.GET('/v1/conversions/imports'));
		imports = answer.data?.imports ?? imports;
		error ??= answer.error;
	}

	async function undo(id: number): Promise<void> {
		const timer = setInterval(read, 1500);
		error = (await settle(api.POST('/v1/conversions/imports/{id}/undo', { params: { path: { id } } }))).error;
		clearInterval(timer);
		await read();
		asking = 0;
	}

	function statusOf(one: Import): string {
		switch (one.status) {
			case 'undone':
				return one.removed + one.restored + one.kept
					? w().undone(one.removed, one.restored, one.kept)
					: w().unchanged;
			case 'undoing':
				return w().undoing(one.removed + one.restored);
			case 'incomplete':
				return w().incomplete(one.stored, one.reports);
			default:
				return one.undo_first ? w().newerFirst : '';
		}
	}
</script>

{#if imports.length}
	<h3>{w().earlier}</h3>
	<ul>
		{#each imports as one (one.id)}
			{@const figures = one.orders ? [all(one.sums, true), dayRange(one.first_day, one.last_day)] : []}
			<li>
				<div>
					<strong>{escapeControls(one.file) || w().unnamed}</strong>
					<span class="second soft">{moment(one.created_at)} {escapeControls(one.created_by_name)}</span>
					<p>{w().summary(one.orders, figures, 0)}</p>
					<p class="second soft">{statusOf(one)}</p>
				</div>
				{#if asking === one.id}
					<Note>{w().undoHow}</Note>
					<Button kind="bare" onclick={() => (asking = 0)}>{common().cancel}</Button>
					<Button kind="final" onclick={() => undo(one.id)}>{w().undoNow}</Button>
				{:else if one.status === 'undoing' || (one.status !== 'undone' && !one.undo_first)}
					<Button onclick={() => (asking = one.id)}>{common().undo}</Button>
				{/if}
			</li>
		{/each}
	</ul>
{/if}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}

<style>
	li {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem;
		padding-block: 0.625rem;
		border-top: 1px solid var(--line);
	}
	div {
		flex: 1 1 14rem;
		overflow-wrap: anywhere;
	}
</style>
