<script lang="ts">
	import Icon from '../../parts/Icon.svelte';
	import Road from '../../parts/Road.svelte';
	import { importWords as w } from './words';

	/** Asks for the file, and says how to get one from other services. */
	interface Props {
		/** The service whose instructions are open. */
		service: string | undefined;
		onfile: (file: File | undefined) => void;
	}
	let { service = $bindable(), onfile }: Props = $props();

	let draggedOver = $state(false);

	function dragOver(event: DragEvent): void {
		event.preventDefault();
		draggedOver = true;
	}

	function drop(event: DragEvent): void {
		event.preventDefault();
		draggedOver = false;
		onfile(event.dataTransfer?.files[0]);
	}
</script>

<div class="start">
	<!-- svelte-ignore a11y_no_static_element_interactions -->
	<div
		class="drop"
		class:over={draggedOver}
		ondragover={dragOver}
		ondragleave={() => (draggedOver = false)}
		ondrop={drop}
	>
		<Road kind="half" />
		<h2>{w().drop}</h2>
		<p class="soft">{w().any}</p>
		<label class="choose">
			{w().choose}
			<input
				class="visually-hidden"
				type="file"
				data-import
				onchange={(event) => onfile(event.currentTarget.files?.[0])}
			/>
		</label>
	</div>
	<section>
		<h2>{w().where}</h2>
		<ul class="services">
			{#each w().services as [name, instructions] (name)}
				{@const open = service === name}
				<li>
					<button type="button" aria-expanded={open} onclick={() => (service = open ? undefined : name)}>
						{name}<Icon name={open ? 'down' : 'next'} size={16} />
					</button>
					{#if open}<p class="soft">{instructions}</p>{/if}
				</li>
			{/each}
		</ul>
	</section>
</div>

<style>
	.start {
		display: grid;
		grid-template-columns: minmax(0, 37.5rem) minmax(0, 1fr);
		gap: 2.25rem 4.5rem;
	}
	.drop {
		display: grid;
		place-content: center;
		justify-items: start;
		gap: 0.5rem;
		min-height: 20rem;
		padding: 1.75rem;
		border: 1px dashed var(--edge);
		border-radius: var(--radius-panel);
	}
	.over {
		border-color: var(--accent);
		background: var(--tint);
	}
	.choose {
		display: grid;
		place-items: center;
		min-height: 3rem;
		margin-top: 0.75rem;
		padding-inline: 1.25rem;
		border-radius: var(--radius-large);
		background: var(--accent);
		color: var(--on-accent);
		font-weight: 600;
		cursor: pointer;
	}
	.choose:has(:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: 2px;
	}
	.services {
		margin-top: 0.5rem;
		border-top: 1px solid var(--line);
	}
	.services li {
		border-bottom: 1px solid var(--line);
	}
	.services button {
		display: flex;
		align-items: center;
		justify-content: space-between;
		width: 100%;
		min-height: 2.75rem;
		padding: 0;
		border: 0;
		background: none;
		font-weight: 600;
	}
	.services p {
		padding-bottom: 0.75rem;
	}
	@media (max-width: 1023px) {
		.start {
			grid-template-columns: minmax(0, 1fr);
		}
	}
	@media (max-width: 719px) {
		.drop {
			min-height: 0;
		}
	}
</style>
