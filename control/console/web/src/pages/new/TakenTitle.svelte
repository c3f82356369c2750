<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import { escapeControls } from '../../text/format';
	import type { Intake } from './intake.svelte';
	import { newWords as w } from './words';

	/** The title that was taken from the words around a pasted address. */
	let { intake }: { intake: Intake } = $props();
</script>

{#if intake.title}
	<p role="status">
		<span><span class="second">{w().takenTitle}</span><br />{escapeControls(intake.title)}</span>
		<Button kind="bare" icon="close" label={w().dropTitle} onclick={intake.dropTitle} />
	</p>
{/if}

<style>
	p {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 0.5rem;
		padding: 0.375rem 0.25rem 0.375rem 0.75rem;
		border-radius: var(--radius);
		background: var(--tint);
		overflow-wrap: anywhere;
	}
</style>
