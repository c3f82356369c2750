<script lang="ts">
	import { api, onceKey } from '../../api/client';
	import { errorMessage, fieldError, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { accountWords as w } from './words';

	let old = $state('');
	let next = $state('');
	let busy = $state(false);
	let error: unknown = $state.raw();
	let empty = $state(false);

	const has = $derived(session.me?.has_password);
	const wrong = $derived(statusOf(error) === 401 ? w().wrong : undefined);
	const refused = $derived(empty ? w().empty : fieldError(error, 'password'));

	async function change(event: SubmitEvent) {
		event.preventDefault();
		empty = !next;
		if (empty) {
			return;
		}
		busy = true;
		const answer = await settle(
			api.PATCH('/v1/me', {
				params: { header: { 'Idempotency-Key': onceKey() } },
				body: { password: next, current_password: old },
			}),
		);
		error = answer.error;
		if (statusOf(error) === 401) {
			await settle(api.GET('/v1/me')); // if the session has ended instead, this says so
		} else if (answer.data) {
			[old, next] = ['', ''];
			toasts.show(w().changed);
			session.me = answer.data;
		}
		busy = false;
	}
</script>

<form onsubmit={change}>
	<h2>{has ? w().password : w().choose}</h2>
	<input
		class="visually-hidden"
		type="text"
		autocomplete="username"
		value={session.me?.name}
		readonly
		tabindex="-1"
		aria-hidden="true"
	/>
	{#if has}<Field
			label={w().old}
			type="password"
			autocomplete="current-password"
			bind:value={old}
			error={wrong}
			oninput={() => (error = undefined)}
		/>{/if}
	<Field
		label={w().next}
		type="password"
		autocomplete="new-password"
		bind:value={next}
		error={refused}
		help={w().nextHelp}
		oninput={() => ([error, empty] = [undefined, false])}
	/>
	{#if error && !wrong && !refused}<Note kind="bad">{errorMessage(error)}</Note>{/if}
	<div><Button type="submit" {busy}>{has ? w().change : w().choose}</Button></div>
</form>

<style>
	form {
		position: relative;
		display: grid;
		gap: 1rem;
		max-width: 27rem;
		margin-top: 2.25rem;
	}
</style>
