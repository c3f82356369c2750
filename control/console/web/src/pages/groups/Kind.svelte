<script lang="ts">
	import Choice from '../../parts/Choice.svelte';
	import { kindName, type Preset } from '../../subjects/group/groups';
	import { groupWords as w } from '../../subjects/group/words';

	/** The kind of a group, and its effects. An existing group keeps its settings until its kind changes. */
	let { presets, was, value = $bindable() }: { presets: Preset[]; was?: string; value: string } = $props();

	const changed = $derived(value !== was);
	const preset = $derived(changed ? presets.find((p) => p.name === value) : undefined);
</script>

<div>
	<Choice
		label={w().kind}
		options={[['', w().kindNone], ...presets.map((p): [string, string] => [p.name, kindName(p.name, presets)])]}
		bind:value
	/>
	{#if preset?.lasts}<p class="second">{w().lasts(preset.lasts)}</p>{/if}
	{#if preset?.pass}<p class="second">{w().pass}</p>{/if}
	{#if changed && was !== undefined && !preset?.lasts && !preset?.pass}<p class="second">{w().kindPlain}</p>{/if}
</div>

<style>
	p {
		margin-top: 0.375rem;
	}
</style>
