<script lang="ts">
	import { escapeControls } from '../text/format';
	import Icon from './Icon.svelte';
	import type { IconName } from './icons';

	/** Chooses a file. The browser's own field would speak the browser's language, and look like none of ours. */
	interface Props {
		label: string;
		accept: string;
		icon?: IconName;
		/** The name of the file that is in use. */
		chosen?: string | undefined;
		disabled?: boolean;
		onfile: (file: File) => unknown;
	}
	let { label, accept, icon = 'picture', chosen, disabled = false, onfile }: Props = $props();

	function choose(input: HTMLInputElement): void {
		const file = input.files?.[0];
		input.value = ''; // Otherwise, choosing the same file again would do nothing.
		if (file) {
			onfile(file);
		}
	}
</script>

<span>
	<label>
		<input
			class="visually-hidden"
			type="file"
			{accept}
			{disabled}
			onchange={(event) => choose(event.currentTarget)}
		/>
		<Icon name={icon} />{label}
	</label>
	{#if chosen}<span class="second clip">{escapeControls(chosen)}</span>{/if}
</span>

<style>
	span:not(.clip) {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-width: 0;
	}
	label {
		position: relative;
		display: inline-flex;
		align-items: center;
		gap: 0.5rem;
		min-height: var(--control);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
		font-weight: 600;
		cursor: pointer;
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	label:has(:disabled) {
		background: var(--sunk);
		color: var(--soft);
	}
</style>
