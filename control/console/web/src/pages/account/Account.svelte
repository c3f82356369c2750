<script lang="ts">
	import { api } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import { spaces } from '../../catalog/spaces.svelte';
	import Button from '../../parts/Button.svelte';
	import Initials from '../../parts/Initials.svelte';
	import Note from '../../parts/Note.svelte';
	import { escapeControls } from '../../text/format';
	import { does, where } from '../../subjects/access/roles';
	import Tokens from '../../subjects/access/Tokens.svelte';
	import Details from './Details.svelte';
	import Passkeys from './Passkeys.svelte';
	import Password from './Password.svelte';
	import Phone from './Phone.svelte';
	import Sessions from './Sessions.svelte';
	import { accountWords as w } from './words';

	/** How often the list of sessions was changed from here. */
	let changes = $state(0);
	let changing = $state(false);
	let error: unknown = $state.raw();
	const me = $derived(session.me);

	/** Invites whoever runs everything with a token to have an account, too. */
	async function makeAccount() {
		const answer = await settle(api.POST('/v1/invitations', { body: { role: 'owner', expires_in: 600 } }));
		error = answer.error;
		if (answer.data) {
			location.assign(`/join${new URL(answer.data.url).hash}`);
		}
	}
	if (session.me?.roles?.some((role) => role.space)) {
		spaces.load();
	}
</script>

<div class="account">
	{#if me?.kind === 'user'}
		<h1>{w().title}</h1>
		<section class="who">
			<Initials text={me.initials} />
			<div>
				<strong>{escapeControls(me.name)}</strong>
				{#if me.address}<p class="second">{escapeControls(me.address)}</p>{/if}
				{#each me.roles ?? [] as role, i (i)}<p class="second">{does(role)} · {where(role)}</p>{/each}
				<Button onclick={() => (changing = true)}>{w().details}</Button>
			</div>
		</section>
	{/if}
	{#if me?.kind === 'service' && session.may('put-user')}
		<Note title={w().noAccount}>{w().noAccountHow}</Note>
		{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
		<div class="make"><Button kind="main" onclick={makeAccount}>{w().makeAccount}</Button></div>
	{/if}
	{#if changing}<Details onclose={() => (changing = false)} />{/if}
	{#key changes}<Sessions />{/key}
	<Phone onsignedin={() => changes++} />
	{#if me?.kind === 'user'}
		<Passkeys />
		<Password />
		<section><Tokens own /></section>
	{/if}
</div>

<style>
	.account {
		max-width: 40rem;
	}
	.account :global(ul) {
		margin-block: 0.75rem;
		border-top: 1px solid var(--line);
	}
	.account :global(li) {
		display: flex;
		align-items: center;
		justify-content: space-between;
		gap: 1rem;
		padding-block: 0.75rem;
		border-bottom: 1px solid var(--line);
	}
	.account > :global(section:not(.who)) {
		margin-top: 2.25rem;
	}
	.who :global(button) {
		margin-top: 0.5rem;
	}
	.make {
		margin-block: 0.75rem 1.75rem;
	}
	.who {
		display: flex;
		gap: 0.75rem;
		margin-block: 1rem 1.75rem;
	}
</style>
