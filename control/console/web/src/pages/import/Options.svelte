<script lang="ts">
	import { catalog } from '../../catalog/catalog.svelte';
	import { templates } from '../../catalog/templates.svelte';
	import Choice from '../../parts/Choice.svelte';
	import Segments from '../../parts/Segments.svelte';
	import Tags from '../../parts/Tags.svelte';
	import type { Choice as ImportChoice } from './job.svelte';
	import { importWords as w } from './words';

	/** What the user decides for the whole file. */
	interface Props {
		choice: ImportChoice;
		onchange: (change: Partial<ImportChoice>) => void;
	}
	let { choice, onchange }: Props = $props();

	const templateOptions: [string, string][] = $derived([
		['', w().noTemplate],
		...templates.options,
		...templates.utm.map(({ name, title }): [string, string] => [name, `UTM: ${title || name}`]),
	]);

	function chooseConflict(conflict: string): void {
		onchange({ conflict: conflict as ImportChoice['conflict'] });
	}
</script>

<section class="choices">
	<div>
		<strong>{w().conflict}</strong>
		<Segments
			label={w().conflict}
			bind:value={() => choice.conflict, chooseConflict}
			options={Object.entries(w().conflicts)}
		/>
	</div>
	<label>
		<strong>{w().domain}</strong>
		<select bind:value={() => choice.domain, (domain) => onchange({ domain })}>
			<option value="">{w().domainOwn}</option>
			{#each catalog.domains as domain (domain.name)}
				<option value={domain.name}>{domain.name}</option>
			{/each}
		</select>
		<span class="second">{w().domainHow}</span>
	</label>
	<Tags label={w().tags} bind:value={() => choice.tags, (tags) => onchange({ tags })} />
	{#if templates.all.length}
		<Choice
			label={w().template}
			options={templateOptions}
			bind:value={() => choice.template, (template) => onchange({ template })}
		/>
	{/if}
</section>

<style>
	section {
		margin-top: 1.75rem;
	}
	.choices {
		display: grid;
		grid-template-columns: repeat(2, minmax(0, 1fr));
		gap: 1.25rem 2.25rem;
		max-width: 60rem;
	}
	.choices strong {
		display: block;
		margin-bottom: 0.375rem;
		font-weight: 600;
	}
	select {
		width: 100%;
		height: var(--field);
		padding-inline: 0.75rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius);
		background: var(--card);
	}
	@media (max-width: 1023px) {
		.choices {
			grid-template-columns: minmax(0, 1fr);
		}
	}
</style>
