<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls, number } from '../../text/format';
	import { rulesWords as w } from './words';

	/** A list that the rules ask: its entries can be added, found, removed and taken back here. */
	let { name, onchange }: { name: string; onchange: () => void } = $props();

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

	async function change(what: string, asked: Promise<{ data?: Schemas['SavedList']; error?: unknown }>) {
		busy = what;
		const { data, error } = await settle<{ data?: Schemas['SavedList']; error?: unknown }>(asked);
		[busy, wrong, bad] = ['', error, data?.bad ?? []];
		if (data) {
			toasts.show(w().lists.changed(name, data.entries), what === 'undo' ? undefined : () => void undo());
			more = '';
			onchange();
			await read();
		}
	}
	const header = () => ({ 'Idempotency-Key': onceKey() });
	const undo = () => change('undo', api.POST('/v1/lists/{name}/undo', { params: { path, header: header() } }));
	const edit = (body: Schemas['PatchListInputBody']) =>
		api.PATCH('/v1/lists/{name}', { params: { path, header: header() }, body });
	const make = () =>
		api.PUT('/v1/lists/{name}', {
			params: { path, header: header() },
			headers: { 'Content-Type': 'text/plain' },
			body: more,
			bodySerializer: (body) => body as string,
		});
	/** Making a list would replace the entries of one that somebody else has made meanwhile. */
	const add = () =>
		change(
			'add',
			edit({ add: entries }).then((done) => (done.response.status === 404 ? make() : done)),
		);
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
		<Button kind="second" disabled={!entries.length} busy={busy === 'add'} onclick={add}>
			{w().lists.addNow(entries.length)}
		</Button>
	{/if}
	{#each bad as line (line)}<Note kind="bad">{escapeControls(line)}</Note>{/each}
	{#if wrong}<Note kind="bad">{errorMessage(wrong)}</Note>{/if}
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
							onclick={() => change('remove', edit({ remove: [one.entry] }))}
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
