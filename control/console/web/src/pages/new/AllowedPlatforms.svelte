<script lang="ts">
	import { catalog } from '../../catalog/catalog.svelte';
	import Tiles from '../../catalog/Tiles.svelte';
	import Note from '../../parts/Note.svelte';
	import { newWords as w } from './words';

	/** The platforms to which the link is limited. */
	interface Props {
		chosen: string[];
		error: string | undefined;
	}
	let { chosen = $bindable(), error }: Props = $props();

	const common = ['ios', 'android', 'harmonyos', 'desktop', 'browser'];
	const platforms = $derived(catalog.platforms.filter(({ kind }) => kind !== 'crawler').map(({ id }) => id));
</script>

<section>
	<div class="head">
		<h2>{w().allow}</h2>
		<span class="second">{w().allowHint}</span>
	</div>
	<Tiles label={w().allow} bind:chosen all={platforms} first={common} low />
	{#if error}<Note kind="bad">{error}</Note>{/if}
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
</style>
