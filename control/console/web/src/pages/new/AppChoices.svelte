<script lang="ts">
	import { catalog } from '../../catalog/catalog.svelte';
	import Tiles, { popularApps, popularPlatforms } from '../../catalog/Tiles.svelte';
	import Fold from '../../parts/Fold.svelte';
	import Note from '../../parts/Note.svelte';
	import { listed } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import { newWords as w } from './words';

	/** The apps in which visitors are asked to use a browser, and those to which the link is limited. */
	interface Props {
		guard: string[];
		allow: string[];
		error: string | undefined;
		/** The user has no link yet, and gets a longer explanation. */
		first: boolean;
	}
	let { guard = $bindable(), allow = $bindable(), error, first }: Props = $props();

	let allowOpen = $state(false);

	const platforms = $derived(catalog.ofPeople);
	const names = (ids: string[]) => listed(ids.map((id) => catalog.name(id)));

	$effect(() => {
		if (error) {
			allowOpen = true;
		}
	});
</script>

{#snippet guarded()}
	<Tiles label={w().guard} bind:chosen={guard} all={catalog.apps} first={popularApps()} />
{/snippet}

<div class="apps">
	<!-- Chinese apps block most outside pages, so there this choice is part of nearly every link. -->
	{#if language.code === 'zh'}
		<section>
			<h2>{w().guard}</h2>
			<p class="second">{first ? w().guardFirst : w().guardHint}</p>
			{@render guarded()}
		</section>
	{:else}
		<Fold title={w().guard} summary={names(guard)}>
			<p class="second">{w().guardFirst}</p>
			{@render guarded()}
		</Fold>
	{/if}
	<Fold title={w().allow} summary={names(allow) || w().all} bind:open={allowOpen}>
		<p class="second">{w().allowHint}</p>
		<Tiles label={w().allow} bind:chosen={allow} all={platforms} first={popularPlatforms()} low />
		{#if error}<Note kind="bad">{error}</Note>{/if}
	</Fold>
</div>

<style>
	section {
		margin-block: 0.5rem 1rem;
	}
	section p {
		margin-bottom: 0.75rem;
	}
	/* Neighbours share one line. */
	div > :global(.fold + .fold) {
		margin-top: -1px;
	}
	div > :global(.fold.open:not(:last-child)) {
		margin-bottom: 1rem;
	}
</style>
