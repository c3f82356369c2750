<script lang="ts">
	import { api } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import Button from '../../parts/Button.svelte';
	import Empty from '../../parts/Empty.svelte';
	import Field from '../../parts/Field.svelte';
	import Note from '../../parts/Note.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import Front from './Front.svelte';
	import { guestWords as w, type Reason } from '../../text/guestWords';

	/** Takes a visitor's report. The page that shows where a link leads gives its address after the #. */
	const [domain = '', slug = ''] = decoded(location.hash.slice(1)).split(/\/(.*)/s);
	let reason: Reason | undefined = $state();
	let text = $state('');
	let sent = $state(false);
	let error: unknown = $state.raw();

	$effect(() => {
		document.title = `${w().report} · ${common().product}`;
	});

	function decoded(text: string): string {
		try {
			return decodeURIComponent(text);
		} catch {
			return text; // an incomplete escape sequence
		}
	}

	async function send(event: SubmitEvent) {
		event.preventDefault();
		if (!reason) {
			error = { detail: w().choose };
			return;
		}
		error = (
			await settle(
				api.POST('/v1/reports', { body: { domain, slug, reason, text: text.trim().replace(/\s+/g, ' ') } }),
			)
		).error;
		sent = !error;
	}
</script>

<Front>
	{#if sent}
		<Empty whole title={w().sent}>{w().sentHow}</Empty>
	{:else if !slug}
		<Empty whole title={w().noLink}>{w().noLinkHow}</Empty>
	{:else}
		<h1>{w().report}</h1>
		<p class="soft">{escapeControls(`${domain}/${slug}`)}</p>
		<form onsubmit={send}>
			{#each Object.entries(w().reasons) as [value, name] (value)}<label>
					<input
						type="radio"
						name="reason"
						{value}
						bind:group={reason}
						onchange={() => (error = undefined)}
					/>{name}
				</label>{/each}
			<Field label={w().more} optional bind:value={text} lines maxlength={1000} />
			{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
			<Button kind="main" type="submit" large>{w().send}</Button>
		</form>
	{/if}
</Front>

<style>
	h1 {
		margin-bottom: 0.5rem;
		font: var(--first);
	}
	p {
		overflow-wrap: anywhere;
	}
	form {
		display: grid;
		gap: 1rem;
		margin-top: 1.25rem;
	}
	label {
		display: flex;
		align-items: center;
		gap: 0.75rem;
		min-height: 2.75rem;
		border-bottom: 1px solid var(--line);
	}
	input {
		flex: none;
		width: 1.125rem;
		height: 1.125rem;
		accent-color: var(--accent);
	}
</style>
