<script module lang="ts">
	/** When any button last acted on a click. */
	let acted = -Infinity;
</script>

<script lang="ts">
	import type { Snippet } from 'svelte';
	import Icon from './Icon.svelte';
	import type { IconName } from './icons';

	interface Props {
		/** main: the one filled button of a view; second: outlined; tool: on card; bare: in bars;
		 * final: for actions that cannot be undone. */
		kind?: 'main' | 'second' | 'tool' | 'bare' | 'final';
		icon?: IconName;
		/** The accessible name of a button with only an icon. */
		label?: string;
		/** Shows progress, and keeps the button's width and name. */
		busy?: boolean;
		disabled?: boolean;
		href?: string;
		target?: string;
		download?: string;
		type?: 'button' | 'submit';
		form?: string;
		large?: boolean;
		pressed?: boolean;
		/** While a returned promise is pending, the button is busy. */
		onclick?: (event: MouseEvent) => unknown;
		children?: Snippet;
	}
	let {
		kind = 'tool',
		icon,
		label,
		busy = false,
		disabled = false,
		href,
		target,
		download,
		type = 'button',
		form,
		large = false,
		pressed,
		onclick,
		children,
	}: Props = $props();

	let pending = $state(false);
	const waits = $derived(busy || pending);

	/** A double-click counts once: when its second half arrives, the server may have answered the first, and the
	 * button may mean something else. */
	async function click(event: MouseEvent) {
		if (waits || (event.detail > 1 && event.timeStamp - acted < 500)) {
			event.preventDefault(); // nor does it submit a form again
			return;
		}
		acted = event.timeStamp;
		const done = onclick?.(event);
		if (done instanceof Promise) {
			pending = true;
			await done.finally(() => (pending = false));
		}
	}
</script>

{#snippet face()}
	{#if icon}<Icon name={icon} />{/if}
	{#if children}<span class="name">{@render children()}</span>{/if}
	{#if waits}
		<svg class="road" viewBox="0 0 34 12" aria-hidden="true">
			<path d="m2 10 6-8 6 8 6-8 6 8 6-8" pathLength="1" />
		</svg>
	{/if}
{/snippet}

{#if href}
	<a
		class={[kind, { large, alone: !children }]}
		{href}
		{target}
		{download}
		rel={target ? 'noopener noreferrer' : undefined}
		aria-label={label}
		title={children ? undefined : label}
		{onclick}
	>
		{@render face()}
	</a>
{:else}
	<button
		class={[kind, { large, busy: waits, alone: !children }]}
		{type}
		{form}
		{disabled}
		aria-busy={waits}
		aria-pressed={pressed}
		aria-label={label}
		title={children ? undefined : label}
		onclick={click}
	>
		{@render face()}
	</button>
{/if}

<style>
	button,
	a {
		position: relative;
		display: inline-flex;
		align-items: center;
		justify-content: center;
		gap: 0.5rem;
		min-height: var(--control);
		padding: 0 1rem;
		border: 1px solid transparent;
		border-radius: var(--radius);
		background: none;
		font-weight: 600;
		text-decoration: none;
		white-space: nowrap;
		transition:
			background var(--quick),
			border-color var(--quick),
			color var(--quick);
	}
	.alone {
		width: var(--control);
		padding: 0;
	}
	.large {
		min-height: 3rem;
		border-radius: var(--radius-large);
		font: var(--large);
		font-weight: 600;
	}
	.large.alone {
		width: 3rem;
	}
	.main {
		background: var(--accent);
		color: var(--on-accent);
	}
	.main:hover {
		background: var(--accent-over);
	}
	.second {
		border-color: var(--accent);
		color: var(--accent);
		font-size: inherit;
		line-height: inherit;
	}
	.second:hover {
		background: var(--tint);
	}
	.tool {
		border-color: var(--edge);
		background: var(--card);
		font-weight: 500;
	}
	.tool:hover,
	.bare:hover {
		background: var(--sunk);
	}
	.bare {
		padding: 0 0.625rem;
		font-weight: 500;
	}
	.bare.alone {
		padding: 0;
	}
	.final {
		background: var(--bad);
		color: var(--on-bad);
	}
	button:disabled {
		border-color: var(--line);
		background: var(--sunk);
		color: var(--soft);
	}
	/* The name stays in place, for the width and for screen readers. */
	.busy .name,
	.busy :global(svg:not(.road)) {
		opacity: 0;
	}
	.road {
		position: absolute;
		width: 2.125rem;
		fill: none;
		stroke: currentColor;
		stroke-width: 2;
		stroke-linecap: round;
		stroke-linejoin: round;
		stroke-dasharray: 0.5 0.5;
		animation: walk 1s linear infinite;
	}
	@keyframes walk {
		to {
			stroke-dashoffset: -1;
		}
	}
	@media (prefers-reduced-motion: reduce) {
		.road {
			animation: none;
		}
	}
</style>
