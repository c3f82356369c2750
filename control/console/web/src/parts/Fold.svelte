<script lang="ts">
	import { flushSync, type Snippet } from 'svelte';
	import Icon from './Icon.svelte';

	interface Props {
		title: string;
		/** A summary of the content, beside the title. */
		summary?: string;
		/** Collapsible on phones only; always open on wide screens. */
		phone?: boolean;
		open?: boolean;
		children: Snippet;
	}
	let { title, summary = '', phone = false, open = $bindable(false), children }: Props = $props();

	const id = $props.id();
</script>

<div class={['fold', { phone, open }]}>
	<button type="button" aria-expanded={open} aria-controls={id} onclick={() => (open = !open)}>
		<strong>{title}</strong><span class="soft clip">{summary}</span><span class="turn"><Icon name="down" /></span>
	</button>
	<!-- The browser can show what is wrong with a field only where it is visible. -->
	<div class="inside" {id} oninvalidcapture={() => flushSync(() => (open = true))}>{@render children()}</div>
</div>

<style>
	button {
		display: flex;
		align-items: center;
		gap: 0.75rem;
		width: 100%;
		min-height: 3rem;
		padding: 0;
		border: 1px solid var(--line);
		border-width: 1px 0;
		background: none;
		text-align: start;
	}
	strong {
		font-weight: 650;
	}
	.soft {
		flex: 1 1 2.5rem;
		min-width: 2.5rem;
		text-align: end;
	}
	.turn {
		display: flex;
		transition: rotate var(--quick);
	}
	.open > button .turn {
		rotate: 180deg;
	}
	.inside {
		display: none;
	}
	.open > .inside {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 1rem;
		padding-top: 1rem;
	}
	@media (min-width: 720px) {
		.phone > button {
			display: none;
		}
		.phone > .inside {
			display: contents;
		}
	}
	@media (max-width: 719px) {
		strong {
			font-weight: 400;
		}
	}
</style>
