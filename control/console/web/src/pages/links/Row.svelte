<script lang="ts">
	import type { Link } from '../../api/client';
	import { handover } from '../../app/handover';
	import { hold } from '../../app/hold';
	import { linkPath } from '../../app/route.svelte';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Glyph from '../../catalog/Glyph.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import State from '../../parts/State.svelte';
	import { change, escapeControls, number, percent } from '../../text/format';
	import Sparkline from '../../parts/Sparkline.svelte';
	import { addressesInstead, detourNames, detoursOf } from '../../subjects/link/detours';
	import { condition } from '../../subjects/link/state';
	import { linksWords as w } from '../../subjects/link/listWords';

	interface Props {
		link: Link;
		selected: boolean;
		select: ((on: boolean) => void) | undefined;
		/** A tap selects the link instead of opening it. */
		picking: boolean;
		/** Begins that, after a long press. */
		onpick: () => void;
		domains: boolean;
	}
	let { link, selected, select, picking, onpick, domains }: Props = $props();

	function tap(event: MouseEvent) {
		handover.link = link;
		if (picking) {
			event.preventDefault();
			select?.(!selected);
		}
	}

	const now = $derived(condition(link));
	const instead = $derived(addressesInstead(link));
	const address = $derived(
		(instead.length ? instead : [link.url]).map((url) => url.replace(/^https?:\/\//, '')).join(' · '),
	);
	const host = $derived(instead.length ? address.split('/')[0] : link.url_host);
	/** What follows the host. A destination without one is shown as a whole. */
	const path = $derived(host && address.includes('/') ? address.slice(address.indexOf('/')) : '');
	const name = $derived(escapeControls(link.slug));
	const counted = $derived(session.may('get-click-totals') ? link.clicks : undefined);
	const more = $derived(change(counted?.people ?? 0, counted?.before ?? 0));
</script>

{#snippet marks()}
	{#each detoursOf(link) as detour (detour)}<span class="mark">{detourNames()[detour]}</span>{/each}
{/snippet}

<div class={['row', { selected, picking, held: select }]} role="row" {@attach select && hold(onpick)}>
	<span class="pick" role="cell">
		{#if select}<label>
				<input
					type="checkbox"
					checked={selected}
					aria-label={w().select(name)}
					onchange={(event) => select(event.currentTarget.checked)}
				/>
			</label>{/if}
	</span>
	<span class="slug clip" role="cell">
		<a href={linkPath(link.domain, link.slug)} onclick={tap}>
			{name}{#if domains && link.domain !== catalog.main?.name}<span class="soft">
					{` · ${link.domain}`}
				</span>{/if}
		</a>
	</span>
	<span class="title clip" role="cell">
		<span class="instead">{@render marks()}</span>
		{escapeControls(link.title)}{#if !link.title}<span class="instead">{escapeControls(address)}</span>{/if}
	</span>
	<span class="leads clip" role="cell">
		{@render marks()}
		{escapeControls(host || address)}<span class="soft">
			{escapeControls(path)}
		</span>
	</span>
	<span class="guard" role="cell">
		{#each (link.guard ?? []).slice(0, 5) as id (id)}<span title={catalog.name(id)}>
				<Glyph {id} size={18} /><span class="visually-hidden">{catalog.name(id)}</span>
			</span>{/each}
	</span>
	<span class="tags clip" role="cell">
		{#each link.tags ?? [] as tag (tag)}<span class="tag">{escapeControls(tag)}</span>{/each}
	</span>
	<span class="state" role="cell">
		{#if now.kind !== 'live'}<State kind={now.kind}>{now.text}</State>{/if}
	</span>
	<span class="days" role="cell">
		{#if counted}<Sparkline
				values={counted.days ?? []}
				quiet={now.kind === 'paused' || now.kind === 'ended'}
			/>{/if}
	</span>
	<span class="clicks" role="cell">{counted ? number(counted.people) : ''}</span>
	<span class={['before', (more ?? 0) < 0 && now.kind === 'broken' ? 'bad' : 'soft']} role="cell">
		{more === undefined ? '' : `${more > 0 ? '+' : ''}${percent(more)}`}
	</span>
	<span class="copy" role="cell"><CopyButton text={link.short_url} kind="bare" {name} alone /></span>
</div>

<style>
	.row {
		position: relative;
		display: grid;
		grid-template-columns: subgrid;
		grid-column: 1 / -1;
		align-items: center;
		height: 2.75rem;
		border-bottom: 1px solid var(--line);
	}
	.row:hover {
		background: var(--card);
	}
	.row:has(a:focus-visible) {
		outline: 3px solid var(--ink);
		outline-offset: -3px;
	}
	.selected,
	.selected:hover {
		background: var(--tint);
	}
	.pick,
	.copy {
		position: relative;
		z-index: 1;
	}
	label {
		display: grid;
		place-items: center;
		height: 2.5rem;
	}
	input {
		width: 1.125rem;
		height: 1.125rem;
		margin: 0;
		accent-color: var(--accent);
	}
	.slug {
		font-weight: 650;
	}
	.slug .soft {
		font-weight: 400;
	}
	a {
		outline: none;
		text-decoration: none;
	}
	/* The whole row opens the link. */
	a::after {
		content: '';
		position: absolute;
		inset: 0;
	}
	.instead {
		display: none;
	}
	.guard {
		display: flex;
		gap: 0.25rem;
		color: var(--soft);
	}
	.tag {
		margin-inline-end: 0.25rem;
		padding: 0.125rem 0.5rem;
		border-radius: var(--radius-tag);
		background: var(--sunk);
		color: var(--soft);
		font: var(--hint);
	}
	.mark {
		margin-inline-end: 0.375rem;
		padding: 0 0.375rem;
		border: 1px solid var(--edge);
		border-radius: var(--radius-tag);
		color: var(--ink);
		font: var(--hint);
	}
	.row > .copy {
		padding: 0;
	}
	.state {
		font: var(--second);
	}
	.clicks,
	.before {
		text-align: end;
		white-space: nowrap;
	}
	.clicks {
		font-weight: 650;
	}
	@media (pointer: coarse) {
		.held {
			/* a long press selects it */
			-webkit-touch-callout: none;
			user-select: none;
		}
	}
	@media (max-width: 1023px) {
		.leads,
		.tags {
			display: none;
		}
		.instead {
			display: inline;
		}
	}
	@media (max-width: 719px) {
		.row {
			grid-template-columns: minmax(0, 1fr) 3.75rem minmax(2rem, auto) 2.75rem;
			grid-template-rows: auto auto;
			align-content: center;
			column-gap: 0.5rem;
			height: 4rem;
		}
		.row:has(.days:empty) {
			grid-template-columns: minmax(0, 1fr) 0 0 2.75rem;
		}
		.row:not(.picking) .pick,
		.guard,
		.before {
			display: none;
		}
		.picking {
			padding-inline-start: 2.25rem;
		}
		.pick {
			position: absolute;
			inset-block: 0;
			width: 2.25rem;
		}
		.pick label {
			height: 100%;
			justify-content: start;
		}
		.title,
		.state {
			grid-area: 2 / 1;
			color: var(--soft);
			font: var(--second);
		}
		.title:has(~ .state :global(*)) {
			display: none;
		}
		.days :global(svg) {
			width: 3.75rem;
		}
		.days {
			grid-area: 1 / 2 / 3 / 3;
		}
		.clicks {
			grid-area: 1 / 3 / 3 / 4;
		}
		.copy {
			grid-area: 1 / 4 / 3 / 5;
		}
	}
</style>
