<script lang="ts">
	import type { Snippet } from 'svelte';

	/** A message with a coloured rule: warn for what needs a decision, bad for errors. */
	let { kind = 'warn', title, children }: { kind?: 'warn' | 'bad'; title?: string; children?: Snippet } = $props();
</script>

<div class={kind} role={kind === 'bad' ? 'alert' : 'status'}>
	{#if title}<strong>{title}</strong>{/if}
	{#if children}<p>{@render children()}</p>{/if}
</div>

<style>
	div {
		color: var(--ink);
		padding: 0.125rem 0 0.125rem 0.875rem;
		border-inline-start: 3px solid var(--warn);
	}
	.bad {
		border-color: var(--bad);
	}
	strong {
		font-weight: 650;
	}
	p {
		color: var(--soft);
	}
	strong + p > :global(button:only-child) {
		margin-top: 0.375rem;
	}
</style>
