<script lang="ts">
	// One missing path of a site: who asks for it, and where it could lead.
	import type { Schemas } from '../../api/client';
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import State from '../../parts/State.svelte';
	import { escapeControls, listed, number } from '../../text/format';
	import { siteWords as w } from './words';

	interface Props {
		missing: Schemas['MissingPath'];
		selected: boolean;
		/** Absent for those who may not make redirects. */
		onredirect: ((to: string) => Promise<void>) | undefined;
	}
	let { missing, selected = $bindable(), onredirect }: Props = $props();

	let choosing = $state(false);
	let chosen = $state('');
	let busy = $state(false);

	const suggestion = $derived(missing.suggestion);
	const referrers = $derived(
		(missing.referrers ?? []).map(({ name, visits }) => `${escapeControls(name)} (${number(visits)})`),
	);
	const facts = $derived(
		[
			missing.people + missing.bots > 0 && w().requests(missing.people, missing.bots),
			missing.checked && w().checked,
			referrers.length > 0 && w().from(listed(referrers)),
		].filter(Boolean),
	);

	function choose(): void {
		chosen = suggestion?.to ?? '/';
		choosing = true;
	}

	async function submit(event: SubmitEvent): Promise<void> {
		event.preventDefault();
		busy = true;
		await onredirect?.(chosen.trim());
		busy = false;
	}
</script>

<li class:selected class:selectable={onredirect}>
	{#if onredirect && suggestion}
		<label><input type="checkbox" aria-label={w().select(missing.path)} bind:checked={selected} /></label>
	{/if}
	<div class="what">
		<span>
			<strong>{escapeControls(missing.path)}</strong>
			{#if suggestion}<span class="to">→&nbsp;{escapeControls(suggestion.to)}</span>{/if}
		</span>
		{#if suggestion}
			<span class="second">
				<State kind={suggestion.sure ? 'live' : 'soon'}>{suggestion.sure ? w().sure : w().unsure}</State>
				<span class="soft">· {w().reasons[suggestion.reason]}</span>
			</span>
		{:else}
			<span class="second soft">{w().noSuggestion}</span>
		{/if}
		<span class="second soft">{facts.join(' · ')}</span>
	</div>
	{#if choosing}
		<form onsubmit={submit}>
			<Field label={w().leadsTo} bind:value={chosen} />
			<Button type="submit" {busy}>{w().redirect}</Button>
		</form>
	{:else if onredirect}
		<div class="ways">
			{#if suggestion}<Button onclick={() => onredirect(suggestion.to)}>{w().redirect}</Button>{/if}
			<Button kind="bare" onclick={choose}>{w().choose}</Button>
		</div>
	{/if}
</li>

<style>
	li {
		position: relative;
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.5rem 1rem;
		padding-block: 0.5rem;
		border-bottom: 1px solid var(--line);
	}
	.selectable {
		padding-inline: 2.75rem 0.5rem;
	}
	.selected {
		background: var(--tint);
	}
	label {
		position: absolute;
		inset-block: 0;
		inset-inline-start: 0;
		width: 2.75rem;
		padding-top: 0.375rem;
		text-align: center;
		cursor: pointer;
	}
	.to {
		display: inline-block;
	}
	.what {
		display: grid;
		flex: 1 1 18rem;
		gap: 0.125rem;
		min-width: 0;
		overflow-wrap: anywhere;
	}
	.ways {
		display: flex;
		gap: 0.5rem;
	}
	form {
		display: grid;
		flex: 1 1 100%;
		grid-template-columns: minmax(0, 1fr) auto;
		align-items: end;
		gap: 0.5rem;
	}
</style>
