<script lang="ts">
	import Button from '../../../parts/Button.svelte';
	import Initials from '../../../parts/Initials.svelte';
	import State from '../../../parts/State.svelte';
	import { does, where } from '../../../subjects/access/roles';
	import { day, daysUntil, escapeControls } from '../../../text/format';
	import type { Invitation } from './directory.svelte';
	import { peopleWords as w } from './words';

	/** A row of the list for an invitation that has not been accepted yet. */
	interface Props {
		invitation: Invitation;
		onreplace: () => Promise<void>;
		onwithdraw: () => Promise<void>;
	}
	let { invitation, onreplace, onwithdraw }: Props = $props();

	const name = $derived(escapeControls(invitation.name) || w().unnamed);
	const initial = $derived([...(invitation.name ?? '')][0]?.toUpperCase() ?? '?');
</script>

<li>
	<div class="who">
		<Initials text={initial} away />
		<div>
			<strong>{invitation.user ? w().newWay(name) : name}</strong>
			<p class="second">{w().invited(day(invitation.created_at))}</p>
		</div>
	</div>
	<div class="what">
		{#if invitation.role}
			<p>{does(invitation.role)} <span class="soft">{where(invitation.role)}</span></p>
		{/if}
		<State kind="soon">{w().waiting(daysUntil(invitation.expires_at))}</State>
	</div>
	<div class="ways">
		<Button kind="bare" label={`${w().anew}: ${name}`} onclick={onreplace}>{w().anew}</Button>
		<Button kind="bare" label={`${w().takeBack}: ${name}`} onclick={onwithdraw}>{w().takeBack}</Button>
	</div>
</li>

<style>
	.ways {
		grid-column: span 4;
		display: flex;
		justify-content: end;
	}
	@media (max-width: 719px) {
		.ways {
			justify-content: start;
		}
	}
</style>
