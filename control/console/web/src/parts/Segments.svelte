<script lang="ts">
	/** A segmented control: one of a few options. */
	let {
		label,
		value = $bindable(),
		options,
	}: { label: string; value: string; options: [string, string][] } = $props();

	const id = $props.id();
</script>

<div role="radiogroup" aria-label={label}>
	{#each options as [option, text] (option)}
		<label class:chosen={option === value}>
			<input class="visually-hidden" type="radio" name={id} value={option} bind:group={value} />{text}
		</label>
	{/each}
</div>

<style>
	div {
		display: flex;
		padding: 2px;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		background: var(--sunk);
	}
	label {
		flex: 1;
		display: grid;
		place-items: center;
		min-height: calc(var(--control) - 6px);
		padding-inline: 0.75rem;
		border: 1px solid transparent;
		border-radius: var(--radius-tag);
		white-space: nowrap;
		cursor: pointer;
	}
	.chosen {
		border-color: var(--line);
		background: var(--card);
		font-weight: 650;
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	@media (pointer: coarse) {
		label {
			min-height: var(--control);
		}
	}
	@media (max-width: 719px) {
		div {
			flex-wrap: wrap;
		}
		label {
			padding-inline: 0.25rem;
			font: var(--second);
		}
		.chosen {
			font-weight: 650;
		}
	}
</style>
