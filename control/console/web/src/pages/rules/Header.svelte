<script lang="ts">
	import { copy } from '../../app/clipboard';
	import { route } from '../../app/route.svelte';
	import { toasts } from '../../app/toast.svelte';
	import Button from '../../parts/Button.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import { common } from '../../text/common';
	import { hereDocument } from '../../text/quote';
	import type { Filter } from './rules.svelte';
	import { rulesWords as w } from './words';

	/** Names the open filter and its versions, and leads to the other filters. */
	interface Props {
		name: string;
		/** The names of all filters, including new ones that are not pushed yet. */
		names: string[];
		filter: Filter | undefined;
		draft: string | undefined;
		oncreate: () => void;
		onhistory: () => void;
	}
	let { name, names, filter, draft, oncreate, onhistory }: Props = $props();

	/** Says which version is in force, and which one is on trial or waits. */
	function versionsOf({ current, canary, staged, edges }: Filter): string {
		const loaded = (edges ?? []).filter((edge) => !edge.canary && edge.version === current);
		const where = loaded.length ? w().inForce(current, w().onEdges(loaded.length)) : w().notLoaded(current);
		const inForce = current ? where : w().notInForce;
		if (canary) {
			return `${inForce}, ${w().onTrial(canary.version)}`;
		}
		return staged ? `${inForce}, ${w().waits(staged)}` : inForce;
	}

	async function copyCommand(): Promise<void> {
		const copied = await copy(`suodi filter push - --canary 5% ${hereDocument(draft?.trimEnd() ?? '')}`);
		if (copied) {
			toasts.show(common().copied);
		}
	}
</script>

<header>
	<h1>{name || w().create}</h1>
	<Menu label={w().choose} side="left">
		{#snippet face()}<Icon name="down" />{/snippet}
		{#each names as other (other)}
			<button
				type="button"
				aria-current={other === name || undefined}
				onclick={() => route.set({ filter: other })}
			>
				{other}
			</button>
		{/each}
		<button type="button" onclick={oncreate}><Icon name="plus" />{w().create}</button>
		<a href="/rules/platforms"><Icon name="list" />{w().platforms}</a>
	</Menu>
	{#if filter}<p class="soft">{versionsOf(filter)}</p>{/if}
	<div class="actions">
		{#if draft}
			<Button kind="bare" icon="command" onclick={copyCommand}>{common().copyCommand}</Button>
		{/if}
		{#if filter}
			<Button kind="tool" onclick={onhistory}>{w().history}</Button>
		{/if}
	</div>
</header>

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 0.75rem;
		margin-bottom: 0.75rem;
	}
	.actions {
		display: flex;
		gap: 0.75rem;
		margin-inline-start: auto;
	}
	@media (max-width: 719px) {
		header .soft {
			flex-basis: 100%;
			order: 1;
		}
		.actions > :global(:first-child) {
			display: none;
		}
	}
</style>
