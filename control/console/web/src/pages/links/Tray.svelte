<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import Shortcut from '../../parts/Shortcut.svelte';
	import type { Verb } from './change';
	import type { File } from '../../subjects/link/file';
	import FileMenu from './FileMenu.svelte';
	import { linksWords as w } from '../../subjects/link/listWords';

	/** Actions for the selection. It floats at the bottom, so that the layout does not shift. */
	let {
		count,
		total,
		all,
		onall,
		onverb,
		onfile,
		ondone,
	}: {
		count: number;
		total: number | undefined;
		all: boolean;
		onall: () => void;
		onverb: (verb: Verb) => void;
		onfile: (file: File) => Promise<void>;
		ondone: () => void;
	} = $props();

	const verbs = [
		['tag', 'tag'],
		['pause', 'pause'],
		['resume', 'next'],
		['end', 'clock'],
		['move', 'right'],
		['orders', 'chart'],
	] as const;
</script>

<div class="tray" role="toolbar" aria-label={w().selected(count)} data-foot>
	<strong class="whole">{all ? w().everything(total) : count ? w().selected(count) : w().choose}</strong>
	{#if !all && total !== count}<Button kind="bare" onclick={onall}>{w().all(total)}</Button>{/if}
	{#if all || count}
		<div class="verbs">
			<hr />
			{#each verbs as [verb, icon] (verb)}<Button kind="bare" {icon} onclick={() => onverb(verb)}>
					{w().do[verb]}
				</Button>{/each}
			<FileMenu {onfile} />
			<span class="bad"><Button kind="bare" onclick={() => onverb('delete')}>{w().do.delete}</Button></span>
		</div>
	{/if}
	<span class="second note">{w().see}</span>
	<Button kind="bare" onclick={ondone}>{w().done} <Shortcut name="Esc" /></Button>
</div>

<style>
	.tray {
		position: fixed;
		z-index: 3;
		inset: auto max(var(--margin), calc((100vw - 90rem) / 2 + var(--margin))) 1rem;
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 0.5rem;
		min-height: 4rem;
		padding: 0.5rem 1.25rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius-panel);
		background: var(--card);
		box-shadow: var(--floating);
	}
	.tray :global(.list) {
		top: auto;
		bottom: calc(100% + 4px);
	}
	.verbs {
		display: contents;
	}
	hr {
		align-self: stretch;
		width: 1px;
		margin: 0.5rem;
		border: 0;
		background: var(--line);
	}
	.note {
		margin-inline-start: auto;
	}
	@media (max-width: 1499px) {
		.note,
		hr {
			display: none;
		}
	}
	@media (max-width: 719px) {
		.tray {
			inset: auto 0 0;
			gap: 0;
			padding: 0.25rem calc(var(--margin) - 0.5rem) max(0.25rem, env(safe-area-inset-bottom));
			border-width: 1px 0 0;
			border-radius: 0;
		}
		.whole {
			flex: 1;
			padding-inline-start: 0.5rem;
		}
		.verbs {
			order: 1;
			display: flex;
			flex-wrap: wrap;
			align-items: center;
			width: 100%;
			min-height: var(--control);
		}
		.verbs :global(svg) {
			display: none;
		}
		.verbs :global(button) {
			padding-inline: 0.5rem;
		}
		:global(main:has(.tray)) {
			padding-bottom: 10rem;
		}
	}
</style>
