<script lang="ts">
	import { catalog } from '../../catalog/catalog.svelte';
	import Tiles, { popularApps } from '../../catalog/Tiles.svelte';
	import { newWords as w } from './words';

	/** The apps in which visitors are asked to open the link in a browser. */
	interface Props {
		chosen: string[];
		/** The user has no link yet, and gets a longer explanation. */
		first: boolean;
	}
	let { chosen = $bindable(), first }: Props = $props();
</script>

<section>
	<div class="head" class:first>
		<h2>{w().guard}</h2>
		{#if !first}<span class="second">{w().guardHint}</span>{/if}
		{#if chosen.length}<span class="second end">{w().chosen(chosen.length)}</span>{/if}
	</div>
	{#if first}<p class="second">{w().guardFirst}</p>{/if}
	<Tiles label={w().guard} bind:chosen all={catalog.apps} first={popularApps()} />
</section>

<style>
	section {
		margin-top: 0.75rem;
	}
	.head {
		display: flex;
		flex-wrap: wrap;
		align-items: baseline;
		gap: 0 0.625rem;
		margin-bottom: 0.75rem;
	}
	.head.first {
		margin-bottom: 0;
	}
	.end {
		margin-inline-start: auto;
	}
	section > p {
		margin-bottom: 0.75rem;
	}
</style>
