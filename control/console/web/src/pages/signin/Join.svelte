<script lang="ts">
	import { api, type Schemas } from '../../api/client';
	import { errorMessage, fieldError, statusOf } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { addPasskey, hasPasskeys, makesPasskeys } from '../../app/passkey';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Field from '../../parts/Field.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import Front from './Front.svelte';
	import { joinWords as w } from './joinWords';

	/** Accepts an invitation: asks for a name and a passkey or a password, and signs in. */

	let code = '';
	let invitation: Schemas['InvitationBody'] | undefined = $state.raw();
	/** Why the invitation cannot be read. */
	let unread: unknown = $state.raw();
	let name = $state('');
	let password = $state('');
	let shown = $state(false);
	let busy = $state(false);
	let error: unknown = $state.raw();
	let empty = $state(false);
	let byPasskey = $state(false);
	/** The invitation is accepted, but there is no passkey yet. */
	let joined = $state(false);
	const device = matchMedia('(pointer: coarse)').matches ? 'phone' : 'computer';

	const place = $derived(
		escapeControls(
			[invitation?.space_title || invitation?.role?.space, invitation?.role?.domain].filter(Boolean).join(' · '),
		),
	);
	const inviter = $derived(escapeControls(invitation?.created_by_name ?? ''));
	const wrongName = $derived(empty && !name.trim() ? w().noName : fieldError(error, 'name'));
	const wrongPassword = $derived(empty && !password ? w().noPassword : fieldError(error, 'password'));

	void makesPasskeys().then((yes) => (byPasskey = yes));
	take();
	$effect(() => {
		document.title = `${w().join} · ${common().product}`;
	});

	/** Reads the code in the address, and takes it out of there: it is as good as a password. A page that is loaded
	 * again finds it in the history's state, which browsers send to nobody. */
	function take() {
		code = location.hash.slice(1) || ((history.state as { invitation?: string } | null)?.invitation ?? '');
		history.replaceState({ invitation: code }, '', '/join');
		void read();
	}

	async function read() {
		[invitation, unread] = [undefined, undefined];
		const answer = await settle(api.POST('/v1/invitations/read', { body: { code } }));
		[invitation, unread] = [answer.data, answer.error];
		name = answer.data?.name ?? name;
	}

	async function accept(event: SubmitEvent) {
		event.preventDefault();
		empty = !(byPasskey || password) || !name.trim();
		if (empty) {
			return;
		}
		busy = true;
		const by = byPasskey ? { passkey: true } : { password };
		error = joined
			? undefined
			: (
					await settle(
						api.POST('/v1/invitations/accept', {
							body: { code, ...by, ...(invitation?.user ? {} : { name: name.trim() }) },
						}),
					)
				).error;
		if (!error) {
			error = byPasskey
				? await addPasskey()
				: joined
					? (await settle(api.PATCH('/v1/me', { body: { password } }))).error
					: undefined;
			joined = true;
		}
		if (!error) {
			session.restart();
		} else if (statusOf(error) === 410) {
			[invitation, unread] = [undefined, error];
		}
		busy = false;
	}
</script>

<svelte:window onhashchange={() => location.hash && take()} />

<Front>
	{#if invitation}
		{@const role = invitation.role}
		<p class="soft by">{role ? w().invites(inviter) : w().forgotten(inviter)}</p>
		{#if role}
			{@const groups = invitation.groups && role.role !== 'viewer'}
			<h1>{role.role === 'viewer' ? w().look(place) : groups ? w().groups(place) : w().make(place)}</h1>
			<ul>
				{#each [...(groups ? [w().canGroups] : []), ...w().can[role.role]] as can (can)}<li>
						<Icon name="check" />{can}
					</li>{/each}
			</ul>
		{:else}
			<h1>{w().choose(escapeControls(invitation.name))}</h1>
			<p class="soft ends">{w().ends}</p>
		{/if}
		{#if session.wasSignedIn}<div class="other"><Note>{w().other}</Note></div>{/if}
		<form onsubmit={accept}>
			{#if role && !joined}
				<Field
					label={w().name}
					bind:value={name}
					large
					autocomplete="username"
					maxlength={200}
					help={w().nameHelp}
					error={wrongName}
					oninput={() => (error = undefined)}
				/>
			{/if}
			{#if !byPasskey}
				<Field
					label={w().password}
					bind:value={password}
					large
					type={shown ? 'text' : 'password'}
					autocomplete="new-password"
					help={w().passwordHelp}
					error={wrongPassword}
					oninput={() => (error = undefined)}
				>
					<button type="button" class="second" aria-pressed={shown} onclick={() => (shown = !shown)}>
						{shown ? w().hide : w().show}
					</button>
				</Field>
			{/if}
			{#if error && !wrongName && !wrongPassword}<Note kind="bad">{errorMessage(error)}</Note>{/if}
			<div class="ways">
				<Button kind="main" type="submit" icon={byPasskey ? 'finger' : undefined} large {busy}>
					{byPasskey ? w().here[device] : w().join}
				</Button>
				{#if byPasskey}<p class="second">{w().hereHow}</p>{/if}
				{#if hasPasskeys}<Button
						kind="bare"
						onclick={() => ([byPasskey, error, empty] = [!byPasskey, undefined, false])}
					>
						{byPasskey ? w().usePassword : w().usePasskey}
					</Button>{/if}
			</div>
		</form>
	{:else if unread}
		{@const status = statusOf(unread)}
		{#if status === 410 || status === 422}
			<Empty whole title={status === 410 ? w().spent : w().cut}>
				{status === 410 ? w().spentHow : w().cutHow}
			</Empty>
			<p class="soft">{w().already} <a class="way" href="/" target="_self">{w().signIn}</a></p>
		{:else}
			<Note kind="bad">{errorMessage(unread)}</Note>
			<p class="again"><Button onclick={read}>{common().again}</Button></p>
		{/if}
	{:else}
		<Loading rows={4} />
	{/if}
</Front>

<style>
	.by {
		font: var(--large);
	}
	h1 {
		margin-bottom: 1rem;
		font: var(--first);
	}
	ul {
		border-top: 1px solid var(--line);
	}
	li {
		display: flex;
		align-items: center;
		gap: 0.75rem;
		min-height: 2.75rem;
		border-bottom: 1px solid var(--line);
	}
	li > :global(svg) {
		color: var(--accent);
	}
	.other,
	.again {
		margin-top: 1.25rem;
	}
	form {
		display: grid;
		gap: 1.25rem;
		margin-top: 1.75rem;
	}
	.ways {
		display: grid;
		gap: 0.5rem;
		text-align: center;
	}
	button.second {
		min-height: 2.75rem;
		padding: 0 0.125rem 0 0.75rem;
		border: 0;
		background: none;
	}
</style>
