<script lang="ts">
	import Button from '../../../parts/Button.svelte';
	import type { Directory, User } from './directory.svelte';
	import Invited from './Invited.svelte';
	import Person from './Person.svelte';
	import { peopleWords as w } from './words';

	/** The users, the open invitations and those who have left, in the same columns. */
	interface Props {
		directory: Directory;
		users: User[];
		onroles: (user: User) => void;
		onremove: (user: User) => void;
	}
	let { directory, users, onroles, onremove }: Props = $props();
</script>

<div class="head second" aria-hidden="true">
	{#each w().columns as column (column)}<span>{column}</span>{/each}
</div>
<ul>
	{#each users as user (user.id)}
		<Person
			{user}
			links={directory.linkCount(user.id)}
			seen={directory.lastSeen[user.id]}
			onroles={() => onroles(user)}
			onagain={() => void directory.inviteAgain(user)}
			onconfirm={() => void directory.confirmAddress(user)}
			onremove={() => onremove(user)}
		/>
	{/each}
	{#if !directory.search}
		{#each directory.invitations as invitation (invitation.id)}
			<Invited
				{invitation}
				onreplace={() => directory.replace(invitation)}
				onwithdraw={() => directory.withdraw(invitation)}
			/>
		{/each}
	{/if}
	{#each directory.formerUsers as user (user.id)}
		<Person
			{user}
			links={directory.linkCount(user.id)}
			heir={directory.heirName(user)}
			onroles={() => undefined}
			onagain={() => undefined}
			onconfirm={() => undefined}
			onremove={() => onremove(user)}
		/>
	{/each}
</ul>
{#if directory.cursor}
	<Button kind="bare" onclick={() => directory.readNextPage()}>{w().more}</Button>
{/if}

<style>
	.head,
	ul > :global(li) {
		display: grid;
		grid-template-columns: 13.5rem minmax(0, 3fr) minmax(0, 2fr) 8.5rem 3rem 2.75rem;
		align-items: center;
		gap: 0.25rem 1rem;
	}
	.head {
		padding-bottom: 0.375rem;
	}
	ul {
		border-top: 1px solid var(--line);
	}
	ul > :global(li) {
		min-height: 3.25rem;
		padding-block: 0.375rem;
		border-bottom: 1px solid var(--line);
	}
	ul > :global(li.left strong) {
		color: var(--soft);
	}
	ul :global(.who) {
		display: flex;
		align-items: center;
		gap: 0.625rem;
		min-width: 0;
	}
	ul :global(.who > div) {
		min-width: 0;
	}
	.head > :last-child,
	ul :global(.links) {
		text-align: end;
	}
	ul :global(.roles) {
		grid-column: span 2;
	}
	ul :global(.roles > p) {
		display: grid;
		grid-template-columns: minmax(0, 3fr) minmax(0, 2fr);
		gap: 1rem;
	}
	ul :global(.wide) {
		grid-column: span 3;
	}
	@media (max-width: 719px) {
		.head {
			display: none;
		}
		ul > :global(li) {
			grid-template-columns: minmax(0, 1fr) auto;
		}
		ul > :global(li > .menu) {
			grid-area: 1 / 2;
		}
		ul > :global(li > .links) {
			display: none;
		}
		ul :global(:is(.roles, .what, .seen, .ways)) {
			grid-column: 1 / -1;
			margin-inline-start: 2.375rem;
		}
		ul :global(.roles > p) {
			display: flex;
			flex-wrap: wrap;
			gap: 0 0.75rem;
		}
	}
</style>
