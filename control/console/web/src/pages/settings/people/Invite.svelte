<script lang="ts">
	import { api, type Schemas } from '../../../api/client';
	import { errorMessage, fieldError } from '../../../api/problem';
	import { settle } from '../../../api/settle';
	import { route } from '../../../app/route.svelte';
	import Button from '../../../parts/Button.svelte';
	import Draft from '../../../parts/Draft.svelte';
	import Field from '../../../parts/Field.svelte';
	import Note from '../../../parts/Note.svelte';
	import Choice from '../../../parts/Choice.svelte';
	import type { LiveCode } from '../../../subjects/group/groups';
	import CreatorFields from './CreatorFields.svelte';
	import { moved, placeOf, places, shared } from './places';
	import RoleDomain from './RoleDomain.svelte';
	import { kinds, type Role } from '../../../subjects/access/roles';
	import Ready from './Ready.svelte';
	import { peopleWords as w } from './words';

	/** Makes an invitation: a link to send in any chat. */
	let { codes, oninvited }: { codes: LiveCode[]; oninvited: () => void } = $props();

	let name = $state('');
	let address = $state('');
	const firstRole = () => moved({ role: 'member' }, `space/${route.query.get('space') ?? ''}`);
	let role: Role = $state.raw(firstRole());
	let unsent: { saved: () => void } | undefined = $state.raw();
	let busy = $state(false);
	let error: unknown = $state.raw();
	let made: Schemas['NewInvitationBody'] | undefined = $state.raw();

	const options = $derived(places(role, codes));
	const place = $derived(
		role.space || options.some(([one]) => one === placeOf(role)) ? placeOf(role) : (options[0]?.[0] ?? ''),
	);
	/** The role at the place that the form shows, which may be a default that nobody has chosen. */
	const placed = $derived(place === placeOf(role) ? role : moved(role, place));
	const wrongName = $derived(fieldError(error, 'name'));
	const wrongAddress = $derived(fieldError(error, 'address'));

	async function make(event: SubmitEvent) {
		event.preventDefault();
		busy = true;
		const { template, tags, ...rest } = placed;
		const given =
			role.role === 'creator' ? { ...rest, ...(template ? { template } : {}), ...(tags ? { tags } : {}) } : rest;
		const stored = await shared(given, codes);
		if (stored.error) {
			[busy, error] = [false, stored.error];
			return;
		}
		role = stored.role;
		const answer = await settle(
			api.POST('/v1/invitations', {
				body: {
					...role,
					...(name.trim() ? { name: name.trim() } : {}),
					...(address.trim() ? { address: address.trim() } : {}),
				},
			}),
		);
		busy = false;
		error = answer.error;
		if (answer.data) {
			unsent?.saved();
			made = answer.data;
			name = address = '';
			oninvited();
		}
	}

	/** Nothing stays from the last invitation: a role or a space that is overlooked gives a stranger rights. */
	function another(): void {
		role = firstRole();
		made = undefined;
	}
</script>

<form onsubmit={make}>
	<!-- The link that was made does not follow later changes. -->
	<fieldset class="fields" disabled={made !== undefined}>
		<h2>{w().invite.title}</h2>
		{#if !made}<Draft
				bind:this={unsent}
				name="invitation"
				bind:values={() => ({ name, address, role }), (draft) => ({ name, address, role } = draft)}
			/>{/if}
		<Field
			label={w().invite.name}
			bind:value={name}
			optional
			maxlength={200}
			error={wrongName}
			oninput={() => (error = undefined)}
		/>
		<Field
			label={w().invite.address}
			type="email"
			bind:value={address}
			optional
			maxlength={254}
			error={wrongAddress}
			oninput={() => (error = undefined)}
		/>
		<fieldset>
			<legend>{w().invite.what}</legend>
			{#each kinds as kind (kind)}
				{@const [title, how] = w().invite.kinds[kind]}
				<label>
					<input
						type="radio"
						name="role"
						value={kind}
						checked={role.role === kind}
						onchange={() => (role = { ...role, role: kind })}
					/>
					<span>
						<span class:chosen={role.role === kind}>{title}</span><br /><span class="second">{how}</span>
					</span>
				</label>
			{/each}
		</fieldset>
		{#if options.length > 1}<Choice
				label={w().invite.where}
				{options}
				bind:value={() => place, (to) => (role = moved(role, to))}
			/>{/if}
		<RoleDomain bind:value={() => placed, (to) => (role = to)} />
		{#if role.role === 'creator'}<CreatorFields bind:value={role} />{/if}
		{#if error && !wrongName && !wrongAddress}<Note kind="bad">{errorMessage(error)}</Note>{/if}
		{#if !made}<Button kind="main" type="submit" {busy}>{w().invite.make}</Button>{/if}
	</fieldset>
	{#if made}
		<div class="ready" role="status" {@attach (ready) => ready.scrollIntoView({ block: 'nearest' })}>
			<strong>{w().invite.ready}</strong>
			<Ready invitation={made} />
			<Button kind="bare" onclick={another}>{w().invite.another}</Button>
		</div>
	{/if}
</form>

<style>
	form {
		border: 1px solid var(--line);
		border-radius: var(--radius-panel);
		background: var(--card);
		overflow: hidden;
	}
	.fields {
		display: grid;
		gap: 1rem;
		padding: 1.25rem;
	}
	legend {
		padding: 0;
		font-weight: 600;
	}
	fieldset label {
		display: flex;
		align-items: start;
		gap: 0.75rem;
		padding-block: 0.5rem;
		border-bottom: 1px solid var(--line);
		cursor: pointer;
	}
	[type='radio'] {
		flex: none;
		margin: 0.0625rem 0 0;
	}
	.chosen {
		font-weight: 650;
	}
	.ready {
		display: grid;
		gap: 0.5rem;
		padding: 1.25rem;
		border-top: 1px solid var(--line);
		background: var(--tint);
	}
</style>
