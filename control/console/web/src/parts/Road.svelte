<script lang="ts">
	/** The logo's zigzag road. mark: beside the product's name; folded: for a live link or an empty
	 * state; half: before there is a result; whole: after success; steps: a fold for each of some things, solid as far
	 * as they are done. Not for tables. */
	let {
		kind = 'mark',
		done = 0,
		of = 1,
	}: { kind?: 'mark' | 'folded' | 'half' | 'whole' | 'steps'; done?: number; of?: number } = $props();

	const folds = $derived(Math.max(1, Math.min(of, 8)));
	const width = $derived(300 / folds);
	/** Some folds of equal width, from one on. */
	const road = (from: number, n: number) => `M${12 + from * width} 32${`l${width / 2}-22 ${width / 2} 22`.repeat(n)}`;
	const solid = $derived(of ? Math.floor((folds * done) / of) : folds);
</script>

{#if kind === 'mark'}
	<svg class="mark" viewBox="0 0 46 16" aria-hidden="true">
		<circle class="dot" cx="3.500" cy="12.500" r="3.200" /><path d="m9 12 4-7 4 7 4-7 4 7 3.500-6 2.500 6" /><circle
			cx="39.500"
			cy="11"
			r="4.200"
		/>
	</svg>
{:else if kind === 'folded'}
	<svg class="folded" viewBox="0 0 126 24" aria-hidden="true">
		<circle class="dot" cx="3.500" cy="19" r="3.300" /><path
			d="m11 19 16-16 16 16L59 3l16 16L91 3l16 16"
			pathLength="1"
		/><circle cx="119" cy="18" r="5.200" />
	</svg>
{:else if kind === 'steps'}
	<svg class={['large', 'steps', { half: solid < folds }]} viewBox="0 0 328 44" aria-hidden="true">
		<circle class="dot" cx="6" cy="32" r="5" /><path d={road(0, solid)} /><path
			class="far"
			d={road(solid, folds - solid)}
		/><circle class="end" cx="320" cy="32" r="6.500" />
	</svg>
{:else}
	<svg class={['large', kind]} viewBox="0 0 256 52" aria-hidden="true">
		<circle class="dot" cx="11" cy="42" r="6.500" /><path d="m26 42 31-31 31 31" /><path
			class="far"
			d="m88 42 31-31 31 31 31-31 31 31"
		/><circle class="end" cx="238" cy="41" r="10" />
	</svg>
{/if}

<style>
	svg {
		flex: none;
		display: block;
		fill: none;
		stroke: var(--accent);
		stroke-width: 2;
		stroke-linecap: round;
		stroke-linejoin: round;
	}
	.dot {
		fill: var(--accent);
		stroke: none;
	}
	.mark {
		width: 46px;
	}
	.folded {
		width: 126px;
		stroke-width: 1.8;
	}
	.folded path {
		stroke-dasharray: 1;
		animation: fold var(--slow);
	}
	@keyframes fold {
		from {
			stroke-dashoffset: 1;
		}
	}
	.large {
		width: 256px;
		max-width: 100%;
		stroke-width: 3;
	}
	.steps {
		width: 328px;
		stroke-width: 2.5;
	}
	.half .far {
		stroke: var(--quiet);
		stroke-dasharray: 0.1 7;
	}
	.half .end {
		stroke: var(--quiet);
	}
</style>
