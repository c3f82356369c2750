<script lang="ts">
	import Choice from '../../parts/Choice.svelte';
	import Fold from '../../parts/Fold.svelte';
	import { fieldName } from '../../subjects/link/fields';
	import { escapeControls, listed } from '../../text/format';
	import type { Import } from './job.svelte';
	import { importWords as w } from './words';

	type Column = NonNullable<Import['columns']>[number];

	/** Lets the user say which field of a link each column of the file is. */
	interface Props {
		columns: Column[];
		/** The fields of the columns that the user has matched. */
		matched: Record<string, string>;
		/** The file cannot be imported as its columns were understood. */
		stuck: boolean;
		onmatch: (column: string, field: string) => void;
	}
	let { columns, matched, stuck, onmatch }: Props = $props();

	/** The API's field for a column that is left out. */
	const noField = '-';
	const linkFields = [
		'url',
		'slug',
		'title',
		'tags',
		'campaign',
		'not_before',
		'not_after',
		'quota',
		'fallback_url',
		'note',
		'space',
		'external_id',
	];

	const options: [string, string][] = $derived([
		['', w().unused],
		['short_url', w().short],
		...linkFields.map((field): [string, string] => [field, fieldName(field)]),
	]);
	const unusedNames = $derived(columns.filter((column) => !column.field).map((column) => column.name));

	/** The server numbers columns without a name in English, which is translated here. */
	function titleOf(column: Column): string {
		return escapeControls(column.name.replace(/^column (\d+)$/, (_, position: string) => w().nth(position)));
	}

	function fieldOf(column: Column): string {
		const field = matched[column.name] ?? column.field ?? '';
		return field === noField ? '' : field;
	}
</script>

<section>
	<Fold title={w().columns} summary={listed(unusedNames)} open={stuck || Object.keys(matched).length > 0}>
		<ul class="columns">
			{#each columns as column, index (index)}
				<li>
					<Choice
						label={titleOf(column)}
						{options}
						bind:value={() => fieldOf(column), (field) => onmatch(column.name, field || noField)}
					/>
					<span class="second clip">{escapeControls(column.sample ?? '')}</span>
				</li>
			{/each}
		</ul>
	</Fold>
</section>

<style>
	.columns {
		display: grid;
		grid-template-columns: repeat(auto-fill, minmax(14rem, 1fr));
		gap: 1rem;
	}
	.columns li {
		display: grid;
		gap: 0.25rem;
		min-width: 0;
	}
	section {
		margin-top: 1.75rem;
	}
</style>
