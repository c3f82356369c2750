<script lang="ts">
	import { api, type Schemas } from '../../../api/client';
	import { errorMessage } from '../../../api/problem';
	import { settle } from '../../../api/settle';
	import { route } from '../../../app/route.svelte';
	import { session } from '../../../app/session.svelte';
	import { toasts } from '../../../app/toast.svelte';
	import { catalog } from '../../../catalog/catalog.svelte';
	import { spaces } from '../../../catalog/spaces.svelte';
	import { templates } from '../../../catalog/templates.svelte';
	import Button from '../../../parts/Button.svelte';
	import Dialog from '../../../parts/Dialog.svelte';
	import Empty from '../../../parts/Empty.svelte';
	import Field from '../../../parts/Field.svelte';
	import Initials from '../../../parts/Initials.svelte';
	import Loading from '../../../parts/Loading.svelte';
	import Note from '../../../parts/Note.svelte';
	import State from '../../../parts/State.svelte';
	import { common } from '../../../text/common';
	import { day, daysUntil, escapeControls, number } from '../../../text/format';
	import { isClosed, type LiveCode } from '../../../subjects/group/groups';
	import Invite from './Invite.svelte';
	import Person from './Person.svelte';
	import Ready from './Ready.svelte';
	import Remove from './Remove.svelte';
	import { does, where } from '../../../subjects/access/roles';
	import Roles from './Roles.svelte';
	import Spaces from './Spaces.svelte';
	import { peopleWords as w } from './words';

	type User = Schemas['UserBody'];
	type Invitation = Schemas['InvitationBody'];

	/** People from which on they can be searched. */
	const many = 20;

	let users: User[] | undefined = $state.raw();
	let left: User[] = $state.raw([]);
	let invitations: Invitation[] = $state.raw([]);
	/** When users last used Suodi, by id. */
	let seen: Record<string, string> = $state.raw({});
	/** How many links people have made, and spaces have, by id and name. */
	let links: Record<'person' | 'space', Record<string, number>> = $state.raw({ person: {}, space: {} });
	/** For those who may be given one. */
	let codes: LiveCode[] = $state.raw([]);
	let cursor: string | undefined = $state();
	let part = $state('');
	let turn = 0;
	let error: unknown = $state.raw();

	/** On a phone, the form is opened with a button. */
	let inviting = $state(route.query.has('space'));
	let changed: User | undefined = $state.raw();
	let leaving: User | undefined = $state.raw();
	/** A link that was just made for somebody who is in the list. */
	let ready: { title: string; how: string; invitation: Schemas['NewInvitationBody'] } | undefined = $state.raw();

	const here = $derived(users ?? []);
	/** Whoever is signed in with the admin token is not a user, but runs everything all the same. */
	const all = $derived(
		session.me?.kind === 'service' && !part
			? [{ ...session.me, roles: [{ role: 'owner' }] } as unknown as User, ...here]
			: here,
	);
	const names = $derived(Object.fromEntries([...here, ...left].map((user) => [user.id, user.name])));

	catalog.load();
	templates.load();
	void spaces.read();
	void read();
	void count();

	async function count() {
		const of = async (of: 'person' | 'space') => {
			const { data } = await settle(api.GET('/v1/links/values', { params: { query: { of, limit: 1000 } } }));
			return Object.fromEntries((data?.values ?? []).map((one) => [one.value, one.links]));
		};
		links = { person: await of('person'), space: await of('space') };
	}

	/** The number of somebody's links, with those that colleagues left them. */
	const linksOf = (id: string): number =>
		left.filter((one) => one.heir === id).reduce((sum, one) => sum + linksOf(one.id), links.person[id] ?? 0);

	async function read() {
		const mine = ++turn;
		const q = part.trim() ? { q: part.trim() } : {};
		const [now, gone, open, sessions, live] = await Promise.all([
			settle(api.GET('/v1/users', { params: { query: q } })),
			settle(api.GET('/v1/users', { params: { query: { left: true, limit: 100, ...q } } })),
			settle(api.GET('/v1/invitations')),
			settle(api.GET('/v1/sessions')),
			settle(api.GET('/v1/live-codes')),
		]);
		if (mine !== turn) {
			return;
		}
		users = now.data?.users ?? users;
		codes = live.data?.live_codes?.filter((code) => !isClosed(code)) ?? codes;
		cursor = now.data?.next_cursor;
		left = gone.data?.users ?? left;
		invitations = open.data?.invitations ?? invitations;
		const last: Record<string, string> = {};
		for (const { user, last_used_at, created_at } of sessions.data?.sessions ?? []) {
			const at = last_used_at ?? created_at ?? '';
			if (user && at > (last[user] ?? '')) {
				last[user] = at;
			}
		}
		seen = last;
		error = now.error ?? open.error;
	}

	async function more() {
		const answer = await settle(
			api.GET('/v1/users', {
				params: { query: { ...(cursor ? { cursor } : {}), ...(part.trim() ? { q: part.trim() } : {}) } },
			}),
		);
		users = [...here, ...(answer.data?.users ?? [])];
		cursor = answer.data?.next_cursor;
		error = answer.error;
	}

	/** Gives somebody a link to choose a new password with. */
	async function again(user: User) {
		const answer = await settle(api.POST('/v1/invitations', { body: { user: user.id } }));
		error = answer.error;
		if (answer.data) {
			const name = escapeControls(user.name);
			ready = { title: w().newWay(name), how: w().againHow(name), invitation: answer.data };
			await read();
		}
	}

	/** Says that the address that somebody has entered is theirs. */
	async function confirm(user: User) {
		const answer = await settle(
			api.PATCH('/v1/users/{id}', { params: { path: { id: user.id } }, body: { address: user.address ?? '' } }),
		);
		await read();
		error = answer.error ?? error;
	}

	async function withdraw(one: Invitation): Promise<boolean> {
		const answer = await settle(api.DELETE('/v1/invitations/{id}', { params: { path: { id: one.id } } }));
		error = answer.error;
		return !answer.error;
	}

	async function takeBack(one: Invitation) {
		if (await withdraw(one)) {
			toasts.show(w().tookBack);
		}
		await read();
	}

	/** Replaces an invitation whose link was lost: links are shown only once. */
	async function anew(one: Invitation) {
		const answer = await settle(
			api.POST('/v1/invitations', {
				body: one.user
					? { user: one.user }
					: {
							...one.role,
							...(one.name ? { name: one.name } : {}),
							...(one.address ? { address: one.address } : {}),
						},
			}),
		);
		if (answer.data) {
			ready = { title: w().invite.ready, how: '', invitation: answer.data };
			await withdraw(one);
		}
		await read();
		error = answer.error ?? error;
	}
</script>

<div class="people">
	<div>
		<header>
			<h2>{w().title}</h2>
			{#if users}<span class="soft">
					{w().count(number(all.length) + (cursor ? '+' : ''), spaces.all.length)}
				</span>{/if}
			<span class="open">
				<Button kind="main" icon="plus" onclick={() => (inviting = !inviting)}>{w().invite.title}</Button>
			</span>
		</header>
		{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
		{#if here.length > many || part}<div class="find">
				<Field label={w().find} type="search" bind:value={part} oninput={() => void read()} />
			</div>{/if}
		{#if users}
			{#if all.length + left.length}
				<div class="head second" aria-hidden="true">
					{#each w().columns as column (column)}<span>{column}</span>{/each}
				</div>
				<ul>
					{#each all as user (user.id)}
						<Person
							{user}
							links={linksOf(user.id)}
							seen={seen[user.id]}
							onroles={() => (changed = user)}
							onagain={() => void again(user)}
							onconfirm={() => void confirm(user)}
							onremove={() => (leaving = user)}
						/>
					{/each}
					{#each part ? [] : invitations as one (one.id)}
						{@const name = escapeControls(one.name) || w().unnamed}
						<li>
							<div class="who">
								<Initials text={one.name ? ([...one.name][0]?.toUpperCase() ?? '') : '?'} away />
								<div>
									<strong>{one.user ? w().newWay(name) : name}</strong>
									<p class="second">{w().invited(day(one.created_at))}</p>
								</div>
							</div>
							<div class="what">
								{#if one.role}<p>
										{does(one.role)} <span class="soft">{where(one.role)}</span>
									</p>{/if}<State kind="soon">{w().waiting(daysUntil(one.expires_at))}</State>
							</div>
							<div class="ways">
								<Button kind="bare" label={`${w().anew}: ${name}`} onclick={() => anew(one)}>
									{w().anew}
								</Button>
								<Button kind="bare" label={`${w().takeBack}: ${name}`} onclick={() => takeBack(one)}>
									{w().takeBack}
								</Button>
							</div>
						</li>
					{/each}
					{#each left as user (user.id)}
						<Person
							{user}
							links={linksOf(user.id)}
							heir={names[user.heir ?? '']}
							onroles={() => undefined}
							onagain={() => undefined}
							onconfirm={() => undefined}
							onremove={() => (leaving = user)}
						/>
					{/each}
				</ul>
				{#if cursor}<Button kind="bare" onclick={more}>{w().more}</Button>{/if}
			{:else}
				<Empty title={w().nobody} />
			{/if}
		{:else if !error}
			<Loading />
		{/if}
		<Spaces users={here} links={links.space} onchange={() => void read()} />
	</div>
	<aside class:inviting><Invite {codes} oninvited={() => void read()} /></aside>
</div>

{#if changed}<Roles {codes} user={changed} onsaved={() => void read()} onclose={() => (changed = undefined)} />{/if}
{#if leaving}
	{@const user = leaving}
	<Remove
		{user}
		onremoved={() => (user.id === session.me?.id ? void session.signOut() : void read())}
		onclose={() => (leaving = undefined)}
	/>
{/if}
{#if ready}
	<Dialog open title={ready.title} onclose={() => (ready = undefined)}>
		{#if ready.how}<p>{ready.how}</p>{/if}
		<Ready invitation={ready.invitation} />
		{#snippet actions()}<Button onclick={() => (ready = undefined)}>{common().close}</Button>{/snippet}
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
	.ways {
		grid-column: span 4;
		display: flex;
		justify-content: end;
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
		.ways {
			justify-content: start;
		}
	}
</style>
