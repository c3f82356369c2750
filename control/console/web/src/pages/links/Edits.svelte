<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { linkPath } from '../../app/route.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls, listed, moment } from '../../text/format';
	import Changes from './Changes.svelte';
	import { fieldName } from '../../subjects/link/fields';
	import { linksWords as w } from '../../subjects/link/listWords';

	/** Changes of many links at once, each with a button to undo it. */
	type Edit = Schemas['EditJob'];

	let edits: Edit[] | undefined = $state.raw();
	let error: unknown = $state.raw();
	const prefix = 'undo of ';
	/** Ids of those that were undone completely. */
	const undone = $derived(
		new Set(
			edits?.flatMap(({ what, skipped, failed }) =>
				what.startsWith(prefix) && !(skipped + failed) ? [what.slice(prefix.length).split(' ')[0]] : [],
			),
		),
	);
	const undoable = (edit: Edit) => edit.status !== 'running' && edit.changed > 0 && !undone.has(edit.id);
	/** The links that an edit left as they were, by its id. */
	let left: Record<string, Schemas['EditNote'][]> = $state.raw({});

	/** What edits did, link by link, by their ids. */
	let shown: Record<string, Edit> = $state.raw({});

	async function look({ id }: Edit) {
		const answer = await settle(
			api.POST('/v1/edits/{id}/undo', { params: { path: { id }, query: { dry_run: true } } }),
		);
		error = answer.error;
		if (answer.data) {
			shown = { ...shown, [id]: answer.data };
		}
	}

	/** What an edit did, from the API's summary such as "2 named: set url". */
	function title({ what }: Edit): string {
		if (what.startsWith(prefix)) {
			return w().undoing;
		}
		const steps = what.slice(what.indexOf(': ') + 2).split('; ');
		return listed(steps.map(stepTitle));
	}

	/** What one step of a summary did, such as "set url". */
	function stepTitle(step: string): string {
		const [verb, ...rest] = step.split(' ');
		const names = rest.join(' ');
		switch (verb) {
			case 'set':
				return names.split(', ').map(fieldName).join(' · ');
			case 'add':
				return `+ ${names}`;
			case 'remove':
				return `− ${names}`;
			case 'delete':
				return w().do.delete;
			case 'move':
				return names.replace(' to ', ' → ');
			default:
				return step;
		}
	}

	async function read() {
		const answer = await settle(api.GET('/v1/edits'));
		edits = answer.data?.edits ?? edits;
		error = answer.error;
		for (const { id } of (edits ?? [])
			.filter((edit) => edit.skipped + edit.failed && !left[edit.id])
			.slice(0, 20)) {
			const { data } = await settle(api.GET('/v1/edits/{id}', { params: { path: { id } } }));
			left = { ...left, [id]: data?.problems ?? [] };
		}
	}
	$effect(() => {
		void toasts.shown; // some of them undo an edit
		void read();
	});

	async function undo(edit: Edit) {
		const answer = await settle(
			api.POST('/v1/edits/{id}/undo', {
				params: { path: { id: edit.id }, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		await read();
		error = answer.error;
		if (answer.data) {
			toasts.show(w().undoneSome(answer.data.changed, answer.data.skipped + answer.data.failed));
		}
	}
</script>

<h1>{w().edits}</h1>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if edits?.length === 0}<Empty title={w().noEdits}>{w().noEditsHow}</Empty>{/if}
<ul>
	{#each edits ?? [] as edit (edit.id)}
		<li>
			<div>
				<strong>{escapeControls(title(edit))}</strong><br /><span class="second">
					{w().changed(edit.changed)} · {moment(edit.started_at)}{undone.has(edit.id)
						? ` · ${w().isUndone}`
						: ''}
				</span>
				{#each left[edit.id] ?? [] as one (one.link)}
					{@const at = one.link.indexOf('/')}
					<p class="second">
						<a href={linkPath(one.link.slice(0, at), one.link.slice(at + 1))}>{escapeControls(one.link)}</a>
						{escapeControls(one.text)}
					</p>
				{/each}
				{#if undoable(edit)}
					<details ontoggle={(event) => event.currentTarget.open && void look(edit)}>
						<summary class="second">{w().which}</summary>
						{#if shown[edit.id]}<Changes job={shown[edit.id] ?? edit} past />{/if}
					</details>
				{/if}
			</div>
			{#if undoable(edit)}<Button icon="undo" onclick={() => undo(edit)}>{w().undo}</Button>{/if}
		</li>
	{/each}
</ul>

<style>
	ul {
		max-width: 44rem;
		margin-top: 1rem;
	}
	li {
		display: flex;
		align-items: start;
		justify-content: space-between;
		gap: 1rem;
		padding-block: 0.625rem;
		border-bottom: 1px solid var(--line);
	}
	div {
		flex: 1;
		min-width: 0;
		overflow-wrap: anywhere;
	}
</style>
