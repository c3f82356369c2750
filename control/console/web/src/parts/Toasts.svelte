<script lang="ts">
	import { toasts } from '../app/toast.svelte';
	import { common } from '../text/common';
</script>

<div class="toasts" role="status">
	{#each toasts.shown as toast (toast)}
		<!-- svelte-ignore a11y_no_static_element_interactions -->
		<div
			class="toast"
			onpointerenter={() => toasts.hold(toast)}
			onpointerleave={() => toasts.release(toast)}
			onfocusin={() => toasts.hold(toast)}
			onfocusout={() => toasts.release(toast)}
		>
			<span>{toast.text}</span>
			{#if toast.undo}
				<button
					type="button"
					onclick={() => {
						toasts.close(toast);
						void toast.undo?.();
					}}
				>
					{common().undo}
				</button>
			{/if}
		</div>
	{/each}
</div>

<style>
	.toasts {
		position: fixed;
		z-index: 5;
		inset: auto 0 max(1.5rem, env(safe-area-inset-bottom));
		display: grid;
		justify-items: center;
		gap: 0.5rem;
		padding-inline: var(--margin);
		pointer-events: none;
	}
	.toast {
		display: flex;
		align-items: center;
		gap: 1rem;
		min-height: 3rem;
		padding: 0.5rem 1rem;
		border-radius: var(--radius-large);
		background: var(--ink);
		color: var(--paper);
		box-shadow: var(--floating);
		pointer-events: auto;
	}
	button {
		min-height: 2rem;
		padding: 0 0.375rem;
		border: 0;
		background: none;
		color: inherit;
		font-weight: 650;
		text-decoration: underline;
		text-underline-offset: 0.2em;
	}
	button:focus-visible {
		outline-color: var(--paper);
	}
	@media (pointer: coarse) {
		button {
			min-height: 2.75rem;
		}
	}
	:global(body:has(.tray)) .toasts {
		bottom: 7.5rem;
	}
	@media (max-width: 719px) {
		.toasts {
			bottom: calc(4.5rem + env(safe-area-inset-bottom));
		}
		:global(body:has(.tray)) .toasts {
			bottom: 12rem;
		}
	}
</style>
