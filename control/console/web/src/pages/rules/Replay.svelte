<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import FileButton from '../../parts/FileButton.svelte';
	import Note from '../../parts/Note.svelte';
	import ReplayReport from './ReplayReport.svelte';
	import { replayWords as w } from './replayWords';

	/** Runs a dropped access log through the active version and the draft. */
	let { name, source, valid }: { name: string; source: string; valid: boolean } = $props();

	const maxMegabytes = 8;

	let log: File | undefined = $state.raw();
	let report: Schemas['ReplayReport'] | undefined = $state.raw();
	/** The draft that the report is about. */
	let tried = $state('');
	let busy = $state(false);
	let fault: 'tooLarge' | 'unreadable' | undefined = $state();
	let error: unknown = $state.raw();

	/** Resolves to undefined for what cannot be read, such as a dropped folder. */
	function inBase64(file: File): Promise<string | undefined> {
		return new Promise((resolve) => {
			const reader = new FileReader();
			reader.onload = () => resolve((reader.result as string).split(',')[1] ?? '');
			reader.onerror = () => resolve(undefined);
			reader.readAsDataURL(file);
		});
	}

	async function run(file: File | undefined): Promise<void> {
		if (!file || busy) {
			return;
		}
		log = file;
		report = error = undefined;
		fault = file.size > maxMegabytes * 2 ** 20 ? 'tooLarge' : undefined;
		if (fault) {
			return;
		}
		busy = true;
		tried = source;
		const content = await inBase64(file);
		if (content === undefined) {
			fault = 'unreadable';
		} else {
			const body = { source: tried, log: content };
			const answer = await settle(api.POST('/v1/filters/{name}/try', { params: { path: { name } }, body }));
			report = answer.data;
			error = answer.error;
		}
		busy = false;
	}

	function drop(event: DragEvent): void {
		event.preventDefault();
		void run(event.dataTransfer?.files[0]);
	}
</script>

<section aria-labelledby="replay" ondragover={(event) => event.preventDefault()} ondrop={drop}>
	<h2 id="replay">{w().title}</h2>
	<p class="second">{w().how(maxMegabytes)}</p>
	<FileButton label={w().choose} accept="" icon="list" chosen={log?.name} disabled={busy || !valid} onfile={run} />
	{#if busy}<p class="soft" role="status">{w().working}</p>{/if}
	{#if fault}<Note kind="bad">{fault === 'tooLarge' ? w().tooLarge(maxMegabytes) : w().unreadable}</Note>{/if}
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#if report && tried !== source}
		<Note title={w().stale}>
			<Button disabled={!valid} onclick={() => run(log)}>{w().again}</Button>
		</Note>
	{/if}
	{#if report}<ReplayReport {report} />{/if}
</section>

<style>
	section {
		display: grid;
		grid-template-columns: minmax(0, 1fr);
		gap: 0.5rem;
		padding-top: 1.25rem;
		border-top: 1px solid var(--line);
	}
</style>
