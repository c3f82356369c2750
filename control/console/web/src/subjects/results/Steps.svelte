<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { escapeControls } from '../../text/format';
	import Advice from './Advice.svelte';
	import StepButton from './StepButton.svelte';
	import { stepWords as w } from './stepWords';

	/** What to do next. */
	interface Props {
		results: Schemas['Results'];
		filtered: boolean;
		/** Called after a step has changed a link. */
		onchange: () => void;
	}
	let { results, filtered, onchange }: Props = $props();

	const keyOf = (step: Schemas['Step']): string =>
		[step.kind, step.domain, step.slug, step.platform, step.slot, step.branch].join(' ');
</script>

<section class="next" id="next">
	<h2>{w().next}</h2>
	<ul>
		{#each results.steps ?? [] as step (keyOf(step))}
			{@const [matter, proof, verb] = w().texts[step.kind](step)}
			<li>
				<i class={step.kind} aria-hidden="true"></i>
				<p><strong>{escapeControls(matter)}</strong> <span class="soft">{proof}</span></p>
				<StepButton {step} {verb} links={results.links ?? []} {onchange} />
			</li>
		{/each}
	</ul>
	{#if !results.steps?.length}<Advice {results} {filtered} />{/if}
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
	.dead,
	.full {
		border-radius: 0;
		background: var(--bad);
		rotate: 45deg;
	}
	.silent,
	.codeless,
	.untracked {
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
		section :global(:is(a, button)) {
			display: none;
		}
	}
</style>
