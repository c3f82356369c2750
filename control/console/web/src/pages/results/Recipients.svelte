<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toasts } from '../../app/toast.svelte';
	import { keepFresh } from '../../app/visible';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls, listed } from '../../text/format';
	import RecipientsDialog from './RecipientsDialog.svelte';
	import { recipientWords as w } from './recipientWords';

	/** Says who gets a campaign's report on Mondays, and whom it did not reach. */
	let { name, editing = $bindable() }: { name: string; editing: boolean } = $props();

	let recipients: Schemas['RecipientsBody'] | undefined = $state.raw();
	let error: unknown = $state.raw();

	/** Why the recipients are unknown. It matters only to somebody who wants to change them. */
	let readError: unknown = $state.raw();

	const names = $derived.by(() => {
		const chosen = recipients?.webhooks ?? [];
		const hooks = (recipients?.choices ?? []).filter(
			(hook) => !hook.paused && (hook.always || chosen.includes(hook.name)),
		);
		return [...(recipients?.mail ?? []), ...hooks.map((hook) => hook.name)];
	});

	async function read(): Promise<void> {
		const answer = await settle(api.GET('/v1/campaigns/{name}/recipients', { params: { path: { name } } }));
		recipients = answer.data ?? recipients;
		readError = answer.error;
	}
	$effect(() => keepFresh(() => void read()));

	async function send(): Promise<void> {
		error = (await settle(api.POST('/v1/campaigns/{name}/report', { params: { path: { name } } }))).error;
		if (!error) {
			toasts.show(w().sent);
		}
	}
</script>

{#if names.length}
	<p class="soft">
		{w().reportsTo}
		{escapeControls(listed(names))}
		<Button kind="bare" onclick={() => (editing = true)}>{w().change}</Button>
		<Button kind="bare" onclick={send}>{w().sendNow}</Button>
	</p>
{/if}
{#each recipients?.failures ?? [] as failure (failure.address)}
	<Note title={w().failed(failure.address)}>{failure.error}</Note>
{/each}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if editing && recipients}
	<RecipientsDialog {name} {recipients} onsave={(saved) => (recipients = saved)} onclose={() => (editing = false)} />
{:else if editing && readError}
	<Note kind="bad">{errorMessage(readError)}</Note>
{/if}

<style>
	p {
		margin-bottom: 0.75rem;
		overflow-wrap: anywhere;
	}
	@media print {
		p {
			display: none;
		}
	}
</style>
