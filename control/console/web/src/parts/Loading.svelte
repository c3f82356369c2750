<script lang="ts">
	import { common } from '../text/common';

	/** Placeholder for rows that are loading: hairlines at row height. */
	let { rows = 8 }: { rows?: number } = $props();
</script>

<div aria-label={common().loading} role="status">
	{#each { length: rows } as _, i (i)}<hr />{/each}
</div>

<style>
	hr {
		height: 2.75rem;
		margin: 0;
		border: 0;
		border-bottom: 1px solid var(--line);
	}
</style>
