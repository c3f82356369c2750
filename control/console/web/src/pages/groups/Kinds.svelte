<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Schemas } from '../../api/client';
	import { settle } from '../../api/settle';
	import { ifMatch } from '../../api/version';
	import { common } from '../../text/common';
	import Field from '../../parts/Field.svelte';
	import FormDialog from '../../parts/FormDialog.svelte';
	import { kindName, type Preset } from '../../subjects/group/groups';
	import { groupWords as w } from '../../subjects/group/words';

	/** Renames kinds of groups and adds new ones. Changed kinds are stored as link templates. */
	let { presets, onclose }: { presets: Preset[]; onclose: () => void } = $props();

	let names: string[] = $state(untrack(() => presets.map((p) => kindName(p.name, presets))));
	let added = $state('');
	let hours = $state('');
	let pass = $state(false);

	/** Stores a kind. An existing template keeps its other fields. Fails if the template with this name is
	 * not a kind. */
	async function put(name: string, title: string, lasts: number, asks: boolean, there?: Schemas['TemplateBody']) {
		if (there && !there.fields.live) {
			return { error: { detail: w().kindTaken(name) } };
		}
		const fields = there?.fields ?? {
			live: { kind: name, slots: [], ...(lasts ? { lasts } : {}), ...(asks ? { pass: true } : {}) },
		};
		const header = { 'Idempotency-Key': onceKey(), ...ifMatch(there) };
		return settle(api.PUT('/v1/templates/{name}', { params: { path: { name }, header }, body: { title, fields } }));
	}

	async function save(): Promise<unknown> {
		const { data, error: unread } = await settle(api.GET('/v1/templates'));
		if (!data) {
			return unread;
		}
		const templates = data.templates ?? [];
		for (const [i, preset] of presets.entries()) {
			const title = names[i]?.trim() ?? '';
			if (title && title !== kindName(preset.name, presets)) {
				const { error } = await put(
					preset.name,
					title,
					preset.lasts,
					preset.pass,
					templates.find((t) => t.name === preset.name),
				);
				if (error) {
					return error;
				}
			}
		}
		if (!added.trim()) {
			return undefined;
		}
		const taken = new Set([...presets, ...templates].map((p) => p.name));
		let n = 1;
		while (taken.has(`group-${n}`)) {
			n++;
		}
		const { error } = await put(`group-${n}`, added.trim(), Number(hours) || 0, pass);
		return error;
	}
</script>

<FormDialog title={w().manage} how={w().manageHow} verb={common().save} done={save} {onclose}>
	{#each presets as preset, i (preset.name)}
		<input aria-label={kindName(preset.name, presets)} maxlength="30" bind:value={names[i]} />
	{/each}
	<fieldset>
		<legend>{w().newKind}</legend>
		<Field label={w().newKindName} bind:value={added} maxlength={30} optional />
		<Field
			label={w().hours}
			type="number"
			min="1"
			bind:value={() => hours, (v) => (hours = String(v ?? ''))}
			optional
		/>
		<label><input type="checkbox" bind:checked={pass} />{w().asksPass}</label>
	</fieldset>
</FormDialog>

<style>
	input:not([type='checkbox']) {
		height: var(--field);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	fieldset {
		display: grid;
		gap: 0.875rem;
		min-width: 0;
		margin: 0;
		padding: 1rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
	}
	legend {
		padding-inline: 0.375rem;
		font-weight: 650;
	}
	label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: var(--control);
	}
</style>
