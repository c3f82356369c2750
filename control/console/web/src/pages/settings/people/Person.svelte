<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import { session } from '../../../app/session.svelte';
	import Icon from '../../../parts/Icon.svelte';
	import Initials from '../../../parts/Initials.svelte';
	import Menu from '../../../parts/Menu.svelte';
	import { common } from '../../../text/common';
	import { day, escapeControls, moment, number } from '../../../text/format';
	import { does, roleWords, where } from '../../../subjects/access/roles';
	import { peopleWords as w } from './words';

	/** A row of the list: a colleague, or one who has left. */
	interface Props {
		user: Schemas['UserBody'];
		/** When they last used Suodi; undefined: they are signed out. */
		seen?: string | undefined;
		/** How many links are theirs. */
		links: number;
		/** The name of who got the links. */
		heir?: string | undefined;
		onroles: () => void;
		onagain: () => void;
		onconfirm: () => void;
		onremove: () => void;
	}
	let { user, seen, links, heir, onroles, onagain, onconfirm, onremove }: Props = $props();

	const name = $derived(escapeControls(user.name) || w().forgotten);
	const me = $derived(user.id === session.me?.id);
	/** Signed in with a token, which nobody can change or remove here. */
	const service = $derived(me && session.me?.kind === 'service');
	const everything = $derived(session.may('remove-user'));
	/** Their own word is all that says that the address is theirs. */
	const unsure = $derived(!!user.address && !user.address_confirmed && !user.left_at && !me);
</script>

<li class:left={user.left_at}>
	<div class="who">
		<Initials text={user.initials} away={!!user.left_at} />
		<div>
			<strong>{name}</strong>
			<p class="second">
				{user.left_at
					? w().left(day(user.left_at))
					: me
						? service
							? w().byToken
							: w().you
						: escapeControls(user.address ?? '')}{#if unsure}
					· {w().unsure}{/if}
			</p>
		</div>
	</div>
	{#if user.left_at}
		<p class="what wide soft">{w().cannot(links, escapeControls(heir ?? ''))}</p>
	{:else}
		<div class="roles">
			{#each user.roles ?? [] as role, i (i)}<p>
					<span>{does(role)}</span><span class="soft">
						{where(role)}{role.from_groups ? ` · ${w().byGroups}` : ''}
					</span>
				</p>{:else}<p class="soft">{roleWords().nothing}</p>{/each}
		</div>
		<span class="soft whole seen">{me ? w().now : seen ? moment(seen) : everything ? w().out : ''}</span>
	{/if}
	{#if links}<a class="links" href="/links?person={user.id}" aria-label="{number(links)} {w().links}">
			{number(links)}
		</a>{:else}<span class="links soft">–</span>{/if}
	<Menu label={`${common().more}: ${name}`}>
		{#snippet face()}<Icon name="more" />{/snippet}
		<a href="/links?person={user.id}"><Icon name="list" />{w().links}</a>
		{#if !user.left_at && !service}
			<button type="button" onclick={onroles}><Icon name="settings" />{w().change}</button>
			{#if everything}
				{#if unsure}<button type="button" onclick={onconfirm}><Icon name="check" />{w().confirm}</button>{/if}
				{#if !me}<button type="button" onclick={onagain}><Icon name="undo" />{w().again}</button>{/if}
				<button type="button" onclick={onremove}><Icon name="trash" />{w().remove}</button>
			{/if}
		{:else if everything && (user.name || !user.heir)}
			<button type="button" onclick={onremove}><Icon name="settings" />{w().settle}</button>
		{/if}
	</Menu>
</li>
