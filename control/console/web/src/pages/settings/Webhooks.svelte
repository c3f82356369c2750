<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { fieldError, errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { ifMatch, isTaken } from '../../api/version';
	import { route } from '../../app/route.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Orphaned from '../../parts/Orphaned.svelte';
	import { orphanWords } from '../../parts/orphanWords';
	import Segments from '../../parts/Segments.svelte';
	import State from '../../parts/State.svelte';
	import { common } from '../../text/common';
	import { escapeControls, moment } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import { idOf } from '../../text/id';
	import DeleteDialog from '../../parts/DeleteDialog.svelte';
	import SettingsList from '../../parts/SettingsList.svelte';
	import { itemWords } from '../../text/itemWords';
	import { settingsWords as w } from './words';

	type Webhook = Schemas['WebhookBody'];

	let hooks: Webhook[] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let edited: Webhook | null | undefined = $state.raw();
	let gone: Webhook | undefined = $state.raw();
	let tries: Schemas['DeliveryBody'][] = $state.raw([]);

	let name = $state('');
	let url = $state('');
	let format = $state('generic');
	let events: string[] = $state([]);
	let secret = $state('');
	let busy = $state(false);
	let wrong: unknown = $state.raw();

	void read();

	async function read() {
		const answer = await settle(api.GET('/v1/webhooks'));
		hooks = answer.data?.webhooks ?? hooks;
		error = answer.error;
	}

	function stateOf(hook: Webhook): ['paused' | 'broken' | 'live', string] {
		const lost = hook.given_up + hook.dropped;
		if (hook.orphaned) {
			return ['paused', orphanWords().state];
		}
		if (hook.paused) {
			return ['paused', w().webhooks.paused];
		}
		if (lost) {
			return ['broken', w().webhooks.lost(lost)];
		}
		return ['live', hook.waiting ? w().webhooks.waiting(hook.waiting) : w().webhooks.well];
	}

	function edit(hook: Webhook | null, about: string[] = []) {
		const chat = language.code === 'zh' ? 'wecom' : 'slack';
		[name, url, format, events, secret] = [
			hook?.name ?? '',
			hook?.url ?? '',
			hook?.format ?? (about.length ? chat : 'generic'),
			[...(hook?.events ?? about)],
			'',
		];
		[edited, wrong, tries] = [hook, undefined, []];
		if (hook) {
			void settle(api.GET('/v1/webhooks/{name}/deliveries', { params: { path: { name: hook.name } } })).then(
				(answer) => (tries = answer.data?.deliveries?.slice(0, 5) ?? []),
			);
		}
	}

	async function put(hook: Webhook | null, paused: boolean) {
		busy = true;
		const header = { 'Idempotency-Key': onceKey(), ...ifMatch(hook) };
		const limits = hook ? { domain: hook.domain, slug: hook.slug, tag: hook.tag, batch: hook.batch } : {}; // not in the form
		const body = {
			...limits,
			url: url.trim(),
			format: format as 'generic',
			events: [...events],
			paused,
			...(secret ? { secret } : {}),
		};
		const answer = await settle(
			api.PUT('/v1/webhooks/{name}', { params: { path: { name: hook?.name ?? idOf(name) }, header }, body }),
		);
		busy = false;
		wrong = answer.error;
		if (answer.data) {
			edited = undefined;
			toasts.show(w().saved(answer.data.name));
			await read();
		}
	}

	async function test(hook: Webhook) {
		const answer = await settle(
			api.POST('/v1/webhooks/{name}/test', {
				params: { path: { name: hook.name }, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		error = answer.error;
		if (!error) {
			toasts.show(w().webhooks.tested);
		}
	}

	async function remove(hook: Webhook) {
		const answer = await settle(
			api.DELETE('/v1/webhooks/{name}', {
				params: { path: { name: hook.name }, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		await read();
		error = answer.error ?? error;
	}

	/** Another page may have chosen what a chat is to be told. */
	const asked = route.query.getAll('event');
	if (asked.length) {
		edit(null, asked);
	}
</script>

<SettingsList
	title={w().parts.webhooks ?? ''}
	add={w().webhooks.add}
	rows={hooks}
	{error}
	none={w().webhooks.none}
	noneHow={w().webhooks.noneHow}
	key={(h: Webhook) => h.name}
	onadd={() => edit(null)}
>
	{#snippet row(hook: Webhook)}
		<div>
			<strong>{hook.name}</strong>
			<p class="second">{w().webhooks.formats[hook.format]} · {escapeControls(hook.url)}</p>
			<p class="second">
				{hook.events?.length
					? hook.events.map((kind) => w().webhooks.kinds[kind] ?? kind).join(' · ')
					: w().webhooks.every}
			</p>
			{#if hook.orphaned}<Orphaned kind="webhook" name={hook.name} onadopted={read} />{/if}
		</div>
		{@const [kind, text] = stateOf(hook)}
		<State {kind}>{text}</State>
		<Button kind="bare" onclick={() => test(hook)}>{w().webhooks.test}</Button>
		<Button label={`${w().change} ${hook.name}`} onclick={() => edit(hook)}>{w().change}</Button>
	{/snippet}
</SettingsList>

{#if edited !== undefined}
	{@const hook = edited}
	<Dialog open title={hook?.name ?? w().webhooks.add} wide onclose={() => (edited = undefined)}>
		<!-- The address of a chat's robot is a secret, too. -->
		<Draft
			name="webhook {hook?.name ?? ''}"
			bind:values={() => ({ name, format, events }), (draft) => ({ name, format, events } = draft)}
		/>
		{#if !hook}<Field
				label={w().name}
				bind:value={name}
				error={name.trim() && !idOf(name)
					? w().noId
					: isTaken(wrong)
						? itemWords().taken(idOf(name))
						: undefined}
				oninput={() => (wrong = undefined)}
			/>{/if}
		<Segments label={w().webhooks.format} bind:value={format} options={Object.entries(w().webhooks.formats)} />
		<Field
			label={w().webhooks.url}
			bind:value={url}
			type="url"
			placeholder={format === 'mail' ? 'mailto:anna@example.com' : 'https://'}
			error={fieldError(wrong, 'url')}
		/>
		<fieldset>
			<legend>{w().webhooks.events} <span class="second">{w().webhooks.eventsHelp}</span></legend>
			{#each new Set([...Object.keys(w().webhooks.kinds), ...events]) as kind (kind)}<label>
					<input type="checkbox" value={kind} bind:group={events} />{w().webhooks.kinds[kind] ?? kind}
				</label>{/each}
		</fieldset>
		<Field
			label={w().webhooks.secret}
			bind:value={secret}
			type="password"
			autocomplete="new-password"
			optional
			help={hook?.has_secret ? w().webhooks.secretHelp : undefined}
		/>
		{#if tries.length}
			<strong>{w().webhooks.last}</strong>
			<ul>
				{#each tries as one (one.number)}<li class="second">
						<State kind={one.error ? 'broken' : 'live'}>{one.status || '—'}</State>
						{moment(one.at)} · {w().webhooks.ms(one.took_ms)}
						{escapeControls(one.error)}
					</li>{/each}
			</ul>
		{/if}
		{#if wrong && !isTaken(wrong, hook)}<Note kind="bad">{errorMessage(wrong)}</Note>{/if}
		{#snippet actions()}
			{#if hook}
				<Button
					kind="bare"
					onclick={() => {
						gone = hook;
						edited = undefined;
					}}
				>
					{itemWords().remove}
				</Button>
				<Button kind="bare" onclick={() => put(hook, !hook.paused)}>
					{hook.paused ? w().webhooks.resume : w().webhooks.pause}
				</Button>
			{/if}
			<Button onclick={() => (edited = undefined)}>{common().cancel}</Button>
			<Button
				kind="main"
				{busy}
				disabled={!idOf(name) || !url.trim()}
				onclick={() => put(hook, hook?.paused ?? false)}
			>
				{common().save}
			</Button>
		{/snippet}
	</Dialog>
{/if}
{#if gone}
	{@const hook = gone}
	<DeleteDialog
		title={itemWords().removeAsk(hook.name)}
		how={w().webhooks.removeHow}
		onyes={() => remove(hook)}
		onclose={() => (gone = undefined)}
	/>
{/if}

<style>
	fieldset {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(14rem, 100%), 1fr));
		gap: 0 1rem;
	}
	legend {
		margin-bottom: 0.25rem;
		padding: 0;
		font-weight: 600;
	}
	label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: var(--control);
	}
</style>
