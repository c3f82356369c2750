<script lang="ts">
	import { errorMessage } from '../../../api/problem';
	import { route } from '../../../app/route.svelte';
	import { session } from '../../../app/session.svelte';
	import { catalog } from '../../../catalog/catalog.svelte';
	import { spaces } from '../../../catalog/spaces.svelte';
	import { templates } from '../../../catalog/templates.svelte';
	import Button from '../../../parts/Button.svelte';
	import Dialog from '../../../parts/Dialog.svelte';
	import Empty from '../../../parts/Empty.svelte';
	import Field from '../../../parts/Field.svelte';
	import Loading from '../../../parts/Loading.svelte';
	import Note from '../../../parts/Note.svelte';
	import { common } from '../../../text/common';
	import { number } from '../../../text/format';
	import { Directory, type User } from './directory.svelte';
	import Invite from './Invite.svelte';
	import PeopleList from './PeopleList.svelte';
	import Ready from './Ready.svelte';
	import Remove from './Remove.svelte';
	import Roles from './Roles.svelte';
	import Spaces from './Spaces.svelte';
	import { peopleWords as w } from './words';

	/** A list with more people than this can be searched. */
	const shortList = 20;

	const directory = new Directory();

	/** On a phone, the form for invitations is opened with a button. */
	let inviting = $state(route.query.has('space'));
	let editedUser: User | undefined = $state.raw();
	let leavingUser: User | undefined = $state.raw();

	const users = $derived(directory.users ?? []);
	/** Whoever is signed in with the admin token is not a user, but runs everything all the same. */
	const listedUsers = $derived.by(() => {
		if (session.me?.kind !== 'service' || directory.search) {
			return users;
		}
		return [{ ...session.me, roles: [{ role: 'owner' }] } as unknown as User, ...users];
	});
	const userCount = $derived(number(listedUsers.length) + (directory.cursor ? '+' : ''));

	catalog.load();
	templates.load();
	void spaces.read();
	refresh();
	void directory.countLinks();

	function refresh(): void {
		void directory.read();
	}

	function afterRemoval(user: User): void {
		if (user.id === session.me?.id) {
			void session.signOut();
		} else {
			refresh();
		}
	}

	function closeFreshLink(): void {
		directory.freshLink = undefined;
	}
</script>

<div class="people">
	<div>
		<header>
			<h2>{w().title}</h2>
			{#if directory.users}
				<span class="soft">{w().count(userCount, spaces.all.length)}</span>
			{/if}
			<span class="open">
				<Button kind="main" icon="plus" onclick={() => (inviting = !inviting)}>{w().invite.title}</Button>
			</span>
		</header>
		{#if directory.error}<Note kind="bad">{errorMessage(directory.error)}</Note>{/if}
		{#if users.length > shortList || directory.search}
			<div class="find">
				<Field label={w().find} type="search" bind:value={directory.search} oninput={refresh} />
			</div>
		{/if}
		{#if !directory.users}
			{#if !directory.error}<Loading />{/if}
		{:else if listedUsers.length || directory.formerUsers.length}
			<PeopleList
				{directory}
				users={listedUsers}
				onroles={(user) => (editedUser = user)}
				onremove={(user) => (leavingUser = user)}
			/>
		{:else}
			<Empty title={w().nobody} />
		{/if}
		<Spaces {users} links={directory.linksBySpace} onchange={refresh} />
	</div>
	<aside class:inviting><Invite codes={directory.codes} oninvited={refresh} /></aside>
</div>

{#if editedUser}
	<Roles codes={directory.codes} user={editedUser} onsaved={refresh} onclose={() => (editedUser = undefined)} />
{/if}
{#if leavingUser}
	{@const user = leavingUser}
	<Remove {user} onremoved={() => afterRemoval(user)} onclose={() => (leavingUser = undefined)} />
{/if}
{#if directory.freshLink}
	<Dialog open title={directory.freshLink.title} onclose={closeFreshLink}>
		{#if directory.freshLink.explanation}<p>{directory.freshLink.explanation}</p>{/if}
		<Ready invitation={directory.freshLink.invitation} />
		{#snippet actions()}<Button onclick={closeFreshLink}>{common().close}</Button>{/snippet}
	</Dialog>
{/if}

<style>
	.people {
		display: grid;
		grid-template-columns: minmax(0, 1fr) 23.5rem;
		align-items: start;
		gap: 3rem;
	}
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: baseline;
		gap: 0.25rem 1rem;
		margin-bottom: 0.75rem;
	}
	.open {
		display: none;
		margin-inline-start: auto;
	}
	.find {
		max-width: 21rem;
		margin-bottom: 0.75rem;
	}
	@media (max-width: 1199px) {
		.people {
			grid-template-columns: minmax(0, 1fr);
			gap: 1.25rem;
		}
		.open {
			display: block;
		}
		aside {
			display: none;
			grid-row: 1;
			max-width: 27rem;
		}
		aside.inviting {
			display: block;
		}
	}
</style>
