<script lang="ts">
	import { escapeControls } from '../text/format';

	/** A select with a label. The current value stays, even if it is not among the options. */
	let {
		label,
		options,
		value = $bindable(),
	}: { label: string; options: [string, string][]; value: string } = $props();

	const all = $derived(
		options.some(([option]) => option === value) ? options : [...options, [value, value] as [string, string]],
	);
</script>

<label>
	{label}
	<select bind:value>
		{#each all as [option, text] (option)}<option value={option}>{escapeControls(text)}</option>{/each}
	</select>
</label>

<style>
	label {
		font-weight: 600;
	}
	select {
		display: block;
		width: 100%;
		height: var(--field);
		margin-top: 0.375rem;
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
		font-weight: 400;
	}
</style>
