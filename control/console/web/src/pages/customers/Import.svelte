<script lang="ts">
	// Imports a shop's table of orders, after showing what that does.
	import { untrack } from 'svelte';
	import { api } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Choice from '../../parts/Choice.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import ImportAnswers from './ImportAnswers.svelte';
	import ImportColumns from './ImportColumns.svelte';
	import ImportList from './ImportList.svelte';
	import ImportSummary from './ImportSummary.svelte';
	import { importWords as w } from './importWords';
	import type { Plan } from './orders';
	import { Preview } from './preview.svelte';
	import { readSheets, type Sheet } from './table';
	import TableFile from './TableFile.svelte';
	import { customersWords } from './words';

	interface Props {
		domain: string;
		/** The currency of most recorded orders; empty: unknown. */
		currency: string;
		file?: File | undefined;
		done: () => void;
	}
	let { domain, currency, file, done }: Props = $props();

	let name = '';
	let sheets: Sheet[] = $state.raw([]);
	let preview: Preview | undefined = $state.raw();
	let result: Plan | undefined = $state.raw();
	let problem = $state('');
	/** What is being done, while that takes time. */
	let progress = $state('');

	const plan = $derived(preview?.plan);
	/** What must be answered first, because importing would otherwise invent it or leave it out for good. */
	const lacks = $derived.by(() => {
		if (plan?.undated) {
			return w().needsDay;
		}
		if (plan?.sums?.some((sum) => !sum.currency)) {
			return w().needsCurrency(currency);
		}
		return plan?.unknown_states?.length ? w().needsStates : '';
	});

	catalog.load();
	untrack(() => file && void read(file));

	$effect(() => {
		const current = preview;
		if (!current?.question) {
			return;
		}
		const whileTyping = untrack(() => current.header) ? 300 : 0;
		const timer = setTimeout(() => current.refresh(), whileTyping);
		return () => clearTimeout(timer);
	});

	function show(sheet: Sheet | undefined): void {
		preview = sheet && new Preview(sheet, name, domain);
	}

	async function read(chosen: File | undefined): Promise<void> {
		if (!chosen) {
			return;
		}
		[name, preview, problem, progress] = [chosen.name, undefined, '', w().reading];
		const found = await readSheets(chosen).catch(() => undefined);
		sheets = found ?? [];
		progress = '';
		if (!sheets.length) {
			problem = found ? w().noHeader : customersWords().old;
		}
		// Beside the orders, a workbook may have a short summary.
		show([...sheets].sort((a, b) => b.rows.length - a.rows.length)[0]);
	}

	async function showProgress(): Promise<void> {
		const { data } = await settle(api.GET('/v1/conversions/imports', { params: { query: { limit: 1 } } }));
		const [newest] = data?.imports ?? [];
		if (progress && newest?.status === 'incomplete') {
			progress = w().storing(newest.stored, newest.reports);
		}
	}

	async function store(): Promise<void> {
		[problem, progress] = ['', w().sending];
		const timer = setInterval(showProgress, 1500);
		try {
			result = await preview?.store();
		} catch (error) {
			problem = errorMessage(error);
		}
		clearInterval(timer);
		progress = '';
	}
</script>

<Dialog open title={customersWords().import} wide={!!preview} onclose={done}>
	{#if result}
		<p><strong>{w().imported(result.new, result.orders - result.new)}</strong></p>
		<ImportSummary plan={result} />
		{#if result.import}<p class="soft">{w().undoable}</p>{/if}
	{:else}
		{#if !preview}<p class="soft">{w().help}</p>{/if}
		{#if domain && catalog.domains.length > 1}<p>{w().allFor(domain)}</p>{/if}
		<TableFile label={customersWords().choose} onchoose={read} />
		{#if preview}
			{#if sheets.length > 1}
				<Choice
					label={w().sheet(sheets.length)}
					options={sheets.map((sheet, i) => [`${i}`, sheet.name || `${i + 1}`])}
					bind:value={() => `${sheets.findIndex((one) => one === preview?.sheet)}`, (i) => show(sheets[+i])}
				/>
			{/if}
			{#if plan}<ImportSummary {plan} stale={!preview.isCurrent} />{/if}
			{#if !preview.isCurrent}<p role="status" class="soft">{w().checking}</p>{/if}
			{#if preview.problem}<Note kind="bad">{preview.problem}</Note>{/if}
			{#if preview.header}
				<ImportAnswers {preview} />
				<ImportColumns {preview} />
			{/if}
			{#if lacks}<Note>{lacks}</Note>{/if}
		{:else if !progress}
			<ImportList />
		{/if}
	{/if}
	{#if progress}<p role="status">{progress}</p>{/if}
	{#if problem}<Note kind="bad">{problem}</Note>{/if}
	{#snippet actions()}
		<Button kind="bare" onclick={done}>{common().close}</Button>
		{#if !result && plan?.accepted}
			<Button kind="main" disabled={!preview?.isCurrent || !!lacks} onclick={store}>
				{plan.orders ? w().store(plan.orders) : w().storeRefunds}
			</Button>
		{/if}
	{/snippet}
</Dialog>
