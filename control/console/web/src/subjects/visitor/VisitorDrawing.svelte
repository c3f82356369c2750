<script lang="ts">
	/** A small drawing of what one visitor sees. closed: only words, such as a countdown, instead of the page. */
	let { kind, closed = false }: { kind: 'guide' | 'phone' | 'desktop' | 'crawler'; closed?: boolean } = $props();
</script>

<svg viewBox="0 0 112 138" aria-hidden="true">
	{#if kind === 'desktop'}
		<g class="frame"><rect x="5" y="32" width="102" height="76" rx="6" /><path d="M5 45h102" /></g>
		<path class="dots" d="M12 38.500h.01M17 38.500h.01M22 38.500h.01" />
		{#if closed}<path class="dark" d="M12 63h44" /><path class="pale" d="M12 74h84M12 82h64" />{:else}
			<rect class="picture" x="12" y="51" width="40" height="37" rx="3" />
			<path class="leaf" d="M24 78c-1-11 5-16 17-16 1 12-5 18-17 16Zm0 0 9-9" />
			<path class="dark" d="M60 57h34" /><path class="pale" d="M60 65h40M60 73h34" /><rect
				class="button"
				x="58"
				y="80"
				width="26"
				height="9"
				rx="3"
			/>{/if}
	{:else}
		<path class="frame" d="M6 138V20a10 10 0 0 1 10-10h80a10 10 0 0 1 10 10v118" />
		{#if kind === 'phone' && closed}
			<path class="dark" d="M16 50h51" /><path class="pale" d="M16 62h78M16 72h60" />
		{:else if kind === 'phone'}
			<rect class="picture" x="14" y="22" width="84" height="46" rx="4" />
			<path class="leaf" d="M43 57c-1-15 7-21 23-21 1 16-7 24-23 21Zm0 0 12-12" />
			<path class="dark" d="M16 80h51" /><path class="pale" d="M16 91h78M16 101h70" /><rect
				class="button"
				x="14"
				y="114"
				width="84"
				height="16"
				rx="4"
			/>
		{:else if kind === 'guide'}
			<path class="arrow" d="M67 36c5-12 13-14 24-14m-8-6 9 6-7 8" />
			<path class="title" d="M17 50h55" /><path class="pale" d="M16 62h76" />
			<rect class="sheet" x="16" y="72" width="80" height="30" rx="4" /><circle
				class="ring"
				cx="83"
				cy="81"
				r="9"
			/><path class="points" d="M78.500 81h.01M83 81h.01M87.500 81h.01" />
			<path class="pale" d="M16 114h60M16 126h44" />
		{:else}
			<path class="dark" d="M16 38h20M16 52h78" /><path class="pale" d="M16 62h76M16 72h50" />
			<path class="arrow" d="m18 104 10-12 10 12 10-12 10 12" /><circle class="arrow" cx="68" cy="100" r="4" />
		{/if}
	{/if}
</svg>

<style>
	svg {
		display: block;
		width: 100%;
		fill: none;
		stroke-linecap: round;
		stroke-linejoin: round;
	}
	.frame {
		fill: var(--card);
		stroke: var(--line);
		stroke-width: 1.5;
	}
	.picture,
	.sheet {
		fill: var(--tint);
	}
	.sheet {
		fill: var(--paper);
		stroke: var(--line);
	}
	.leaf,
	.arrow,
	.ring {
		stroke: var(--accent);
		stroke-width: 2;
	}
	.ring {
		fill: var(--tint);
	}
	.button {
		fill: var(--accent);
		opacity: 0.85;
	}
	.dark,
	.pale,
	.title {
		stroke-width: 3.5;
		stroke: var(--line);
	}
	.dark {
		stroke: var(--soft);
	}
	.title {
		stroke: var(--ink);
		stroke-width: 5;
	}
	.dots,
	.points {
		stroke: var(--soft);
		stroke-width: 2;
	}
	.points {
		stroke: var(--ink);
		stroke-width: 3;
	}
</style>
