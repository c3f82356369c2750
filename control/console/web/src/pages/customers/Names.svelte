<script lang="ts">
	import { errorMessage } from '../../api/problem';
	import { session } from '../../app/session.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { called, customerColumn, idsOf, nameless, noteNames, usual } from './ids';
	import Reading from './Reading.svelte';
	import { readTable } from './table';
	import TableFile from './TableFile.svelte';
	import { customersWords as w } from './words';

	/** If only hashes of some customers' numbers are known, finds the numbers in the shop's table, which stays here. */
	let { domain, of }: { domain: string; of: string[] } = $props();

	let table: string[][] = $state.raw([]);
	let column = $state(0);
	let reading = $state(usual());
	let problem = $state('');
	/** The table was looked through. */
	let searched = $state(false);
	const hidden = $derived(new Set(of.filter(nameless)).size);
	const found = $derived(new Set(of.filter((id) => called(id) !== id)).size);
	const people = $derived(table.slice(1).map((row) => row[column] ?? ''));

	async function read(file: File | undefined) {
		const rows = file && (await readTable(file));
		[table, problem] = [rows ?? [], rows ? '' : w().old];
		column = customerColumn(table);
	}
	$effect(() => {
		if (!people.length) {
			return;
		}
		const how = { ...reading };
		const keyOf = domain; // read here, so that the table is looked through again for another domain
		const timer = setTimeout(
			() =>
				idsOf(people, keyOf, how).then(
					(ids) => {
						noteNames(table, ids);
						[problem, searched] = ['', true];
					},
					(error: unknown) => (problem = errorMessage(error)),
				),
			500,
		); // while somebody types
		return () => clearTimeout(timer);
	});
</script>

{#if hidden && session.may('get-customer-key')}
	<Note title={searched ? w().found(found, hidden) : w().hashed}>{w().hashedHow}</Note>
	<div><TableFile label={w().orderTable} onchoose={read} /></div>
	{#if table.length}
		<label>
			{w().customerColumn}
			<select bind:value={column}>
				{#each table[0] ?? [] as name, i (i)}<option value={i}>{escapeControls(name)}</option>{/each}
			</select>
		</label>
		<Reading of={people} bind:value={reading} />
	{/if}
	{#if problem}<Note kind="bad">{problem}</Note>{/if}
{/if}
