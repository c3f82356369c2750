<script lang="ts">
	import { escapeControls } from '../text/format';
	import { words } from '../text/language.svelte';
	import Icon from './Icon.svelte';

	/** The choices that a form has kept from the last time. A tap drops one. */
	let { choices }: { choices: { text: string; drop: () => void }[] } = $props();

	const w = words({
		en: { title: 'Kept from last time', drop: (text: string) => `Drop ${text}` },
		zh: { title: '沿用上次的', drop: (text: string) => `不再沿用 ${text}` },
	});
</script>

{#if choices.length}
	<div role="group" aria-label={w().title}>
		<span class="second">{w().title}</span>
		{#each choices as { text, drop } (text)}
			<button type="button" aria-label={w().drop(text)} onclick={drop}>
				<span class="clip">{escapeControls(text)}</span><Icon name="close" size={14} />
			</button>
		{/each}
	</div>
{/if}

<style>
	div {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.375rem 0.5rem;
	}
	button {
		display: inline-flex;
		align-items: center;
		gap: 0.375rem;
		max-width: 100%;
		min-height: 1.75rem;
		padding: 0 0.5rem;
		border: 1px solid var(--accent);
		border-radius: var(--radius);
		background: var(--tint);
		font: var(--second);
	}
	@media (pointer: coarse) {
		button {
			min-height: 2.75rem;
		}
	}
</style>
