<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import Dialog from '../../parts/Dialog.svelte';
	import { common } from '../../text/common';
	import { escapeControls, listed } from '../../text/format';
	import { language } from '../../text/language.svelte';
	import { viewWords as w } from './words';

	/** Explains why a visitor sees a page, as an edge reports it. */
	let { why, name, what, onclose }: { why: Schemas['Explanation']; name: string; what: string; onclose: () => void } =
		$props();

	const decided = $derived((why.filters ?? []).find((f) => f.action !== 'pass'));
	const reason = $derived(
		decided && ((language.code === 'zh' ? decided.reason?.zh : decided.reason?.en) || decided.rule),
	);
	const rows = $derived(
		[
			[w().why.answer, `${why.location ? w().why.redirect : w().why.page} (${why.status})`],
			[w().why.leads, why.location],
			[w().why.app, why.app],
			[w().why.as, listed((why.platforms ?? []).map((id) => catalog.name(id)))],
			[
				w().why.by,
				decided
					? [reason, decided.name].filter(Boolean).join(' · ')
					: why.target?.route
						? w().why.route(why.target.route)
						: why.location
							? w().why.link
							: '',
			],
			[w().why.edge, why.edge],
		].filter((row): row is [string, string] => Boolean(row[1])),
	);
</script>

<Dialog open title="{name}: {what}" {onclose}>
	<dl>
		{#each rows as [term, text] (term)}<div>
				<dt class="soft">{term}</dt>
				<dd>{escapeControls(text)}</dd>
			</div>{/each}
	</dl>
	{#snippet actions()}<Button onclick={onclose}>{common().close}</Button>{/snippet}
</Dialog>

<style>
	div {
		display: grid;
		grid-template-columns: 6.5rem minmax(0, 1fr);
		gap: 1rem;
		padding-block: 0.5rem;
		border-top: 1px solid var(--line);
	}
	dd {
		overflow-wrap: anywhere;
	}
</style>
