<script lang="ts">
	import type { Snippet } from 'svelte';

	interface Props {
		label: string;
		/** The content of the button that opens the menu. */
		face: Snippet;
		/** Buttons, links and labels, one per row. */
		children: Snippet;
		/** The button's style. */
		look?: 'bare' | 'tool' | 'chosen';
		/** The side of the button that the list is aligned with. */
		side?: 'left' | 'right';
		/** Stays open after a click on an item. */
		stay?: boolean;
	}
	let { label, face, children, look = 'bare', side = 'right', stay = false }: Props = $props();

	let open = $state(false);
	let root: HTMLElement;
	let button: HTMLButtonElement;
	const id = $props.id();

	function away(event: Event) {
		if (open && !root.contains(event.target as Node)) {
			open = false;
		}
	}

	/** Moves the list back into the screen if it overflows. */
	function within(list: HTMLElement) {
		const { left, right } = list.getBoundingClientRect();
		list.style.translate = `${Math.min(0, document.documentElement.clientWidth - 8 - right) + Math.max(0, 8 - left)}px`;
	}

	function keys(event: KeyboardEvent) {
		if (!open || !['Escape', 'ArrowDown', 'ArrowUp'].includes(event.key)) {
			return;
		}
		event.preventDefault();
		event.stopPropagation();
		if (event.key === 'Escape') {
			open = false;
			button.focus();
			return;
		}
		const all = [...root.querySelectorAll<HTMLElement>('.list :is(button, a, input)')];
		const at = all.indexOf(document.activeElement as HTMLElement);
		all[(at + (event.key === 'ArrowDown' ? 1 : -1) + all.length) % all.length]?.focus();
	}
</script>

<svelte:window onpointerdown={away} onfocusin={away} />

<!-- svelte-ignore a11y_no_static_element_interactions -->
<div class="menu" bind:this={root} onkeydown={keys}>
	<button
		type="button"
		class={look}
		bind:this={button}
		aria-expanded={open}
		aria-controls={id}
		aria-label={label}
		onclick={() => (open = !open)}
	>
		{@render face()}
	</button>
	{#if open}
		<!-- Focusable, so that a click on a label does not move the focus to the page behind. -->
		<!-- svelte-ignore a11y_click_events_have_key_events -->
		<div class={['list', side]} tabindex="-1" {id} use:within onclick={() => !stay && (open = false)}>
			{@render children()}
		</div>
	{/if}
</div>

<style>
	.menu {
		position: relative;
		min-width: 0;
	}
	.menu > button {
		display: flex;
		align-items: center;
		justify-content: center;
		gap: 0.375rem;
		min-width: var(--control);
		max-width: 100%;
		min-height: var(--control);
		padding: 0 0.25rem;
		border: 1px solid transparent;
		border-radius: var(--radius);
		background: none;
		color: var(--soft);
	}
	.menu > .tool,
	.menu > .chosen {
		padding-inline: 0.625rem;
		border-color: var(--line);
		color: var(--ink);
		white-space: nowrap;
	}
	.menu > .chosen {
		border-color: var(--accent);
		background: var(--tint);
	}
	.list {
		position: absolute;
		z-index: 4;
		top: calc(100% + 4px);
		right: 0;
		display: grid;
		min-width: 11rem;
		max-width: min(22rem, calc(100vw - 2rem));
		max-height: min(24rem, 70svh);
		padding: 0.25rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
		box-shadow: var(--floating);
		overflow: auto;
		outline: none;
	}
	.left {
		right: auto;
		left: 0;
	}
	.list > :global(:is(button, a, label)) {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: var(--control);
		padding: 0.25rem 0.625rem;
		border: 0;
		border-radius: var(--radius-tag);
		background: none;
		color: var(--ink);
		text-align: start;
		text-decoration: none;
	}
	.list > :global(:is(button, a)) {
		white-space: nowrap;
	}
	.list > :global(:is(button, a, label):hover) {
		background: var(--tint);
	}
</style>
