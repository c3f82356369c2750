<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage, risksOf, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls, number } from '../../text/format';
	import Confirm from '../../subjects/guard/Confirm.svelte';
	import { rulesWords as w } from './words';

	/** A list that the rules ask: its entries can be added, found, removed and taken back here. */
	interface Props {
		name: string;
		/** The rules look for names within a text, so that a new list is one of parts. */
		holdsParts: boolean;
		onchange: () => void;
	}
	let { name, holdsParts, onchange }: Props = $props();

	/** null: there is none; undefined: that is not known yet. */
	let list: Schemas['ListBody'] | null | undefined = $state.raw();
	let found: Schemas['ListEntry'][] = $state.raw([]);
	let more = $state('');
	let search = $state('');
	let bad: string[] = $state.raw([]);
	let wrong: unknown = $state.raw();
	let busy = $state('');
	const path = $derived({ name });
	const entries = $derived(
		more
			.split('\n')
			.map((line) => line.trim())
			.filter(Boolean),
	);

	async function read() {
		const [one, page] = await Promise.all([
			settle(api.GET('/v1/lists/{name}', { params: { path } })),
			settle(api.GET('/v1/lists/{name}/entries', { params: { path, query: { q: search.trim(), limit: 8 } } })),
		]);
		if (one.data || statusOf(one.error) === 404) {
			[list, found] = [one.data ?? null, page.data?.entries ?? []];
		} else {
			wrong = one.error;
		}
	}

	$effect(() => {
		void [name, search];
		const timer = setTimeout(() => void untrack(read), 200);
		return () => clearTimeout(timer);
	});

	/** What a request says about its risk. */
	type Guard = { strict: true; confirm?: string };
	type Send = (query: Guard) => Promise<{ data?: Schemas['SavedList']; error?: unknown }>;

	/** Makes the change again that needs a confirmation. */
	let confirm: () => Promise<void> = $state.raw(async () => {});
	const risks = $derived(risksOf(wrong));

	async function change(what: string, send: Send, guard: Guard = { strict: true }) {
		busy = what;
		const { data, error } = await settle<{ data?: Schemas['SavedList']; error?: unknown }>(send(guard));
		[busy, wrong, bad] = ['', error, data?.bad ?? []];
		confirm = () => change(what, send, { ...guard, confirm: name });
		if (data) {
			toasts.show(w().lists.changed(name, data.entries), what === 'undo' ? undefined : () => void undo());
			more = '';
			onchange();
			await read();
		}
	}
	const params = (query: Guard) => ({ path, query, header: { 'Idempotency-Key': onceKey() } });
	const undo = () => change('undo', (query) => api.POST('/v1/lists/{name}/undo', { params: params(query) }));
	const edit = (query: Guard, body: Schemas['PatchListInputBody']) =>
		api.PATCH('/v1/lists/{name}', { params: params(query), body });
	const make = (query: Guard, added: string[]) =>
		api.PUT('/v1/lists/{name}', {
			params: { ...params(query), query: { ...query, ...(holdsParts ? { kind: 'parts' } : {}) } },
			headers: { 'Content-Type': 'text/plain' },
			body: added.join('\n'),
			bodySerializer: (body) => body as string,
		});
	/** Making a list would replace the entries of one that somebody else has made meanwhile. */
	const add = (added: string[]) =>
		change('add', async (query) => {
			const done = await edit(query, { add: added });
			return done.response.status === 404 ? make(query, added) : done;
		});
</script>

<section>
	<h2>{name}</h2>
	{#if list !== undefined}<p class="second">
			{list ? w().lists.has(list.entries, list.kind) : w().lists.none}{#if list?.url}
				· {escapeControls(list.url)}{/if}
		</p>{/if}
	{#if list?.problem}<Note kind="bad">{escapeControls(list.problem)}</Note>{/if}
	{#if !list?.url}
		<Field label={w().lists.add} bind:value={more} lines code />
		<Button kind="second" disabled={!entries.length} busy={busy === 'add'} onclick={() => add(entries)}>
			{w().lists.addNow(entries.length)}
		</Button>
	{/if}
	{#each bad as line (line)}<Note kind="bad">{escapeControls(line)}</Note>{/each}
	{#if risks.length}
		<Confirm {name} {risks} busy={busy !== ''} onconfirm={confirm} />
	{:else if wrong}<Note kind="bad">{errorMessage(wrong)}</Note>{/if}
	{#if list?.entries}
		<Field label={w().lists.find} type="search" bind:value={search} />
		<ul>
			{#each found as one (one.entry)}
				<li>
					<span class="clip">{escapeControls(one.entry)}</span><span class="soft">
						{escapeControls(one.added_by ?? '')}
					</span>
					{#if !list.url}<Button
							kind="bare"
							icon="close"
							label={w().lists.remove(one.entry)}
							onclick={() => change('remove', (query) => edit(query, { remove: [one.entry] }))}
						/>{/if}
				</li>
			{/each}
		</ul>
		{#if list.entries > found.length && !search}<p class="hint">{number(list.entries - found.length)} …</p>{/if}
	{/if}
</section>

<style>
	section {
		display: grid;
		gap: 0.5rem;
		padding-top: 1.25rem;
		border-top: 1px solid var(--line);
	}
	li {
		display: grid;
		grid-template-columns: minmax(0, 1fr) auto 2.75rem;
		align-items: center;
		min-height: 2.75rem;
		border-top: 1px solid var(--line);
	}
</style>
