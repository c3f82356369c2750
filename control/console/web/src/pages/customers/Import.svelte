<script lang="ts">
	import { untrack } from 'svelte';
	import { errorMessage } from '../../api/problem';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls, sentences } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import Choice from '../../parts/Choice.svelte';
	import { usual } from './ids';
	import { columns, guess, send, type Chosen, type Column, type Sent } from './orders';
	import Reading from './Reading.svelte';
	import { readTable } from './table';
	import TableFile from './TableFile.svelte';
	import { customersWords as w } from './words';

	/** Imports a shop's table of orders. */
	let { domain, file, done }: { domain: string; file?: File | undefined; done: () => void } = $props();

	const chinese = language.code === 'zh';
	let table: string[][] = $state.raw([]);
	let chosen: Chosen = $state({});
	let reading = $state(usual());
	let currency = $state(chinese ? 'CNY' : 'EUR');
	let problem = $state('');
	let busy = $state(false);
	let sent = $state('');
	let result: Sent | undefined = $state.raw();
	const column = (of: Column) => table.slice(1).map((row) => row[chosen[of] ?? -1] ?? '');
	/** Chinese shops have no column for it unless they sell abroad. */
	const lacksCurrency = $derived(
		column('currency').some((cell) => !cell) &&
			(!chinese ||
				chosen.currency !== undefined ||
				column('value').some((cell) => /[^\d.,\s¥￥元+-]/.test(cell))),
	);
	const ready = $derived(chosen.order !== undefined && chosen.customer !== undefined);

	catalog.load();

	async function read(file: File | undefined) {
		busy = true;
		const rows = file && (await readTable(file).catch(() => undefined));
		busy = false;
		table = rows ?? [];
		chosen = guess(table[0] ?? []);
		problem = !rows ? w().old : table.length < 2 ? w().empty : '';
	}
	if (untrack(() => file)) {
		void read(untrack(() => file));
	}
	const start = () =>
		send(
			table.slice(1),
			chosen,
			{ domain, reading, currency: currency.trim().toUpperCase() },
			(n, of) => (sent = w().sending(n, of)),
		).then(
			(all) => (result = all),
			(error: unknown) => (problem = errorMessage(error)),
		);
</script>

<Dialog open title={w().import} wide={table.length > 0} onclose={done}>
	{#if result}
		<p>
			{sentences(
				w().sent(result.accepted, result.known),
				result.again > 0 && w().again(result.again),
				result.hidden > 0 && w().hidden(result.hidden),
				result.unpaid > 0 && w().unpaid(result.unpaid),
			)}
		</p>
		{#if result.problems.length}<Note>
				{w().wrong(result.problems.length)}
				{#each result.problems.slice(0, 20) as one, i (i)}<br />{escapeControls(one)}{/each}
			</Note>{/if}
	{:else}
		<p class="soft">{w().importHelp}</p>
		{#if domain && catalog.domains.length > 1}<p>{w().allFor(domain)}</p>{/if}
		<TableFile label={w().choose} onchoose={read} />
		{#if busy}<Loading />{:else if table.length > 1}
			<div>
				{#each Object.keys(columns) as Column[] as column (column)}
					<Choice
						label={w().columns[column]}
						options={[
							['', w().missing],
							...(table[0] ?? []).map((name, i): [string, string] => [
								`${i}`,
								`${name} (${(table[1]?.[i] ?? '').slice(0, 20)})`,
							]),
						]}
						bind:value={
							() => `${chosen[column] ?? ''}`, (v) => (chosen[column] = v ? Number(v) : undefined)
						}
					/>
				{/each}
				<Reading of={column('customer')} bind:value={reading} />
				{#if lacksCurrency}<Field label={w().currency} bind:value={currency} maxlength={3} />{/if}
			</div>
			{#if !ready}<Note>{w().needs}</Note>{:else if sent}<p role="status">{sent}</p>{/if}
		{/if}
	{/if}
	{#if problem}<Note kind="bad">{problem}</Note>{/if}
	{#snippet actions()}
		<Button kind="bare" onclick={done}>{common().close}</Button>
		{#if !result && ready && table.length > 1}<Button kind="main" onclick={start}>
				{w().send(table.length - 1)}
			</Button>{/if}
	{/snippet}
</Dialog>

<style>
	div {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 15rem), 1fr));
		gap: 0.75rem 1rem;
	}
</style>
