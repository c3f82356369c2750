<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import { day, percent, sentences } from '../../../text/format';
	import Goal from '../Goal.svelte';
	import { resultsWords as w } from '../words';
	import { earlierPeriod, growth } from './figures';

	/** The answer in one sentence, and the progress towards the goal. */
	interface Props {
		results: Schemas['Results'];
		/** The results are limited to some of the clicks. */
		filtered: boolean;
		shared: boolean;
	}
	let { results, filtered, shared }: Props = $props();

	const goal = $derived(results.goal);
	/** The other figures are about less, or more, than what the goal counts. */
	const isPart = $derived(filtered || (!results.starts && results.from !== results.first_day));

	/** How much of the progress is due to the clicks that the filter leaves. */
	const filteredPart = $derived.by(() => {
		if (!filtered || !goal || goal.of === 'members') {
			return undefined;
		}
		return goal.of === 'orders' ? results.now.orders : results.now.people;
	});

	function goalVerdict(goal: NonNullable<Schemas['Results']['goal']>): string {
		if (goal.reached >= goal.target) {
			return w().reached(goal);
		}
		if (goal.over) {
			return w().missed(goal);
		}
		return goal.on ? w().course(goal) : w().short(goal, results.ends);
	}

	function clicksVerdict(): string {
		const clicks = results.now.people;
		if (!clicks) {
			return w().nothing;
		}
		const change = growth(clicks, results.before.people);
		if (!change) {
			return w().clicks(clicks);
		}
		const comparison = change > 0 ? w().more : w().fewer;
		return w().clicks(clicks) + comparison(percent(Math.abs(change)), earlierPeriod(results));
	}
</script>

<section class="answer">
	<h2>{goal ? goalVerdict(goal) : clicksVerdict()}</h2>
	{#if goal}
		<p class="soft">
			{sentences(
				isPart && w().wholeGoal,
				w().soFar(goal),
				!goal.on && !!goal.early && !results.starts && w().tooEarly,
				!goal.on && !!goal.daily && w().needs(goal.daily, goal.of),
			)}
		</p>
		<Goal {goal} part={filteredPart} />
	{/if}
	{#if results.starts}
		<p class="soft">{w().untilStart(day(results.starts))}</p>
	{/if}
	{#if results.steps?.length && !shared}
		<a class="way" href="#next" target="_self">{w().things(results.steps.length)}</a>
	{/if}
</section>

<style>
	.answer {
		margin-block: 1.75rem;
	}
	h2 {
		font: var(--first);
		text-wrap: balance;
		word-break: keep-all;
	}
	p {
		margin-block: 0.125rem 0.75rem;
	}
	@media (max-width: 719px) {
		h2 {
			font: 650 1.75rem/2.125rem var(--family);
		}
	}
	@media print {
		a {
			display: none;
		}
	}
</style>
