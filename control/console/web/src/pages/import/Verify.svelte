<script lang="ts">
	import { onDestroy } from 'svelte';
	import { errorMessage } from '../../api/problem';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import Field from '../../parts/Field.svelte';
	import Fold from '../../parts/Fold.svelte';
	import { quote } from '../../text/quote';
	import { Job, type Choice } from './job.svelte';
	import RowMessages from './RowMessages.svelte';
	import { importWords as w } from './words';

	/** Compares where each link of the file leads on the old service and on an edge. The server does so
	 * while this page is open; for millions of links there is the command. */
	let {
		file,
		choice,
		from,
		edge,
		domain,
	}: { file: File; choice: Choice; from: string; edge: string; domain: string } = $props();

	// svelte-ignore state_referenced_locally -- another file is another component
	const job = new Job(file);
	// svelte-ignore state_referenced_locally -- it is a proposal
	let old = $state(from ? `https://${from}` : '');
	const address = $derived(/^(https?:\/\/|$)/.test(old.trim()) ? old.trim() : `https://${old.trim()}`);
	const command = $derived(
		[
			'suodi import verify',
			quote(file.name),
			'--old',
			quote(address || 'https://…'),
			'--edge',
			quote(edge),
			...(domain ? ['--host', quote(domain)] : []),
		].join(' '),
	);
	const shown = $derived(job.busy ? job.progress : job.result);

	onDestroy(() => void (job.busy && job.stop()));
</script>

<section>
	<h2>{w().verify}</h2>
	<p class="soft">{w().verifyHow}</p>
	<Field
		label={w().oldService}
		type="url"
		bind:value={old}
		placeholder="https://"
		error={job.error ? errorMessage(job.error) : undefined}
	/>
	<div class="go">
		<Button
			kind="second"
			disabled={!address}
			busy={job.busy !== ''}
			onclick={() => job.compare({ ...choice }, address)}
		>
			{w().compare}
		</Button>
		{#if job.busy}<Button onclick={() => job.stop()}>{w().stop}</Button>{/if}
		<span role="status">{shown ? w().compared(shown.unchanged + shown.failed, shown.failed) : ''}</span>
	</div>
	{#if shown}<RowMessages one={shown} file={file.name} title={w().differ} />{/if}
	<div class="many">
		<Fold title={w().many}>
			<pre>{command}</pre>
			<CopyButton text={command} name={w().copyCommand} />
		</Fold>
	</div>
</section>

<style>
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		justify-items: start;
		gap: 0.5rem;
		margin-top: 1.75rem;
	}
	section > :global(.field),
	.many {
		width: 100%;
		max-width: 40rem;
	}
	.go {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.75rem;
	}
	.many {
		margin-top: 1rem;
	}
	pre {
		margin: 0;
		padding: 0.75rem;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		background: var(--card);
		font: var(--code);
		white-space: pre-wrap;
	}
</style>
