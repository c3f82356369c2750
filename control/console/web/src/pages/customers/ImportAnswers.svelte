<script lang="ts">
	// Asks what a table leaves open. A question stays once it is answered, so that the answer can be changed.
	import Choice from '../../parts/Choice.svelte';
	import Field from '../../parts/Field.svelte';
	import { importWords as w } from './importWords';
	import type { Preview } from './preview.svelte';
	import Reading from './Reading.svelte';

	let { preview }: { preview: Preview } = $props();

	const plan = $derived(preview.plan);
	const answers = $derived(preview.answers);
	const has = (...reasons: string[]) => !!plan?.skipped?.some(({ reason }) => reasons.includes(reason));
	const optionsOf = (texts: Record<string, string>): [string, string][] => Object.entries(texts);

	/** Once asked, the currency stays asked: the answer takes away the reason for asking. */
	let asksCurrency = $state(false);
	$effect(() => {
		const hasColumn = preview.header?.columns?.some(({ field }) => field === 'currency');
		asksCurrency ||= !hasColumn || has('bad_currency') || !!plan?.sums?.some((sum) => !sum.currency);
	});
</script>

<div>
	{#each Object.keys(preview.states) as state (state)}
		<Choice
			label={w().state(state)}
			options={optionsOf(w().meanings)}
			bind:value={() => preview.states[state] ?? '', (meaning) => (preview.states[state] = meaning)}
		/>
	{/each}
	{#if answers.dates || has('ambiguous_date')}
		<Choice label={w().dates} options={optionsOf(w().dateOrders)} bind:value={answers.dates} />
	{/if}
	{#if answers.decimal || has('ambiguous_amount', 'bad_amount')}
		<Choice label={w().decimal} options={optionsOf(w().marks)} bind:value={answers.decimal} />
	{/if}
	{#if answers.day || plan?.undated || has('no_date')}
		<Field label={w().day} type="date" bind:value={answers.day} />
	{/if}
	{#if answers.rows || plan?.joined || has('no_number')}
		<Choice
			label={w().extent}
			options={optionsOf(w().extents)}
			bind:value={() => answers.rows || (plan?.rows ?? ''), (extent) => (answers.rows = extent)}
		/>
	{/if}
	{#if asksCurrency}
		<Field label={w().currency} bind:value={answers.currency} maxlength={3} />
	{/if}
	<Reading of={preview.people} bind:value={preview.reading} />
</div>

<style>
	div {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(min(100%, 15rem), 1fr));
		align-items: end;
		gap: 0.75rem 1rem;
	}
</style>
