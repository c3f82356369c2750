<script lang="ts">
	// What can be done with the selected suggestions. It floats at the foot, so that no row moves.
	import Button from '../../parts/Button.svelte';
	import type { Site } from './site.svelte';
	import { siteWords as w } from './words';

	let { site }: { site: Site } = $props();
</script>

<div class="tray" role="toolbar" aria-label={w().selected(site.selectedCount)} data-foot>
	<strong class="whole">{w().selected(site.selectedCount)}</strong>
	{#if site.selectedCount < site.suggested}
		<Button kind="bare" onclick={() => site.selectAll()}>{w().selectAll(site.suggested)}</Button>
	{/if}
	<div>
		<Button kind="bare" onclick={() => site.selectNone()}>{w().selectNone}</Button>
		<Button kind="main" onclick={() => site.redirectSelected()}>{w().redirectSome(site.selectedCount)}</Button>
	</div>
</div>

<style>
	.tray {
		position: fixed;
		z-index: 3;
		inset: auto max(var(--margin), calc((100vw - 90rem) / 2 + var(--margin))) 1rem;
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 0.5rem;
		min-height: 4rem;
		padding: 0.5rem 1.25rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius-panel);
		background: var(--card);
		box-shadow: var(--floating);
	}
	.tray div {
		display: flex;
		gap: 0.5rem;
		margin-inline-start: auto;
	}
	@media (max-width: 719px) {
		.tray {
			inset: auto 0 0;
			padding: 0.5rem var(--margin) max(0.5rem, env(safe-area-inset-bottom));
			border-width: 1px 0 0;
			border-radius: 0;
		}
	}
</style>
