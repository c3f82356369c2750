<script lang="ts">
	import type { Link } from '../../api/client';
	import { example } from '../../app/example.svelte';
	import Lazy from '../../app/Lazy.svelte';
	import { session } from '../../app/session.svelte';
	import Road from '../../parts/Road.svelte';
	import GettingStarted from './GettingStarted.svelte';
	import Recent from './Recent.svelte';
	import { newWords as w } from './words';

	/** What stands beside the form: the link that was just made, and the ones before it. */
	interface Props {
		made: { link: Link; behind: boolean } | undefined;
		/** Shows the link that was made. It is undefined if it could not be loaded. */
		Result: typeof import('./Result.svelte').default | undefined;
		/** The latest links. They are undefined until they are loaded. */
		recent: Link[] | undefined;
		/** The user has no link yet. */
		first: boolean;
		onpicture: (file: File) => Promise<void>;
	}
	let { made, Result, recent, first, onpicture }: Props = $props();

	let element: HTMLElement | undefined = $state();

	const earlierLinks = $derived((recent ?? []).filter((link) => link.id !== made?.link.id).slice(0, 3));

	export function scrollIntoView(): void {
		element?.scrollIntoView({ block: 'nearest' });
	}
</script>

<aside class:made bind:this={element}>
	{#if made}
		{#if Result}
			<Result {...made} />
		{:else}
			<Recent links={[made.link]} />
		{/if}
		{#if session.may('list-links') && !example.shown}
			<Lazy within load={() => import('../../subjects/visitor/VisitorViews.svelte')} link={made.link} />
		{/if}
	{:else if recent !== undefined}
		<div class="waiting">
			<Road kind="half" />
			<h2>{w().placeholder}</h2>
			<p class="soft">{w().placeholderMore}</p>
		</div>
	{/if}
	{#if first}
		<GettingStarted {onpicture} />
	{:else}
		<Recent links={earlierLinks} />
	{/if}
</aside>

<style>
	aside {
		grid-area: 1 / 2 / span 2;
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 2.25rem;
	}
	.waiting {
		padding: 4.5rem 2rem;
		border: 1px dashed var(--edge);
		border-radius: var(--radius-panel);
	}
	.waiting h2 {
		margin-top: 1.25rem;
	}
	@media (max-width: 1199px) {
		aside {
			grid-area: auto;
			margin-top: 1.25rem;
		}
	}
	@media (max-width: 719px) {
		.waiting {
			display: none;
		}
		/* The result comes first. */
		.made {
			order: -1;
		}
	}
</style>
