<script lang="ts">
	import { escapeControls } from '../../text/format';

	/** Chooses a table on this device. */
	let { label, onchoose }: { label: string; onchoose: (file: File | undefined) => void } = $props();

	let name = $state('');

	function choose(file: File | undefined) {
		name = file?.name ?? '';
		onchoose(file);
	}
</script>

<label>
	<input
		type="file"
		class="visually-hidden"
		accept=".csv,.txt,.tsv,.xlsx"
		onchange={(event) => choose(event.currentTarget.files?.[0])}
	/>{label}
</label>
{#if name}<span class="second soft">{escapeControls(name)}</span>{/if}

<style>
	label {
		display: inline-block;
		padding: 0.5rem 1rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
		cursor: pointer;
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
</style>
