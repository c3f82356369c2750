<script lang="ts">
	// Which column of a table has what, to be corrected, and which columns are not read.
	import Choice from '../../parts/Choice.svelte';
	import { escapeControls, listed } from '../../text/format';
	import { importWords as w } from './importWords';
	import { correctable, type Field } from './orders';
	import type { Preview } from './preview.svelte';

	let { preview }: { preview: Preview } = $props();

	const columns = $derived(preview.header?.columns ?? []);
	const firstRows = $derived(preview.sheet.rows.slice(preview.sheet.header + 1, preview.sheet.header + 20));
	const options = $derived(
		columns.map(({ name }, i): [string, string] => {
			const example = firstRows.find((row) => row[i])?.[i]?.slice(0, 20);
			return [`${i + 1}`, example ? `${name} (${example})` : name];
		}),
	);

	const numberOf = (field: Field) => `${columns.findIndex((column) => column.field === field) + 1 || ''}`;
	const shown = $derived(correctable.map(numberOf));
	const names = (wanted: (field: Field | undefined, number: string) => boolean) =>
		columns.filter(({ name, field }, i) => name && wanted(field, `${i + 1}`)).map(({ name }) => name);
	const alsoRead = $derived(names((field, number) => !!field && !shown.includes(number)));
	const ignored = $derived(names((field) => !field));
</script>

<h3>{w().columnsTitle}</h3>
<div>
	{#each correctable as field (field)}
		<Choice
			label={w().fields[field]}
			options={[['', w().missing], ...options]}
			bind:value={() => preview.chosen[field] ?? numberOf(field), (column) => preview.choose(field, column)}
		/>
	{/each}
</div>
{#if alsoRead.length}<p class="second soft">{w().alsoRead(escapeControls(listed(alsoRead)))}</p>{/if}
{#if ignored.length}<p class="second soft">{w().ignored(escapeControls(listed(ignored)))}</p>{/if}

<style>
	div {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 9rem), 1fr));
		align-items: end;
		gap: 0.75rem 1rem;
	}
	p {
		overflow-wrap: anywhere;
	}
</style>
