<script lang="ts">
	import { api, onceKey, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { applicantWords as w } from './applicantWords';

	/** Those who have signed in at a provider and wait for an owner's approval. */
	type Applicant = Schemas['ApplicantBody'];

	let applicants: Applicant[] = $state.raw([]);
	let error: unknown = $state.raw();
	let busy = $state(false);

	void read();

	async function read() {
		const answer = await settle(api.GET('/v1/applicants'));
		applicants = answer.data?.applicants ?? applicants;
		error = answer.error;
	}

	const about = (one: Applicant) => ({ params: { path: { id: one.id }, header: { 'Idempotency-Key': onceKey() } } });

	async function approve(one: Applicant) {
		busy = true;
		const answer = await settle(api.POST('/v1/applicants/{id}/approve', about(one)));
		if (answer.data) {
			toasts.show(w().approved(answer.data.name));
		}
		await finish(answer.error);
	}

	async function decline(one: Applicant) {
		busy = true;
		const answer = await settle(api.DELETE('/v1/applicants/{id}', about(one)));
		await finish(answer.error);
	}

	async function finish(failure: unknown) {
		await read();
		error = failure ?? error;
		busy = false;
	}
</script>

{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
{#if applicants.length}
	<h2>{w().title}</h2>
	<p class="second">{w().how}</p>
	<ul>
		{#each applicants as one (one.id)}
			{@const address = escapeControls(one.address ?? w().noAddress)}
			<li>
				<div>
					<strong>{address}</strong>
					{#if one.address && !one.address_confirmed}{w().unconfirmed}{/if}
					<p class="second">{escapeControls(one.name)} · {one.provider}</p>
					{#if one.user}<Note>{w().becomes(escapeControls(one.user_name ?? one.user))}</Note>{/if}
				</div>
				<Button kind="bare" label={`${w().decline} ${address}`} disabled={busy} onclick={() => decline(one)}>
					{w().decline}
				</Button>
				<Button label={`${w().approve} ${address}`} disabled={busy} onclick={() => approve(one)}>
					{w().approve}
				</Button>
			</li>
		{/each}
	</ul>
{/if}

<style>
	h2 {
		margin-top: 2rem;
	}
	ul {
		margin-top: 0.75rem;
		border-top: 1px solid var(--line);
	}
	li {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 1rem;
		padding-block: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
	li > div {
		flex: 1;
		min-width: 12rem;
		overflow-wrap: anywhere;
	}
</style>
