<script lang="ts" module>
	import { words } from '../text/language.svelte';

	/** The apps that most users choose to guard. */
	export const popularApps = words({
		en: [
			'instagram',
			'facebook',
			'tiktok',
			'whatsapp',
			'messenger',
			'wechat',
			'telegram',
			'linkedin',
			'x',
			'snapchat',
			'line',
		],
		zh: [
			'wechat',
			'qq',
			'wecom',
			'dingtalk',
			'alipay',
			'taobao',
			'douyin',
			'kuaishou',
			'xiaohongshu',
			'weibo',
			'feishu',
		],
	});

	/** The platforms that most links are limited to. */
	export const popularPlatforms = words({
		en: ['ios', 'android', 'desktop', 'browser', 'wechat'],
		zh: ['wechat', 'ios', 'android', 'harmonyos', 'browser'],
	});
</script>

<script lang="ts">
	import { catalog } from './catalog.svelte';
	import Glyph from './Glyph.svelte';

	interface Props {
		label: string;
		chosen: string[];
		/** Shown before the list is expanded. */
		first: string[];
		/** All options. */
		all: string[];
		/** 44 px high, with the glyph beside the name. */
		low?: boolean;
	}
	let { label, chosen = $bindable(), first, all, low = false }: Props = $props();

	const w = words({
		en: { all: (n: number) => `All ${n}`, more: 'More apps' },
		zh: { all: (n: number) => `全部 ${n} 个`, more: '更多平台' },
	});

	let open = $state(false);
	let root: HTMLElement;
	/** Chosen tiles stay visible. */
	const shown = $derived(open ? [...new Set([...first, ...all])] : [...new Set([...first, ...chosen])]);

	function toggle(id: string) {
		chosen = chosen.includes(id) ? chosen.filter((c) => c !== id) : [...chosen, id];
	}

	function move(event: KeyboardEvent) {
		const step = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }[event.key];
		if (!step) {
			return;
		}
		event.preventDefault();
		const inputs = [...root.querySelectorAll<HTMLElement>('input, button')];
		inputs[(inputs.indexOf(event.target as HTMLElement) + step + inputs.length) % inputs.length]?.focus();
	}
</script>

<!-- svelte-ignore a11y_no_noninteractive_element_interactions -->
<div class={['tiles', { low, open }]} role="group" aria-label={label} bind:this={root} onkeydown={move}>
	{#each shown as id (id)}
		{@const name = catalog.platforms.length ? catalog.name(id).split(' / ')[0] : '\u00a0'}
		<label class:chosen={chosen.includes(id)}>
			<input
				type="checkbox"
				class="visually-hidden"
				checked={chosen.includes(id)}
				onchange={() => toggle(id)}
				aria-label={name}
			/>
			<Glyph {id} kind={catalog.platforms.find((p) => p.id === id)?.kind ?? 'app'} size={low ? 20 : 26} />
			<span class="name clip">{name}</span>
			<svg class="tick" viewBox="0 0 20 20" aria-hidden="true">
				<circle cx="10" cy="10" r="10" /><path d="m5.500 10.300 3 3 6-6.300" />
			</svg>
		</label>
	{/each}
	{#if !open && all.length > shown.length}
		<button type="button" onclick={() => (open = true)}>
			{#if !low}<Glyph id="more" size={26} />{/if}
			<span class="clip">{low ? w().more : w().all(all.length)}</span>
		</button>
	{/if}
</div>

<style>
	.tiles {
		display: grid;
		grid-template-columns: repeat(6, minmax(0, 1fr));
		gap: 0.5rem;
	}
	label,
	button {
		position: relative;
		display: flex;
		flex-direction: column;
		align-items: center;
		justify-content: center;
		gap: 0.25rem;
		min-width: 0;
		height: 4.5rem;
		padding: 0 0.25rem;
		border: 1px solid var(--line);
		border-radius: var(--radius-large);
		background: var(--card);
		color: var(--soft);
		font: var(--second);
		cursor: pointer;
		transition:
			background var(--quick),
			border-color var(--quick);
	}
	.low label,
	.low button {
		flex-direction: row;
		gap: 0.5rem;
		height: 2.75rem;
	}
	/* Their names stand beside the glyphs, and need different widths. */
	.low:not(.open) {
		display: flex;
		flex-wrap: wrap;
	}
	.low:not(.open) > * {
		flex: auto;
	}
	.low.open {
		grid-template-columns: repeat(auto-fill, minmax(8rem, 1fr));
	}
	label:not(.chosen):hover,
	button:hover {
		border-color: var(--edge);
	}
	label:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	.name {
		max-width: 100%;
		color: var(--ink);
	}
	.chosen {
		border: 2px solid var(--accent);
		background: var(--tint);
		color: var(--accent);
	}
	.chosen .name {
		font-weight: 650;
	}
	.tick {
		position: absolute;
		top: -7px;
		right: -7px;
		display: none;
		width: 20px;
		fill: var(--accent);
		stroke: none;
	}
	.tick path {
		fill: none;
		stroke: var(--on-accent);
		stroke-width: 2;
		stroke-linecap: round;
		stroke-linejoin: round;
	}
	.chosen .tick {
		display: block;
	}
	button {
		border: 1px dashed var(--edge);
		background: none;
	}
	@media (max-width: 719px) {
		.tiles {
			grid-template-columns: repeat(4, minmax(0, 1fr));
		}
		/* Two rows; the last tile expands the rest. */
		.tiles:not(.open, .low) label:nth-of-type(n + 8):not(.chosen) {
			display: none;
		}
		.tiles:not(.low) > * {
			padding: 0;
			font: var(--hint);
		}
		.low,
		.low.open {
			display: grid;
			grid-template-columns: repeat(3, minmax(0, 1fr));
		}
	}
</style>
