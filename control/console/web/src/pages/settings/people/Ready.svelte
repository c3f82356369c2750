<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import { onlyHere } from '../../../catalog/catalog.svelte';
	import Button from '../../../parts/Button.svelte';
	import CopyButton from '../../../parts/CopyButton.svelte';
	import Note from '../../../parts/Note.svelte';
	import { day } from '../../../text/format';
	import { peopleWords as w } from './words';

	/** An invitation's link, which is shown only once. */
	let { invitation }: { invitation: Schemas['NewInvitationBody'] } = $props();

	const url = $derived(invitation.url);
	const until = $derived(day(invitation.expires_at));

	const mail = $derived(
		`mailto:${encodeURIComponent(invitation.address ?? '')}?subject=${encodeURIComponent(w().invite.subject)}&body=${encodeURIComponent(w().invite.body(url, until))}`,
	);
</script>

{#if onlyHere(url)}<Note title={w().invite.local}>{w().invite.localHow}</Note>{/if}
{#if invitation.mail_problem}
	<Note title={w().invite.unsent}>{invitation.mail_problem}</Note>
{:else if invitation.address}
	<p>{w().invite.sent(invitation.address)}</p>
{/if}
<p class="second">{w().invite.how(until)}</p>
<input readonly value={url} aria-label={w().invite.link} onfocus={(event) => event.currentTarget.select()} />
<div>
	<CopyButton text={url} kind="main" name={w().invite.copy} />
	<Button href={mail}>{w().invite.mail}</Button>
</div>

<style>
	input {
		width: 100%;
		height: var(--field);
		padding-inline: 0.75rem;
		border: 1px solid var(--line);
		border-radius: var(--radius);
		background: var(--card);
		text-overflow: ellipsis;
	}
	div {
		display: flex;
		flex-wrap: wrap;
		gap: 0.5rem;
	}
	div > :global(:first-child) {
		flex: 1;
	}
</style>
