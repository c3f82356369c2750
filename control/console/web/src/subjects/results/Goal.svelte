<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { number } from '../../text/format';

	/** The road to the goal: accent is what the filter shows, grey the others, dotted what is missing. */
	let { goal, part }: { goal: Schemas['Goal']; part?: number | undefined } = $props();

	let width = $state(600);
	const phone = $derived(width < 500);
	const folds = $derived(phone ? 8 : 20);
	const long = $derived(Math.max(0, width - 40));
	const at = $derived(Math.min(1, goal.reached / goal.target));
	/** The number of all would stand on that of the goal. */
	const close = $derived(at > 0.8);
	/** Labels that are closer than this would touch. */
	const near = 0.08;
	const mine = $derived(part === undefined ? at : Math.min(at, part / goal.target));
	const road = $derived(
		Array.from({ length: 2 * folds + 1 }, (_, i) => {
			const high = ((phone ? 26 : 40) * (1 - i / (2 * folds)) + 8) / 2;
			return `${i ? 'L' : 'M'}${(14 + (i * long) / (2 * folds)).toFixed(1)} ${(24 + (i % 2 ? -high : high)).toFixed(1)}`;
		}).join(''),
	);
	const id = $props.id();
</script>

<div bind:clientWidth={width}>
	<svg {width} height="50" aria-hidden="true">
		<clipPath id="{id}-a"><rect width={14 + mine * long} height="50" /></clipPath>
		<clipPath id="{id}-b"><rect x={14 + mine * long} width={(at - mine) * long} height="50" /></clipPath>
		<clipPath id="{id}-c"><rect x={14 + at * long} {width} height="50" /></clipPath>
		<circle class="dot" cx="5" cy="44" r="5" />
		<path d={road} clip-path="url(#{id}-a)" /><path class="others" d={road} clip-path="url(#{id}-b)" /><path
			class="far"
			d={road}
			clip-path="url(#{id}-c)"
		/>
		<circle class={{ far: at < 1 }} cx={width - 9} cy="27" r="6.5" stroke-dasharray="none" />
	</svg>
	<p>
		{#if part !== undefined || at <= near}<b>
				{number(part ?? goal.reached)}
			</b>{/if}{#if !close && at - (part === undefined ? 0 : mine) > near}<span
				style:left="{(100 * at).toFixed(1)}%"
			>
				{number(goal.reached)}
			</span>{/if}<strong>{close ? `${number(goal.reached)} / ` : ''}{number(goal.target)}</strong>
	</p>
</div>

<style>
	svg {
		display: block;
		fill: none;
		stroke: var(--accent);
		stroke-width: 2.5;
		stroke-linecap: round;
		stroke-linejoin: round;
	}
	.dot {
		fill: var(--accent);
		stroke: none;
	}
	.others,
	.far {
		stroke: var(--quiet);
	}
	path.far {
		stroke-dasharray: 0.1 5;
	}
	p {
		position: relative;
		display: flex;
		justify-content: space-between;
		font-weight: 650;
	}
	strong {
		margin-left: auto;
	}
	b {
		color: var(--accent);
	}
	span {
		position: absolute;
		translate: -100%;
		white-space: nowrap;
	}
</style>
