<script lang="ts">
	import { untrack } from 'svelte';
	import { api, onceKey, type Schemas } from '../../../api/client';
	import { settle } from '../../../api/settle';
	import { ifMatch } from '../../../api/version';
	import { toasts } from '../../../app/toast.svelte';
	import Button from '../../../parts/Button.svelte';
	import { common } from '../../../text/common';
	import { escapeControls } from '../../../text/format';
	import Choice from '../../../parts/Choice.svelte';
	import FormDialog from '../../../parts/FormDialog.svelte';
	import type { LiveCode } from '../../../subjects/group/groups';
	import CreatorFields from './CreatorFields.svelte';
	import { freeDomains, moved, placeOf, places, shared } from './places';
	import RoleDomain from './RoleDomain.svelte';
	import { kinds, roleWords, type Kind, type Role } from '../../../subjects/access/roles';
	import { peopleWords as w } from './words';

	/** Changes what somebody may do, and where. */
	let {
		user,
		codes,
		onsaved,
		onclose,
	}: { user: Schemas['UserBody']; codes: LiveCode[]; onsaved: () => void; onclose: () => void } = $props();

	let roles: Role[] = $state.raw(untrack(() => user.roles ?? []));
	/** Whether there is room for one more role at a place. A space has room for one on each domain. */
	const hasRoom = (place: string, others: Role[]) => freeDomains(moved({ role: 'member' }, place), others).length > 0;
	const free = $derived(places({ role: 'member' }, codes).filter(([place]) => hasRoom(place, roles)));

	const set = (i: number, role: Role) => (roles = roles.map((old, at) => (at === i ? role : old)));

	/** Only those who just make links have a template and tags. */
	function as(role: Role, kind: Kind): Role {
		const { template: _, tags: __, ...rest } = role;
		return { ...rest, role: kind };
	}

	async function save() {
		for (const [i, role] of roles.entries()) {
			const place = await shared(role, codes);
			if (place.error) {
				return place.error;
			}
			set(i, place.role);
		}
		const answer = await settle(
			api.PATCH('/v1/users/{id}', {
				params: { path: { id: user.id }, header: { 'Idempotency-Key': onceKey(), ...ifMatch(user) } },
				body: { roles },
			}),
		);
		if (answer.data) {
			toasts.show(w().roles.saved);
			onsaved();
		}
		return answer.error;
	}
</script>

<FormDialog
	title={w().roles.title(escapeControls(user.name))}
	how={w().roles.how}
	verb={common().save}
	done={save}
	{onclose}
>
	{#each roles as role, i (i)}
		{@const others = roles.filter((_, at) => at !== i)}
		<div class="role">
			<Choice
				label={w().roles.what}
				options={kinds.map((kind) => [kind, roleWords().does[kind]])}
				bind:value={() => role.role, (kind) => set(i, as(role, kind as Kind))}
			/>
			<Choice
				label={w().roles.where}
				options={places(role, codes).filter(([place]) => place === placeOf(role) || hasRoom(place, others))}
				bind:value={() => placeOf(role), (place) => set(i, moved(role, place, others))}
			/>
			{#if roles.length > 1}<Button
					kind="bare"
					icon="close"
					label={w().roles.drop}
					onclick={() => (roles = others)}
				/>{/if}
		</div>
		<RoleDomain {others} bind:value={() => role, (to) => set(i, to)} />
		<p class="second">{w().invite.kinds[role.role][1]}</p>
		{#if role.role === 'creator'}<CreatorFields bind:value={() => role, (to) => set(i, to)} />{/if}
	{/each}
	{#if free[0]}{@const [place] = free[0]}
		<div>
			<Button
				kind="bare"
				icon="plus"
				onclick={() => (roles = [...roles, moved({ role: 'member' }, place, roles)])}
			>
				{w().roles.add}
			</Button>
		</div>{/if}
</FormDialog>

<style>
	.role {
		display: grid;
		grid-template-columns: minmax(0, 1fr) auto;
		align-items: end;
		gap: 0.5rem;
	}
	.role > :global(:first-child) {
		grid-column: 1 / -1;
	}
</style>
