<script lang="ts">
	import { session } from '../../app/session.svelte';
	import { templates } from '../../catalog/templates.svelte';
	import Field from '../../parts/Field.svelte';
	import Tags from '../../parts/Tags.svelte';
	import { toField } from '../../text/local';
	import Choice from '../../parts/Choice.svelte';
	import Preview from '../../subjects/link/Preview.svelte';
	import type { Form } from './form.svelte';
	import { moreWords as w } from '../../subjects/link/moreWords';
	import { wrongQuota } from '../../subjects/link/quota';
	import UTM from '../../subjects/link/UTM.svelte';

	/** The fields that were opened under "more". */
	let {
		form,
		places,
		wrong,
	}: { form: Form; places: [string, string][]; wrong: (field: string) => string | undefined } = $props();

	const m = $derived(form.more);
	let now = $state(toField(new Date()));
	$effect(() => {
		const timer = setInterval(() => (now = toField(new Date())), 60_000);
		return () => clearInterval(timer);
	});
</script>

<div class="fields">
	{#if form.has('template')}<Choice
			label={w().names.template}
			options={[['', w().noSpace], ...templates.options]}
			bind:value={m.template}
		/>{/if}
	{#if form.has('tags')}<Tags
			label={w().names.tags}
			bind:value={m.tags}
			placeholder={m.tags.length ? '' : w().tagsHint}
		/>{/if}
	{#if form.has('title')}<Field
			label={w().names.title}
			bind:value={m.title}
			placeholder={w().titleHint}
			maxlength={200}
		/>{/if}
	{#if form.has('space')}<Choice
			label={w().names.space}
			options={places}
			bind:value={() => m.space || (session.onlySpaces[0] ?? ''), (space) => (m.space = space)}
		/>{/if}
	{#if form.has('not_before')}<Field
			label={w().names.not_before}
			bind:value={m.not_before}
			error={wrong('not_before')}
			type="datetime-local"
			min={now}
		/>{/if}
	{#if form.has('not_after')}<Field
			label={w().names.not_after}
			bind:value={m.not_after}
			error={wrong('not_after')}
			type="datetime-local"
			min={now}
		/>{/if}
	{#if form.has('quota')}<Field
			label={w().names.quota}
			bind:value={m.quota}
			inputmode="numeric"
			error={wrongQuota(m.quota) ?? wrong('quota')}
		/>{/if}
	{#if form.has('fallback_url')}<Field
			label={w().names.fallback_url}
			bind:value={m.fallback_url}
			error={wrong('fallback_url')}
			inputmode="url"
			placeholder="https://"
			help={w().fallback}
		/>{/if}
	{#if form.has('password')}<Field
			label={w().names.password}
			bind:value={form.password}
			error={wrong('password')}
			help={w().passwordHint}
			autocomplete="off"
		/>{/if}
	{#if form.has('utm')}<UTM bind:value={m.utm} />{/if}
	{#if form.has('preview')}<Preview
			bind:value={m.preview}
			error={wrong('preview.title') ?? wrong('preview.text') ?? wrong('preview.image')}
		/>{/if}
	{#if form.has('note')}<div class="wide"><Field label={w().names.note} lines bind:value={m.note} /></div>{/if}
</div>

<style>
	.fields {
		display: grid;
		grid-template-columns: repeat(2, minmax(0, 1fr));
		gap: 1rem;
		margin-top: 1rem;
	}
	.wide {
		grid-column: 1 / -1;
	}
	@media (max-width: 719px) {
		.fields {
			grid-template-columns: minmax(0, 1fr);
		}
	}
</style>
