<script lang="ts">
	import { untrack } from 'svelte';
	import { errorMessage } from '../../api/problem';
	import { route } from '../../app/route.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import Tags from '../../parts/Tags.svelte';
	import { common } from '../../text/common';
	import Changes from './Changes.svelte';
	import { body, carryOut, hasPassed, preview, undo, type Job, type Target, type Verb } from './change';
	import { linksWords as w } from '../../subjects/link/listWords';

	/** Changes many links at once, after a preview. */
	let {
		verb,
		target,
		tag,
		ondone,
		onclose,
	}: { verb: Verb; target: Target; tag: string; ondone: () => void; onclose: () => void } = $props();

	let inputs = $state({ add: untrack(() => (tag ? [tag] : [])), remove: [] as string[], end: '', from: '', to: '' });
	let shown: Job | undefined = $state.raw();
	let busy = $state(false);
	let error: unknown = $state.raw();

	const asks = $derived(verb === 'tag' || verb === 'end' || verb === 'move');
	const edit = $derived(body(target, verb, inputs));

	$effect(() => {
		if (!asks) {
			void look();
		}
	});

	async function attempt(what: () => Promise<void>) {
		busy = true;
		error = undefined;
		try {
			await what();
		} catch (failed) {
			error = failed;
		}
		busy = false;
	}

	function missingInput(): string | undefined {
		if (verb === 'tag' && !inputs.add.length && !inputs.remove.length) {
			return w().needsTag;
		}
		return verb === 'move' && !inputs.to.trim() ? w().needsDestination : undefined;
	}

	async function look() {
		const missing = missingInput();
		error = missing && { detail: missing };
		if (!error) {
			await attempt(async () => void (shown = await preview(edit)));
		}
	}

	const change = () =>
		attempt(async () => {
			if (!shown) {
				return;
			}
			const job = await carryOut(edit, shown);
			const unreached = w().unreached(job.reaches_nobody ?? 0, job.reaches_some ?? 0);
			toasts.show([w().was(job.changed, w().did[verb]), unreached].filter(Boolean).join(' · '), async () => {
				try {
					const { changed, skipped, failed } = await undo(job);
					toasts.show(skipped + failed ? w().undoneSome(changed, skipped + failed) : w().undone);
					if (skipped + failed) {
						route.go('/links/edits'); // which names them
					}
				} catch (failed) {
					toasts.show(common().failed(errorMessage(failed)));
				}
				ondone();
			});
			ondone();
			onclose();
		});
</script>

<Dialog open title={w().ask[verb]} wide {onclose}>
	<p class="soft">{w().notice[verb]}</p>
	{#if asks}
		<!-- Any input makes the preview obsolete. -->
		<div class="inputs" oninput={() => (shown = undefined)}>
			{#if verb === 'tag'}
				<Tags
					autofocus
					label={w().addTags}
					bind:value={
						() => inputs.add,
						(value) => {
							inputs.add = value;
							shown = undefined;
						}
					}
				/>
				<Tags
					label={w().removeTags}
					bind:value={
						() => inputs.remove,
						(value) => {
							inputs.remove = value;
							shown = undefined;
						}
					}
				/>
			{:else if verb === 'end'}
				<Field
					label={w().endsOn}
					type="datetime-local"
					help={hasPassed(inputs.end) ? w().endsAtOnce : undefined}
					bind:value={inputs.end}
				/>
			{:else}
				<Field label={w().to} inputmode="url" placeholder="https://" bind:value={inputs.to} />
				<Field
					label={w().from}
					optional
					inputmode="url"
					placeholder="https://old.example/"
					help={w().fromHow}
					bind:value={inputs.from}
				/>
			{/if}
		</div>
	{/if}
	{#if shown}<Changes job={shown} />{/if}
	{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	{#snippet actions()}
		<Button kind="bare" onclick={onclose}>{verb === 'delete' ? w().keep : common().cancel}</Button>
		{#if shown && shown.changed > 0}
			<Button kind="main" {busy} onclick={change}>{w().links(w().goOn[verb], shown.changed)}</Button>
		{:else}
			<Button kind="main" {busy} disabled={shown !== undefined} onclick={look}>{w().preview}</Button>
		{/if}
	{/snippet}
</Dialog>

<style>
	.inputs {
		display: grid;
		grid-template-columns: repeat(auto-fit, minmax(15rem, 1fr));
		gap: 1rem;
	}
</style>
