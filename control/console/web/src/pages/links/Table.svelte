<script lang="ts">
	import type { Link } from '../../api/client';
	import { session } from '../../app/session.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import { common } from '../../text/common';
	import type { Order } from './list.svelte';
	import Row from './Row.svelte';
	import { condition } from '../../subjects/link/state';
	import { linksWords as w } from '../../subjects/link/listWords';

	/** A virtual table: only rows near the viewport are rendered, so that it scrolls through millions. */
	interface Props {
		links: Link[];
		/** Selected links, by id. */
		selected: Map<string, Link>;
		onselect: (links: Link[], on: boolean) => void;
		onend: () => void;
		/** Taps select links, as on phones. */
		picking: boolean;
		order: Order;
		onorder: (order: Order) => void;
	}
	let { links, selected, onselect, onend, picking = $bindable(), order, onorder }: Props = $props();

	/** Sortable columns. */
	const sorts: Record<string, Order> = { link: 'slug', clicks: 'clicks' };

	/** Rows rendered above and below the viewport. */
	const spare = 12;

	/** Some people see links without their figures. */
	const counts = $derived(session.may('get-click-totals'));
	let body: HTMLElement | undefined = $state();
	let scrolled = $state(0);
	let screen = $state(innerHeight);
	let narrow = $state(innerWidth < 720);
	const height = $derived(narrow ? 64 : 44);
	const above = $derived(scrolled - (body?.offsetTop ?? 0));
	const first = $derived(Math.max(0, Math.min(links.length, Math.floor(above / height) - spare)));
	const last = $derived(Math.min(links.length, Math.ceil((above + screen) / height) + spare));
	const shown = $derived(links.slice(first, last));
	const some = $derived(links.some((l) => selected.has(l.id)));
	/** Columns that no link here has anything in leave their room to the others. */
	const none = $derived([
		links.some((l) => l.guard?.length) || 'unguarded',
		links.some((l) => l.tags?.length) || 'untagged',
		links.some((l) => condition(l).kind !== 'live') || 'unmarked',
		links.some((l) => l.clicks?.before) || 'unchanged',
	]);
	const every = $derived(links.length > 0 && links.every((l) => selected.has(l.id)));

	$effect(() => {
		if (last >= links.length - 2 * spare) {
			onend();
		}
	});
</script>

<svelte:window
	onscroll={() => (scrolled = scrollY)}
	onresize={() => {
		screen = innerHeight;
		narrow = innerWidth < 720;
	}}
/>

<div class={['table', none]} role="table" aria-label={w().title} aria-rowcount={-1}>
	<div class="head" role="row">
		<span role="columnheader">
			{#if session.may('edit-links')}
				<label>
					<input
						type="checkbox"
						checked={every}
						indeterminate={some && !every}
						aria-label={w().selectShown}
						onchange={(event) => onselect(links, event.currentTarget.checked)}
					/>
				</label>
			{:else}<span class="visually-hidden">{w().select('')}</span>{/if}
		</span>
		{#each Object.entries(w().columns) as [name, text] (name)}
			{@const by = sorts[name]}
			<span
				class={name}
				role="columnheader"
				aria-sort={by && by === order ? (by === 'clicks' ? 'descending' : 'ascending') : undefined}
			>
				{#if !counts && ['days', 'clicks', 'before'].includes(name)}<!-- nothing is in there -->{:else if by}<button
						type="button"
						class:by={by === order}
						onclick={() => onorder(by === order ? 'newest' : by)}
					>
						{text}{#if by === order}{by === 'clicks' ? ' ↓' : ' ↑'}{/if}
					</button>{:else}{text}{/if}
			</span>
		{/each}
		<span role="columnheader"><span class="visually-hidden">{common().copy}</span></span>
	</div>
	<div class="body" role="rowgroup" bind:this={body}>
		{#if first}<div class="space" style:height="{first * height}px"></div>{/if}
		<!-- A row stays in its place: other links in it cost less than other rows. -->
		{#each shown as link, i (first + i)}
			<Row
				{link}
				{picking}
				domains={catalog.domains.length > 1}
				selected={selected.has(link.id)}
				select={session.may('edit-links') ? (on) => onselect([link], on) : undefined}
				onpick={() => {
					picking = true;
					onselect([link], true);
				}}
			/>
		{/each}
		{#if last < links.length}<div class="space" style:height="{(links.length - last) * height}px"></div>{/if}
	</div>
</div>

<style>
	.table {
		display: grid;
		--guard: minmax(6rem, 8rem);
		--tags: minmax(4rem, 1fr);
		--state: minmax(7rem, 9rem);
		--change: minmax(4rem, 5rem);
		grid-template-columns:
			2.75rem minmax(7rem, 1.3fr) minmax(7rem, 1.7fr) minmax(9rem, 2fr) var(--guard) var(--tags)
			var(--state) 7.5rem minmax(4rem, 5.5rem) var(--change) 2.75rem;
	}
	.unguarded {
		--guard: 0;
	}
	.untagged {
		--tags: 0;
	}
	.unmarked {
		--state: 0;
	}
	.unchanged {
		--change: 0;
	}
	:is(.unguarded .guard, .untagged .tags, .unmarked .state, .unchanged .before) {
		padding: 0;
		overflow: hidden;
		white-space: nowrap;
	}
	.head,
	.body {
		display: grid;
		grid-template-columns: subgrid;
		grid-column: 1 / -1;
	}
	.head {
		position: sticky;
		z-index: 2;
		top: 0;
		align-items: center;
		min-height: 2.25rem;
		border-bottom: 1px solid var(--line);
		background: var(--paper);
		color: var(--soft);
		font: var(--second);
	}
	.head > span,
	.body > :global(.row > *) {
		padding-inline-end: 0.75rem;
	}
	.head :is(.clicks, .before) {
		text-align: end;
	}
	.head button {
		min-height: 2.25rem;
		padding: 0;
		border: 0;
		background: none;
		white-space: nowrap;
	}
	.head button:hover,
	.head .by {
		color: var(--ink);
	}
	.head .by {
		font-weight: 650;
	}
	label {
		display: grid;
		place-items: center;
		height: 2.25rem;
	}
	input {
		width: 1.125rem;
		height: 1.125rem;
		margin: 0;
		accent-color: var(--accent);
	}
	.space {
		grid-column: 1 / -1;
	}
	@media (max-width: 1023px) {
		.table {
			grid-template-columns:
				2.75rem minmax(7rem, 1fr) minmax(7rem, 1.5fr) var(--guard) var(--state)
				7.5rem minmax(4rem, 5.5rem) var(--change) 2.75rem;
		}
		.leads,
		.tags {
			display: none;
		}
	}
	@media (max-width: 719px) {
		.table,
		.body {
			display: block;
		}
		.head {
			position: absolute;
			clip-path: inset(50%);
			width: 1px;
			height: 1px;
			overflow: hidden;
		}
		.body {
			border-top: 1px solid var(--line);
		}
	}
</style>
