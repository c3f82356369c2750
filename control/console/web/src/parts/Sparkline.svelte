<script lang="ts">
	/** Clicks by day, on its own scale. */
	let { values, quiet = false }: { values: number[]; quiet?: boolean } = $props();

	const most = $derived(Math.max(1, ...values));
	const at = $derived(
		values.map((v, i) => [1 + (i * 94) / Math.max(1, values.length - 1), 18 - (v / most) * 14] as const),
	);
	const last = $derived(at.at(-1));
</script>

<svg class:quiet viewBox="0 0 100 20" width="100" height="20" aria-hidden="true">
	<path d={at.map(([x, y], i) => `${i ? 'L' : 'M'}${x.toFixed(1)} ${y.toFixed(1)}`).join('')} />
	{#if last}<circle cx={last[0]} cy={last[1]} r="2" />{/if}
</svg>

<style>
	svg {
		display: block;
		fill: none;
		stroke: var(--accent);
		stroke-width: 1.5;
		stroke-linejoin: round;
	}
	circle {
		fill: var(--accent);
		stroke: none;
	}
	.quiet {
		stroke: var(--quiet);
	}
	.quiet circle {
		fill: var(--quiet);
	}
</style>
