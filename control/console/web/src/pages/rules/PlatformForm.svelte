<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Platform, type Schemas } from '../../api/client';
	import { errorMessage, risksOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { ifMatch, isTaken } from '../../api/version';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Segments from '../../parts/Segments.svelte';
	import { common } from '../../text/common';
	import Confirm from '../../subjects/guard/Confirm.svelte';
	import { platformWords as w } from './platformWords';

	/** Edits a platform; null: adds one. */
	let {
		platform,
		taken,
		onsaved,
		onclose,
	}: { platform: Platform | null; taken: string[]; onsaved: () => void; onclose: () => void } = $props();

	const was = untrack(() => platform);
	/** Only platforms that are recognised by single words can be edited here. */
	const plain = (was?.match ?? []).every((m) => typeof m === 'string');
	const lines = (text: string) =>
		text
			.split('\n')
			.map((line) => line.trim())
			.filter(Boolean);

	let open = $state(true);
	let id = $state(was?.id ?? '');
	let en = $state(was?.en ?? '');
	let zh = $state(was?.zh ?? '');
	let kind: string = $state(was?.kind ?? 'app');
	let tokens = $state(plain ? (was?.match ?? []).join('\n') : '');
	let packages = $state((was?.packages ?? []).join('\n'));
	let agent = $state('');
	let busy = $state(false);
	let error: unknown = $state.raw();

	const wrongId = $derived(
		id && !/^[a-z][a-z0-9_-]*$/.test(id)
			? w().idWrong
			: !was && (taken.includes(id) || isTaken(error))
				? w().idTaken(id)
				: undefined,
	);
	const found = $derived(agent && lines(tokens).some((token) => agent.includes(token)));

	/** Whether the change that needs a confirmation retires the platform. */
	let retires = false;
	const risks = $derived(risksOf(error));

	async function save(retired = was?.retired ?? false, confirm?: string) {
		busy = true;
		retires = retired;
		const body = {
			kind: kind as Schemas['PlatformFields']['kind'],
			en: en || zh || id,
			zh: zh || en || id,
			retired,
			order: was?.order ?? 0,
			match: plain ? lines(tokens) : (was?.match ?? []),
			packages: lines(packages),
		};
		const header = { 'Idempotency-Key': onceKey(), ...ifMatch(was) };
		const query = { strict: true, ...(confirm ? { confirm } : {}) };
		const { data, error: wrong } = await settle(
			api.PUT('/v1/platforms/{id}', { params: { path: { id: id.trim() }, header, query }, body }),
		);
		busy = false;
		error = data ? undefined : wrong;
		if (data) {
			toasts.show(retired && !was?.retired ? w().retired(data.id) : w().saved(data.id));
			onsaved();
		}
	}
</script>

<Dialog bind:open title={was ? w().change(was.id) : w().add} wide {onclose}>
	{#if !was}
		<Field label={w().id} bind:value={id} help={w().idHelp} error={wrongId} oninput={() => (error = undefined)} />
	{/if}
	<div class="two">
		<Field label={w().en} bind:value={en} />
		<Field label={w().zh} bind:value={zh} />
	</div>
	{#if !was}<Segments
			label={w().kind}
			bind:value={kind}
			options={['app', 'os', 'crawler'].map((k) => [k, w().kinds[k] ?? k])}
		/>{/if}
	{#if plain}
		<Field label={w().token} bind:value={tokens} help={w().tokenHelp} lines code />
		<Field label={w().try} bind:value={agent} help={agent ? (found ? w().fits : w().fitsNot) : undefined} />
	{:else}
		<Note>{w().complex}</Note>
	{/if}
	{#if kind === 'app'}<Field
			label={w().packages}
			bind:value={packages}
			help={w().packagesHelp}
			lines
			code
			optional
		/>{/if}
	{#if risks.length}
		<Confirm name={id.trim()} {risks} {busy} onconfirm={() => save(retires, id.trim())} />
	{:else if error && !isTaken(error, was)}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#snippet actions()}
		{#if was}<Button kind="bare" onclick={() => save(!was.retired)}>
				{was.retired ? w().again : w().retire}
			</Button>{/if}
		<Button onclick={() => (open = false)}>{common().cancel}</Button>
		<Button kind="main" {busy} disabled={!id || !!wrongId} onclick={() => save()}>{common().save}</Button>
	{/snippet}
</Dialog>

<style>
	.two {
		display: grid;
		grid-template-columns: repeat(2, minmax(0, 1fr));
		gap: 0.75rem;
	}
</style>
