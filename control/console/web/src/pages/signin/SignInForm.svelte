<script lang="ts">
	import { onMount, tick } from 'svelte';
	import { api, type Problem } from '../../api/client';
	import { errorMessage, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { hasPasskeys, usePasskey } from '../../app/passkey';
	import { session } from '../../app/session.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { ways } from './ways.svelte';
	import { passwordWords } from '../../text/passwordWords';
	import { signInWords as w } from './words';

	type Input = HTMLInputElement | HTMLTextAreaElement | undefined;

	/** Whoever signs in again does it as before. */
	let byToken = $state(session.me?.kind === 'service');
	let user = $state(session.me?.kind === 'user' ? session.me.name : '');
	/** A password or a token. */
	let secret = $state('');
	let shown = $state(false);
	let busy = $state(false);
	let wrongUser: string | undefined = $state();
	let error: string | undefined = $state();
	/** What went wrong, if it was not the password or token. */
	let failure: unknown = $state.raw();
	let name: Input = $state();
	let input: Input = $state();

	const focus = () => (byToken || user ? input : name)?.focus();
	onMount(focus);
	void ways.read();
	/** Passwords do not work here. */
	const provided = $derived(!byToken && ways.known?.only);

	async function change() {
		byToken = !byToken;
		[secret, error, wrongUser] = ['', undefined, undefined];
		await tick();
		focus();
	}

	async function signIn(event: SubmitEvent) {
		event.preventDefault();
		wrongUser = byToken || user.trim() ? undefined : w().noName;
		error = secret.trim() ? undefined : byToken ? w().empty : w().noPassword;
		if (wrongUser || error) {
			(wrongUser ? name : input)?.focus();
			return;
		}
		busy = true;
		const failed = await session.signIn(byToken ? secret : { user: user.trim(), password: secret });
		busy = false;
		const refusal = byToken ? w().wrong : w().wrongPassword;
		error = statusOf(failed) === 401 ? refusal : undefined;
		failure = error ? undefined : failed;
	}

	async function forgotten() {
		wrongUser = user.trim() ? undefined : w().noName;
		if (!wrongUser) {
			const answer = await settle(api.POST('/v1/sessions/forgotten', { body: { user: user.trim() } }));
			error = answer.error ? errorMessage(answer.error) : undefined;
			if (!error) {
				toasts.show(w().sent);
			}
		}
	}

	async function withPasskey() {
		const answer = await usePasskey();
		const failed = answer.data ? await session.signIn(answer.data) : answer.error;
		error = failed ? ((failed as Problem).detail ?? errorMessage(failed)) : undefined;
	}
</script>

<form onsubmit={signIn}>
	{#if ways.known?.left}<Note title={session.expired ? '' : w().left}>
			{w().ask(ways.known.ask && escapeControls(ways.known.ask))}
		</Note>{/if}
	{#if ways.known?.problem}<Note kind="bad">{escapeControls(ways.known.problem)}</Note>{/if}
	{#if !byToken}
		<!-- A page with something typed stays as it is: the provider's opens beside it. -->
		{#each ways.known?.providers ?? [] as way, i (way.name)}
			<Button
				kind={provided && i === 0 ? 'main' : 'second'}
				large
				href={way.path}
				target={session.expired ? '_blank' : '_self'}
			>
				{w().through(escapeControls(way.title))}
			</Button>
		{/each}
	{/if}
	{#if provided}
		<p class="soft">{w().only}</p>
	{:else}
		{#if !byToken}
			<Field
				label={w().name}
				bind:value={user}
				bind:input={name}
				autocomplete="username"
				large
				error={wrongUser}
				oninput={() => (wrongUser = error = undefined)}
			/>
		{/if}
		<Field
			label={byToken ? w().token : w().password}
			bind:value={secret}
			bind:input
			type={shown ? 'text' : 'password'}
			autocomplete="current-password"
			large
			code={byToken}
			error={error ?? (failure ? errorMessage(failure) : undefined)}
			oninput={() => (error = failure = undefined)}
		>
			<button type="button" class="second" aria-pressed={shown} onclick={() => (shown = !shown)}>
				{shown ? passwordWords().hide : passwordWords().show}
			</button>
		</Field>
		<Button kind="main" type="submit" large {busy}>{w().signIn}</Button>
		{#if hasPasskeys && !byToken}<Button icon="finger" large onclick={withPasskey}>{w().withPasskey}</Button>{/if}
		{#if ways.known?.mail && !byToken}<Button kind="bare" onclick={forgotten}>{w().forgotten}</Button>{/if}
	{/if}
	<Button kind="bare" onclick={change}>{byToken ? w().byName : w().byToken}</Button>
</form>

<style>
	form {
		display: grid;
		gap: 0.75rem;
	}
	.second {
		min-height: 2.75rem;
		padding: 0 0.125rem 0 0.75rem;
		border: 0;
		background: none;
	}
</style>
