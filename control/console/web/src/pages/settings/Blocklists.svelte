<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { ifMatch, isTaken } from '../../api/version';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import { idOf } from '../../text/id';
	import DeleteDialog from '../../parts/DeleteDialog.svelte';
	import SettingsList from '../../parts/SettingsList.svelte';
	import { itemWords } from '../../text/itemWords';
	import { settingsWords as w } from './words';

	type List = Schemas['BlocklistBody'];

	let lists: List[] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let edited: List | null | undefined = $state.raw();
	let gone: List | undefined = $state.raw();

	let name = $state('');
	let more = $state('');
	let less = $state('');
	let action = $state('refuse');
	let reason = $state('');
	let effect: Schemas['BlockEffect'] | undefined = $state.raw();
	let busy = $state('');
	let wrong: unknown = $state.raw();
	let asked = $state('');
	let found: string | undefined = $state();

	void read();

	async function read() {
		const answer = await settle(api.GET('/v1/blocklists'));
		lists = answer.data?.lists ?? lists;
		error = answer.error;
	}

	function edit(list: List | null) {
		[name, more, less, action, reason] = [list?.name ?? '', '', '', list?.action ?? 'refuse', list?.reason ?? ''];
		[edited, effect, wrong] = [list, undefined, undefined];
	}

	function choose(chosen: string) {
		action = chosen;
		effect = undefined;
	}

	const lines = (text: string) =>
		text
			.split('\n')
			.map((line) => line.trim())
			.filter(Boolean);

	/** Previews the effect of a list, or saves it. */
	async function put(list: List | null, dry_run: boolean) {
		busy = dry_run ? 'look' : 'save';
		const path = { name: list?.name ?? idOf(name) };
		const header = dry_run ? {} : { 'Idempotency-Key': onceKey(), ...ifMatch(list) };
		const asked = list
			? api.PATCH('/v1/blocklists/{name}', {
					params: { path, header, query: { dry_run } },
					body: { add: lines(more), remove: lines(less), action, reason },
				})
			: api.PUT('/v1/blocklists/{name}', {
					params: { path, header, query: { dry_run, action: action as 'refuse', reason } },
					headers: { 'Content-Type': 'text/plain' },
					body: more,
					bodySerializer: (body) => body as string,
				});
		const answer = await settle<{ data?: { name: string; effect?: Schemas['BlockEffect'] }; error?: unknown }>(
			asked,
		);
		busy = '';
		wrong = answer.error;
		if (answer.data && dry_run) {
			effect = answer.data.effect;
		} else if (answer.data) {
			edited = undefined;
			toasts.show(w().saved(answer.data.name));
			await read();
		}
	}

	/** Saves a list, but first shows the links that it would block, unless they are shown already. */
	async function save(list: List | null) {
		const isShown = !!effect;
		if (!isShown) {
			await put(list, true);
		}
		if (isShown || (!wrong && !effect?.blocked)) {
			await put(list, false);
		}
	}

	async function remove(list: List) {
		const answer = await settle(
			api.DELETE('/v1/blocklists/{name}', {
				params: { path: { name: list.name }, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		await read();
		error = answer.error ?? error;
	}

	async function find(event: SubmitEvent) {
		event.preventDefault();
		const { data, error: bad } = await settle(
			api.GET('/v1/blocked', { params: { query: { url: /^\w+:/.test(asked) ? asked : `https://${asked}` } } }),
		);
		const by = (data as { list?: string } | undefined)?.list;
		found = bad ? errorMessage(bad) : by ? w().blocklists.by(by) : w().blocklists.free;
	}
</script>

<SettingsList
	title={w().parts.blocklists ?? ''}
	add={w().blocklists.add}
	rows={lists}
	{error}
	none={w().blocklists.none}
	noneHow={w().blocklists.noneHow}
	key={(l: List) => l.name}
	onadd={() => edit(null)}
>
	{#snippet row(list: List)}
		<div>
			<strong>{list.name}</strong>
			<p class="second">
				{w().blocklists.hosts(list.hosts)}, {w().blocklists.urls(list.urls)}{list.reason
					? ` · ${escapeControls(list.reason)}`
					: ''}
			</p>
		</div>
		<Button label={`${w().change} ${list.name}`} onclick={() => edit(list)}>{w().change}</Button>
	{/snippet}
</SettingsList>
{#if lists?.length}
	<form onsubmit={find}>
		<Field
			label={w().blocklists.find}
			bind:value={asked}
			placeholder="https://"
			help={found}
			oninput={() => (found = undefined)}
		/>
	</form>
{/if}

{#if edited !== undefined}
	{@const list = edited}
	<Dialog open title={list?.name ?? w().blocklists.add} onclose={() => (edited = undefined)}>
		<Draft
			name="blocklist {list?.name ?? ''}"
			bind:values={
				() => ({ name, more, less, action, reason }), (draft) => ({ name, more, less, action, reason } = draft)
			}
		/>
		{#if !list}<Field
				label={w().name}
				bind:value={name}
				error={name.trim() && !idOf(name)
					? w().noId
					: isTaken(wrong)
						? itemWords().taken(idOf(name))
						: undefined}
				oninput={() => (wrong = undefined)}
			/>{/if}
		<Field
			label={list ? w().blocklists.more : w().blocklists.entries}
			bind:value={more}
			lines
			code
			help={w().blocklists.entriesHelp}
			oninput={() => (effect = undefined)}
		/>
		{#if list}<Field
				label={w().blocklists.less}
				bind:value={less}
				lines
				code
				oninput={() => (effect = undefined)}
			/>{/if}
		<strong>{w().blocklists.action}</strong>
		<Segments
			label={w().blocklists.action}
			bind:value={() => action, choose}
			options={Object.entries(w().blocklists.actions)}
		/>
		<Field label={w().blocklists.reason} bind:value={reason} optional maxlength={200} />
		{#if effect}<Note title={w().blocklists.effect(effect.blocked)}>
				{(effect.links ?? [])
					.slice(0, 5)
					.map((l) => escapeControls(l.link))
					.join(', ')}
			</Note>{/if}
		{#if wrong && !isTaken(wrong, list)}<Note kind="bad">{errorMessage(wrong)}</Note>{/if}
		{#snippet actions()}
			{#if list}<Button
					kind="bare"
					onclick={() => {
						gone = list;
						edited = undefined;
					}}
				>
					{itemWords().remove}
				</Button>{/if}
			<Button kind="bare" busy={busy === 'look'} disabled={!idOf(name)} onclick={() => put(list, true)}>
				{w().blocklists.preview}
			</Button>
			<Button kind="main" busy={busy === 'save'} disabled={!idOf(name)} onclick={() => save(list)}>
				{effect?.blocked ? w().blocklists.saveAndBlock(effect.blocked) : common().save}
			</Button>
		{/snippet}
	</Dialog>
{/if}
{#if gone}
	{@const list = gone}
	<DeleteDialog
		title={itemWords().removeAsk(list.name)}
		how={w().blocklists.removeHow}
		onyes={() => remove(list)}
		onclose={() => (gone = undefined)}
	/>
{/if}

<style>
	form {
		max-width: 32rem;
		margin-top: 1.75rem;
	}
</style>
