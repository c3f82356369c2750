<script module lang="ts">
	import { getContext, setContext } from 'svelte';

	interface Ending {
		/** It was closed with Escape, Back or a tap beside it, which happens by accident, and not with a button. */
		dismissed: boolean;
	}
	const contextKey = Symbol('dialog');

	/** Tells a component how the dialog around it has ended; undefined: it is in none. */
	export const enclosingDialog = () => getContext<Ending | undefined>(contextKey);
</script>

<script lang="ts">
	import type { Snippet } from 'svelte';
	import { route } from '../app/route.svelte';

	interface Props {
		open: boolean;
		title: string;
		/** Closes only with one of its actions. */
		must?: boolean;
		/** Uses a greater width. */
		wide?: boolean;
		children: Snippet;
		/** The buttons. The harmless one comes first and gets the focus. */
		actions?: Snippet;
		onclose?: () => void;
	}
	let { open = $bindable(), title, must = false, wide = false, children, actions, onclose }: Props = $props();

	let dialog: HTMLDialogElement;
	const id = $props.id();
	/** The target of the last pointerdown: selecting text and releasing outside must not close the dialog. */
	let pressed: EventTarget | null = null;
	const ending = setContext<Ending>(contextKey, { dismissed: false });

	$effect(() => {
		if (open && !dialog.open) {
			ending.dismissed = false;
			dialog.showModal();
		} else if (!open && dialog.open) {
			dialog.close();
		}
	});

	$effect(() => (open && !must ? route.cover(() => dialog.close()) : undefined));

	function closed() {
		if (must && open) {
			dialog.showModal(); // browsers close a dialog on the second Escape, even if cancel is prevented
			return;
		}
		ending.dismissed = open;
		open = false;
		onclose?.();
	}
</script>

<dialog
	class:wide
	bind:this={dialog}
	aria-labelledby={id}
	oncancel={(event) => must && event.preventDefault()}
	onclose={closed}
	onpointerdown={(event) => (pressed = event.target)}
	onclick={(event) => event.target === dialog && pressed === dialog && !must && dialog.close()}
>
	{#if open}
		<div class="inside">
			<h2 {id}>{title}</h2>
			{@render children()}
			{#if actions}<footer>{@render actions()}</footer>{/if}
		</div>
	{/if}
</dialog>

<style>
	dialog {
		width: min(28rem, calc(100vw - 2rem));
		max-height: calc(100svh - 2rem);
		padding: 0;
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
		color: inherit;
		box-shadow: var(--floating);
		overflow: auto;
	}
	.wide {
		width: min(46rem, calc(100vw - 2rem));
	}
	dialog::backdrop {
		background: #0f141266;
	}
	.inside {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.75rem;
		padding: 1.25rem;
	}
	footer {
		display: flex;
		flex-wrap: wrap;
		justify-content: flex-end;
		gap: 0.5rem;
		margin-top: 0.5rem;
	}
	@media (max-width: 719px) {
		dialog,
		.wide {
			width: 100%;
			max-width: none;
			margin: auto 0 0;
			border-width: 1px 0 0;
			border-radius: var(--radius-panel) var(--radius-panel) 0 0;
		}
		.inside {
			padding-bottom: max(1.25rem, env(safe-area-inset-bottom));
		}
		footer {
			flex-direction: column-reverse;
		}
	}
</style>
