<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { ifMatch, isTaken } from '../../api/version';
	import { toasts } from '../../app/toast.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import { templates, utmPrefix } from '../../catalog/templates.svelte';
	import Tiles, { popularApps, popularPlatforms } from '../../catalog/Tiles.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Draft from '../../parts/Draft.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Tags from '../../parts/Tags.svelte';
	import { common } from '../../text/common';
	import { escapeControls, listed } from '../../text/format';
	import Preview from '../../subjects/link/Preview.svelte';
	import { linkWords } from '../../subjects/link/words';
	import { fieldName } from '../../subjects/link/fields';
	import { moreWords } from '../../subjects/link/moreWords';
	import { quotaOf, wrongQuota } from '../../subjects/link/quota';
	import { filled, utmParts } from '../../subjects/link/utm';
	import DeleteDialog from '../../parts/DeleteDialog.svelte';
	import SettingsList from '../../parts/SettingsList.svelte';
	import { itemWords } from '../../text/itemWords';
	import { settingsWords as w } from './words';

	/** What new links begin with. What a template has besides the fields of the form, it keeps. */
	type Template = Schemas['TemplateBody'];

	const formOf = (fields: Partial<Schemas['NewLink']> = {}) => ({
		tags: [...(fields.tags ?? [])],
		guard: [...(fields.guard ?? [])],
		allow: [...(fields.allow ?? [])],
		quota: String(fields.quota?.visits ?? ''),
		fallback_url: fields.fallback_url ?? '',
		note: fields.note ?? '',
		utm: { source: '', medium: '', campaign: '', term: '', content: '', ...fields.utm },
		preview: { title: '', text: '', image: '', ...fields.preview },
	});

	let all: Template[] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let edited: Template | null | undefined = $state.raw();
	let gone: Template | undefined = $state.raw();
	let title = $state('');
	let form = $state(formOf());
	let busy = $state(false);
	let wrong: unknown = $state.raw();

	catalog.load();
	void read();

	async function read() {
		const answer = await settle(api.GET('/v1/templates'));
		all = answer.data?.templates ?? all;
		error = answer.error;
	}

	const nameOf = (template: Template) => escapeControls(template.title || template.name);

	function edit(template: Template | null) {
		[title, form, edited, wrong] = [
			template?.title || (template?.name ?? ''),
			formOf(template?.fields),
			template,
			undefined,
		];
	}

	async function save(template: Template | null) {
		busy = true;
		const typed = $state.snapshot(form);
		const given = {
			...template?.fields,
			...typed,
			quota: quotaOf(typed.quota),
			utm: filled(typed.utm),
			preview: filled(typed.preview),
		};
		const fields = Object.fromEntries(
			Object.entries(given).filter(
				([, value]) => value !== undefined && value !== '' && !(Array.isArray(value) && !value.length),
			),
		) as Record<string, never>;
		wrong = template
			? (
					await settle(
						api.PUT('/v1/templates/{name}', {
							params: {
								path: { name: template.name },
								header: { 'Idempotency-Key': onceKey(), ...ifMatch(template) },
							},
							body: { title: title.trim(), fields },
						}),
					)
				).error
			: await templates.add(title.trim(), fields);
		busy = false;
		if (!wrong) {
			edited = undefined;
			toasts.show(w().saved(title.trim()));
			await read();
		}
	}

	async function remove(template: Template) {
		const answer = await settle(
			api.DELETE('/v1/templates/{name}', {
				params: { path: { name: template.name }, header: { 'Idempotency-Key': onceKey() } },
			}),
		);
		await read();
		error = answer.error ?? error;
	}
</script>

<SettingsList
	title={w().parts.templates ?? ''}
	add={w().templates.add}
	rows={all}
	{error}
	none={w().templates.none}
	noneHow={w().templates.noneHow}
	key={(t: Template) => t.name}
	onadd={() => edit(null)}
>
	{#snippet row(template: Template)}
		<div>
			<strong>{nameOf(template)}</strong>
			<p class="second">{listed(Object.keys(template.fields).map(fieldName))}</p>
		</div>
		{#if !template.name.startsWith(utmPrefix) && !template.fields.live}<Button
				kind="bare"
				href="/new?template={template.name}"
				icon="plus"
			>
				{common().toNew}
			</Button>{/if}
		<Button label={`${w().change} ${nameOf(template)}`} onclick={() => edit(template)}>{w().change}</Button>
	{/snippet}
</SettingsList>

{#if edited !== undefined}
	{@const template = edited}
	<Dialog open wide title={template ? nameOf(template) : w().templates.add} onclose={() => (edited = undefined)}>
		<Draft
			name="link template {template?.name ?? ''}"
			bind:values={() => ({ title, form }), (draft) => ({ title, form } = draft)}
		/>
		<Field
			label={linkWords().templateName}
			bind:value={title}
			maxlength={200}
			error={isTaken(wrong, template) ? linkWords().templateTaken : undefined}
			oninput={() => (wrong = undefined)}
		/>
		{#if !template?.name.startsWith(utmPrefix)}
			<p class="second">{w().templates.how}</p>
			<Tags label={fieldName('tags')} bind:value={form.tags} />
			<div>
				<h3>{fieldName('guard')}</h3>
				<Tiles label={fieldName('guard')} bind:chosen={form.guard} all={catalog.apps} first={popularApps()} />
			</div>
			<div>
				<h3>{fieldName('allow')}</h3>
				<Tiles
					label={fieldName('allow')}
					bind:chosen={form.allow}
					all={catalog.ofPeople}
					first={popularPlatforms()}
					low
				/>
			</div>
			<div class="two">
				<Field
					label={fieldName('quota')}
					inputmode="numeric"
					bind:value={form.quota}
					placeholder={linkWords().noLimit}
					error={wrongQuota(form.quota)}
				/>
				<Field
					label={fieldName('fallback_url')}
					type="url"
					bind:value={form.fallback_url}
					placeholder="https://"
				/>
			</div>
		{/if}
		<fieldset class="two">
			<legend>{moreWords().names.utm}</legend>{#each utmParts as part (part)}<Field
					label={moreWords().utm[part]}
					bind:value={form.utm[part]}
				/>{/each}
		</fieldset>
		{#if !template?.name.startsWith(utmPrefix)}
			<Preview bind:value={form.preview} />
			<Field label={fieldName('note')} lines bind:value={form.note} />
		{/if}
		{#if wrong && !isTaken(wrong, template)}<Note kind="bad">{errorMessage(wrong)}</Note>{/if}
		{#snippet actions()}
			{#if template}<Button
					kind="bare"
					onclick={() => {
						gone = template;
						edited = undefined;
					}}
				>
					{itemWords().remove}
				</Button>{/if}
			<Button onclick={() => (edited = undefined)}>{common().cancel}</Button>
			<Button
				kind="main"
				{busy}
				disabled={!title.trim() || !!wrongQuota(form.quota)}
				onclick={() => save(template)}
			>
				{common().save}
			</Button>
		{/snippet}
	</Dialog>
{/if}
{#if gone}
	{@const template = gone}
	<DeleteDialog
		title={itemWords().removeAsk(nameOf(template))}
		how={w().templates.removeHow}
		onyes={() => remove(template)}
		onclose={() => (gone = undefined)}
	/>
{/if}

<style>
	h3,
	legend {
		margin-bottom: 0.375rem;
		padding: 0;
		font: inherit;
		font-weight: 600;
	}
	.two {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(12rem, 100%), 1fr));
		gap: 0.75rem;
	}
</style>
