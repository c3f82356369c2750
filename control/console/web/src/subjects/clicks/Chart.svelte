<script lang="ts">
	import Icon from '../../parts/Icon.svelte';
	import { number } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import { short, steps } from './scale';
	import type { Point, Series } from './stats';
	import { numbersWords as w } from './words';

	interface Mark {
		at: string;
		text: string;
	}
	/** People's clicks as a line, the previous period as a dashed line, and bots as bars below. The
	 * legend shows the values at the pointer, instead of a tooltip. */
	let {
		series,
		compare,
		marks = [],
		bots = true,
	}: { series: Series; compare: boolean; marks?: Mark[]; bots?: boolean } = $props();

	const tall = 196,
		strip = 26,
		gap = 12,
		right = 52;
	let width = $state(800);
	let chosen: number | undefined = $state();
	let asTable = $state(false);

	const points = $derived(series.points ?? []);
	const before = $derived(series.before ?? []);
	/** The length of a step, in minutes. */
	const long = $derived({ minute: 1, hour: 60 }[series.step] ?? 24 * 60);
	const hours = $derived(long <= 60);
	const last = $derived(points.length - 1);
	/** The number of complete steps. The current one is drawn as a separate ring. */
	const over = $derived(Date.parse(points[last]?.at ?? '') + long * 60_000 > Date.now() ? last : points.length);
	const axis = $derived(
		steps(Math.max(...points.map((p) => p.people), ...(compare ? before.map((p) => p.people) : [0]), 0)),
	);
	const top = $derived(axis.at(-1) ?? 1);
	const mostBots = $derived(Math.max(1, ...points.map((p) => p.bots)));
	const inner = $derived(Math.max(100, width - right - 10));
	const x = $derived((i: number) => 5 + (points.length > 1 ? (i * inner) / (points.length - 1) : inner / 2));
	/** The width of a bar. */
	const wide = $derived(Math.min(8, (0.7 * inner) / points.length));
	const y = (n: number) => 8 + (tall - 8) * (1 - n / top);
	const line = (of: Point[]) =>
		of.map((p, i) => `${i ? 'L' : 'M'}${x(i).toFixed(1)} ${y(p.people).toFixed(1)}`).join('');
	/** The marks' texts by step, at most one per step. */
	const marked = $derived(
		new Map(
			marks.flatMap((mark): [number, string][] => {
				const i = points.filter((p) => Date.parse(p.at) <= Date.parse(mark.at)).length - 1;
				return i > 0 ? [[i, mark.text]] : [];
			}),
		),
	);

	const zone = $derived(series.time_zone || 'UTC');
	function name(at: string, long = false): string {
		const options: Intl.DateTimeFormatOptions = hours
			? { hour: '2-digit', minute: '2-digit' }
			: long
				? { day: 'numeric', month: 'long', weekday: 'long' }
				: { day: 'numeric', month: 'short' };
		return new Date(at).toLocaleString(language.code === 'zh' ? 'zh-CN' : 'en-GB', { ...options, timeZone: zone });
	}

	/** The approximate width of an axis label, in pixels; Chinese characters are wider. */
	const across = (text: string) => [...text].reduce((n, c) => n + (c > '\u2e80' ? 13 : 7.5), 0);
	const lastName = $derived(hours || over > last ? name(points[last]?.at ?? '') : w().today);
	/** The steps with a label below the chart: about five, without overlaps. */
	const named = $derived.by(() => {
		const room = across(name(points[0]?.at ?? '')) + 10;
		const every = Math.max(1, Math.ceil(points.length / 5), Math.ceil((1.5 * room) / (x(1) - x(0))));
		return points.flatMap((_, i) =>
			i % every === 0 && x(i) + (i ? room / 2 : room) < x(last) - across(lastName) ? [i] : [],
		);
	});

	function point(event: PointerEvent & { currentTarget: Element }) {
		const from = event.currentTarget.getBoundingClientRect().left;
		chosen = Math.max(
			0,
			Math.min(points.length - 1, Math.round(((event.clientX - from - 5) / inner) * (points.length - 1))),
		);
	}

	function keys(event: KeyboardEvent) {
		const to = {
			ArrowLeft: (chosen ?? points.length) - 1,
			ArrowRight: (chosen ?? -1) + 1,
			Home: 0,
			End: points.length - 1,
			Escape: -1,
		}[event.key];
		if (to !== undefined) {
			event.preventDefault();
			chosen = to < 0 && event.key === 'Escape' ? undefined : Math.max(0, Math.min(points.length - 1, to));
		}
	}

	const read = $derived(chosen === undefined ? undefined : points[chosen]);
	const readBefore = $derived(chosen === undefined ? undefined : before[chosen]);
</script>

<figure>
	<figcaption aria-live="polite">
		{#if read}<strong class="whole">
				{name(read.at, true)}{chosen === over ? ` (${w().unfinished})` : ''}
			</strong>{/if}
		<span>
			<i class="line"></i>{w().now}
			{#if read}<b>{number(read.people)}</b>{/if}
		</span>
		{#if compare}<span>
				<i class="dashed"></i>{w().then}
				{#if readBefore}<b>{number(readBefore.people)}</b>{/if}
			</span>{/if}
		{#if bots}<span>
				<i class="bar"></i>{w().botsShort}
				{#if read}<b>{number(read.bots)}</b>{/if}
			</span>{/if}
		<button type="button" onclick={() => (asTable = !asTable)}>
			<Icon name={asTable ? 'chart' : 'list'} size={16} /><span>{asTable ? w().chart : w().table}</span>
		</button>
	</figcaption>
	{#if asTable}
		<div class="scroll">
			<table>
				<thead><tr><th>{w().when}</th><th>{w().now}</th><th>{w().then}</th><th>{w().botsShort}</th></tr></thead>
				<tbody>
					{#each points as p, i (p.at)}<tr>
							<th>{name(p.at)}</th><td>{number(p.people)}</td><td>
								{number(before[i]?.people ?? 0)}
							</td><td>{number(p.bots)}</td>
						</tr>{/each}
				</tbody>
			</table>
		</div>
	{:else}
		<div class="chart" bind:clientWidth={width}>
			<!-- svelte-ignore a11y_no_noninteractive_tabindex, a11y_no_noninteractive_element_interactions -->
			<svg
				{width}
				height={tall + gap + strip + 20}
				role="img"
				aria-label={w().chartName(points.length)}
				tabindex="0"
				onpointermove={point}
				onpointerdown={point}
				onpointerleave={() => (chosen = undefined)}
				onkeydown={keys}
			>
				{#each axis as value (value)}
					<path class="hair" d="M0 {y(value)}H{width - right + 14}" /><text
						class="value"
						x={width}
						y={y(value) + 4}
					>
						{short(value)}
					</text>
				{/each}
				{#each marked as [i, text] (i)}<path class="mark" d="M{x(i)} 8V{tall}" /><text
						x={x(i) + (i > points.length / 2 ? -5 : 5)}
						y="20"
						text-anchor={i > points.length / 2 ? 'end' : 'start'}
					>
						{text}
					</text>{/each}
				{#if over > 0}<path
						class="area"
						d="{line(points.slice(0, over))}L{x(over - 1)} {tall}L{x(0)} {tall}Z"
					/>{/if}
				{#if compare}<path class="before" d={line(before.slice(0, over))} />{/if}
				<path class="now" d={line(points.slice(0, over))} />
				{#if points[over]}<circle class="ring" cx={x(over)} cy={y(points[over].people)} r="4" />{/if}
				{#each points as p, i (p.at)}
					{#if p.bots}<rect
							class="bots"
							x={x(i) - wide / 2}
							width={wide}
							y={tall + gap + strip * (1 - p.bots / mostBots)}
							height={(strip * p.bots) / mostBots}
						/>{/if}
				{/each}
				{#each named as i (i)}<text x={x(i)} y={tall + gap + strip + 16} text-anchor={i ? 'middle' : 'start'}>
						{name(points[i]?.at ?? '')}
					</text>{/each}
				<text x={x(last) + 5} y={tall + gap + strip + 16} text-anchor="end">{lastName}</text>
				{#if read && chosen !== undefined}<path
						class="upright"
						d="M{x(chosen)} 8V{tall + gap + strip}"
					/><circle class="dot" cx={x(chosen)} cy={y(read.people)} r="4" />{/if}
			</svg>
		</div>
	{/if}
</figure>

<style>
	figcaption {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 1.5rem;
		min-height: 2.25rem;
		margin-bottom: 0.5rem;
		padding: 0.25rem 0.75rem;
		border-radius: var(--radius);
		background: var(--sunk);
		color: var(--soft);
		font: var(--second);
	}
	figcaption strong,
	b {
		color: var(--ink);
		font-weight: 650;
	}
	figcaption span {
		display: inline-flex;
		align-items: center;
		gap: 0.375rem;
		white-space: nowrap;
	}
	i {
		width: 18px;
		border-top: 2.5px solid var(--accent);
	}
	.dashed {
		border-top: 2px dashed var(--quiet);
	}
	i.bar {
		width: 6px;
		height: 12px;
		border: 0;
		background: var(--quiet);
	}
	button {
		display: inline-flex;
		align-items: center;
		gap: 0.375rem;
		min-height: 1.75rem;
		margin-inline-start: auto;
		padding: 0;
		border: 0;
		background: none;
		color: var(--ink);
	}
	@media (pointer: coarse) {
		button {
			min-height: 2.75rem;
		}
	}
	@media (max-width: 719px) {
		figcaption {
			gap: 0 0.5rem;
			padding: 0 0 0 0.625rem;
			font: var(--hint);
		}
		figcaption > span {
			gap: 0.25rem;
		}
		i:not(.bar) {
			width: 14px;
		}
		button {
			position: relative;
			justify-content: center;
			width: 2.75rem;
			overflow: hidden;
		}
		button span {
			position: absolute;
			opacity: 0;
			pointer-events: none;
		}
	}
	.chart {
		overflow: hidden;
	}
	svg {
		display: block;
		touch-action: pan-y;
	}
	svg:focus-visible {
		outline-offset: -3px;
	}
	path,
	circle {
		fill: none;
		stroke-linecap: round;
		stroke-linejoin: round;
	}
	.hair {
		stroke: var(--line);
	}
	.now {
		stroke: var(--accent);
		stroke-width: 2.5;
	}
	.area {
		fill: var(--area);
	}
	.before {
		stroke: var(--quiet);
		stroke-width: 1.8;
		stroke-dasharray: 5 4;
	}
	.ring {
		fill: var(--paper);
		stroke: var(--accent);
		stroke-width: 2.5;
	}
	.dot {
		fill: var(--accent);
		stroke: var(--paper);
		stroke-width: 1.5;
	}
	.bots {
		fill: var(--quiet);
	}
	.upright {
		stroke: var(--ink);
	}
	.mark {
		stroke: var(--soft);
		stroke-dasharray: 2 3;
	}
	text {
		fill: var(--soft);
		font: var(--hint);
	}
	.value {
		text-anchor: end;
	}
	.scroll {
		max-height: 20rem;
		overflow: auto;
	}
	table {
		width: 100%;
		border-collapse: collapse;
	}
	th,
	td {
		padding: 0.375rem 0.5rem;
		border-bottom: 1px solid var(--line);
		text-align: end;
		font-weight: 400;
		white-space: nowrap;
	}
	th:first-child {
		text-align: start;
	}
	thead th {
		color: var(--soft);
	}
	@media print {
		button,
		.bots,
		span:has(.bar) {
			display: none;
		}
	}
</style>
