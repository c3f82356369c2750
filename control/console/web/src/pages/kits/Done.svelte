<script lang="ts">
	import { errorMessage } from '../../api/problem';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import type { Use } from './kit';
	import Made from './Made.svelte';
	import { kitWords as w } from './words';

	/** What a template has just made. */
	interface Props {
		use: Use;
		/** What the template tells the user to do next. */
		nextSteps: string | undefined;
		error: unknown;
		onundo: () => void;
	}
	let { use, nextSteps, error, onundo }: Props = $props();
</script>

<section class="done">
	<h2>{w().done}</h2>
	{#if nextSteps}
		<h3>{w().next}</h3>
		<p class="then">{escapeControls(nextSteps)}</p>
	{/if}
	<div class="ways">
		{#if use.links?.some((link) => link.live)}
			<Button kind="main" href="/groups">{w().toGroups}</Button>
		{/if}
		<Button icon="trash" onclick={onundo}>{w().remove}</Button>
	</div>
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	<Made {use} />
</section>

<style>
	.ways {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 1rem;
	}
	.done {
		display: grid;
		align-content: start;
		gap: 1rem;
	}
	section {
		max-width: 48rem;
		margin-top: 1.75rem;
	}
	.then {
		white-space: pre-line;
	}
</style>
