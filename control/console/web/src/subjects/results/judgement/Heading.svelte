<script lang="ts">
	import type { Snippet } from 'svelte';

	/** The heading of a section of a judgement. */
	let { children }: { children: Snippet } = $props();
</script>

<h2>{@render children()}</h2>

<style>
	h2 {
		padding-bottom: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
</style>
