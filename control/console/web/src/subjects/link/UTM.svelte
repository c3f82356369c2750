<script lang="ts">
	import { errorMessage } from '../../api/problem';
	import { isTaken } from '../../api/version';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Suggestions from '../../catalog/Suggestions.svelte';
	import { templates, utmPrefix, type Template } from '../../catalog/templates.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import { language } from '../../text/language.svelte';
	import { moreWords as w } from './moreWords';
	import { filled, type UTMValues } from './utm';

	/** UTM parameters. Presets are link templates in the API, so that everyone spells a campaign the
	 * same way. */
	let { value = $bindable() }: { value: UTMValues } = $props();

	const examples = $derived({
		source: language.code === 'zh' ? 'wechat' : 'newsletter',
		medium: language.code === 'zh' ? 'qr' : 'email',
		campaign: '',
	});
	let name = $state('');
	let error: string | undefined = $state();

	templates.load();

	function use(set: Template) {
		const utm = (set.fields as { utm?: Partial<UTMValues> }).utm ?? {};
		value = { source: '', medium: '', campaign: '', term: '', content: '', ...utm };
	}

	async function save() {
		const title = name.trim();
		const wrong = await templates.add(title, { utm: filled(value) }, utmPrefix);
		error = isTaken(wrong) ? w().setTaken : wrong ? errorMessage(wrong) : undefined;
		if (!error) {
			toasts.show(w().setSaved(title));
			name = '';
		}
	}
</script>

<fieldset>
	<legend>{w().names.utm}</legend>
	{#if templates.utm.length}
		<div class="sets" role="group" aria-label={w().set}>
			{#each templates.utm as set (set.name)}<Button onclick={() => use(set)}>
					{set.title || set.name.slice(utmPrefix.length)}
				</Button>{/each}
		</div>
	{/if}
	{#each ['source', 'medium', 'campaign'] as const as part (part)}
		<div>
			<Field
				label={w().utm[part]}
				bind:value={() => value[part], (text) => (value = { ...value, [part]: text })}
				placeholder={examples[part]}
				list="known-{part}"
			/>
			<Suggestions id="known-{part}" of="utm_{part}" typed={value[part]} />
		</div>
	{/each}
	<Field label={w().utm.content} bind:value={() => value.content, (content) => (value = { ...value, content })} />
	{#if session.may('put-template')}
		<Field label={w().setName} bind:value={name} optional {error} oninput={() => (error = undefined)} />
		<div class="save">
			<Button disabled={!name.trim() || !Object.values(value).some((v) => v.trim())} onclick={save}>
				{w().saveSet}
			</Button>
		</div>
	{/if}
</fieldset>

<style>
	fieldset {
		grid-column: 1 / -1;
		display: grid;
		grid-template-columns: repeat(2, minmax(0, 1fr));
		gap: 0.75rem 1rem;
		min-width: 0;
	}
	legend {
		margin-bottom: 0.5rem;
		padding: 0;
		font-weight: 600;
	}
	.sets {
		grid-column: 1 / -1;
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
	}
	.save {
		align-self: end;
	}
	@media (max-width: 719px) {
		fieldset {
			grid-template-columns: minmax(0, 1fr);
		}
	}
</style>
