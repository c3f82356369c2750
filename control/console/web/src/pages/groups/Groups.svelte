<script lang="ts">
	import { onMount } from 'svelte';
	import { api } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { route } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import { keepFresh } from '../../app/visible';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Fold from '../../parts/Fold.svelte';
	import Note from '../../parts/Note.svelte';
	import State from '../../parts/State.svelte';
	import Code from './Code.svelte';
	import FormDialog from '../../parts/FormDialog.svelte';
	import { byName, countDue, isClosed, type LiveCode, type Preset } from '../../subjects/group/groups';
	import Kinds from './Kinds.svelte';
	import NewCode from './NewCode.svelte';
	import Tabs from '../../subjects/group/Tabs.svelte';
	import { groupWords as w } from '../../subjects/group/words';

	let codes: LiveCode[] | undefined = $state.raw();
	let presets: Preset[] = $state.raw([]);
	let error: unknown = $state.raw();
	let adding = $state(route.query.has('new'));
	let naming = $state(false);
	let renewing = $state(false);

	/** Only groups that need a new code are shown. */
	let urgent = $state(false);

	const dues = (code: LiveCode) => (code.slots ?? []).filter((s) => s.due).length;
	const open = $derived(byName(codes ?? []).filter((c) => !isClosed(c) && (!urgent || dues(c))));
	const closed = $derived((codes ?? []).filter(isClosed));
	const due = $derived(countDue(codes ?? []));

	async function read() {
		const { data, error: wrong } = await settle(api.GET('/v1/live-codes'));
		codes = data?.live_codes ?? codes;
		presets = data?.presets ?? presets;
		error = wrong;
	}
	onMount(() => keepFresh(() => void read()));

	async function renew() {
		const { error: wrong } = await settle(api.POST('/v1/live-links/renew'));
		if (!wrong) {
			toasts.show(w().renewed);
		}
		return wrong;
	}
</script>

<Tabs {codes} />
<header>
	<h1>{w().title}</h1>
	{#if due.codes || due.crowded}<Button kind="bare" pressed={urgent} onclick={() => (urgent = !urgent)}>
			<State kind="soon">{w().due(due.codes, due.crowded)}</State>
		</Button>{/if}
	{#if session.may('create-live-code') && !adding}<div class="actions">
			<Button kind="main" icon="plus" onclick={() => (adding = true)}>{w().add}</Button>
		</div>{/if}
</header>
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if adding}
	<NewCode
		codes={codes ?? []}
		{presets}
		ondone={() => {
			adding = false;
			route.set({ new: '', made: '', kind: '', invite: '' });
			void read();
		}}
	/>
{:else if codes?.length === 0}
	<Empty title={w().none}>{w().noneHow}</Empty>
{/if}

{#snippet list(some: LiveCode[])}
	{#each some as code (code.domain + '/' + code.slug)}
		<Code {code} {urgent} codes={codes ?? []} {presets} onchange={read} onerror={(wrong) => (error = wrong)} />
	{/each}
{/snippet}
{@render list(open)}
{#if codes?.length}<p class="second">{w().shownHow}</p>{/if}
{#if closed.length}<Fold title={w().closedOnes} summary={String(closed.length)}>{@render list(closed)}</Fold>{/if}
<footer>
	{#if session.may('renew-live-links')}
		<Button kind="bare" onclick={() => (naming = true)}>{w().manage}</Button>
		{#if codes?.length}<Button kind="bare" onclick={() => (renewing = true)}>{w().renew}</Button>{/if}
	{/if}
</footer>
{#if renewing}<FormDialog
		title={w().renewAsk}
		how={w().renewHow}
		verb={w().renew}
		done={renew}
		onclose={() => (renewing = false)}
	/>{/if}
{#if naming}
	<Kinds
		{presets}
		onclose={() => {
			naming = false;
			void read();
		}}
	/>
{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 1rem;
	}
	header > :global(.bare) {
		margin-inline-start: -0.625rem;
	}
	.actions {
		margin-inline-start: auto;
	}
	footer {
		display: flex;
		flex-wrap: wrap;
		margin: 1rem 0 0 -0.625rem;
	}
</style>
