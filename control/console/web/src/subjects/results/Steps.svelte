<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { linkPath } from '../../app/route.svelte';
	import { catalog } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import { day, escapeControls, number } from '../../text/format';
	import { resultsWords as w } from './words';

	/** What to do next. */
	interface Props {
		steps: Schemas['Step'][];
		/** What is said if there is nothing to do. */
		none: string;
	}
	let { steps, none }: Props = $props();
</script>

<section class="next" id="next">
	<h2>{w().next}</h2>
	{#if !steps.length}<p class="soft">{none}</p>{/if}
	<ul>
		{#each steps as s (s.kind + s.domain + s.slug + s.platform)}
			{@const what =
				s.kind === 'silent'
					? catalog.name(s.platform ?? '')
					: s.kind === 'winner'
						? w().page(s.target ?? '', s.title ?? '')
						: s.kind === 'refused'
							? number(s.visits ?? 0)
							: (s.title ?? '')}
			<li>
				<i class={s.kind} aria-hidden="true"></i>
				<p>
					<strong>{escapeControls(w().steps[s.kind]?.(what) ?? '')}</strong>
					<span class="soft">{w().proofs[s.kind]?.(s.since ? day(s.since) : '')}</span>
				</p>
				<Button
					kind={s.kind === 'dead' ? 'second' : 'tool'}
					href={s.slug
						? linkPath(s.domain, s.slug)
						: `/links?${new URLSearchParams({ domain: s.domain }).toString()}`}
				>
					{w().verbs[s.kind]}
				</Button>
			</li>
		{/each}
	</ul>
</section>

<style>
	h2 {
		padding-bottom: 0.5rem;
		border-bottom: 1px solid var(--line);
		font: var(--section);
	}
	li {
		display: flex;
		align-items: center;
		gap: 1rem;
		min-height: 3.5rem;
		border-bottom: 1px solid var(--line);
	}
	p {
		flex: 1;
	}
	i {
		width: 8px;
		height: 8px;
		border-radius: 50%;
		background: var(--quiet);
	}
	.dead {
		border-radius: 0;
		background: var(--bad);
		rotate: 45deg;
	}
	.silent {
		background: var(--warn);
	}
	.winner {
		background: var(--accent);
	}
	@media (max-width: 719px) {
		li {
			flex-wrap: wrap;
			padding-block: 0.75rem;
		}
		p {
			flex-basis: 80%;
		}
	}
	@media print {
		section {
			grid-column: 1 / -1;
		}
		li {
			min-height: 0;
		}
		i {
			width: 11px;
			height: 11px;
			border: 1px solid;
			border-radius: 0;
			background: none;
			rotate: none;
		}
		section :global(a) {
			display: none;
		}
	}
</style>
