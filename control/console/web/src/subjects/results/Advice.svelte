<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { session } from '../../app/session.svelte';
	import { choresOf, emptyAgenda, readAgenda } from '../week/chores';
	import { stepWords as w } from './stepWords';

	/** What is said when the server suggests no next step. That nothing needs attention is said last, and only if Today
	 * agrees. */
	let { results, filtered }: { results: Schemas['Results']; filtered: boolean } = $props();

	/** How many chores Today has left; undefined until that is known. */
	let chores: number | undefined = $state();

	async function countChores(): Promise<void> {
		if (!session.may('list-care')) {
			chores = 0; // Such people have no Today.
			return;
		}
		const { agenda, error } = await readAgenda(emptyAgenda);
		chores = error ? undefined : choresOf(agenda).left;
	}
	void countChores();

	const isOver = $derived(results.goal?.over || (!!results.ends && results.to >= results.ends));
	const waitsForClicks = $derived(
		(results.links ?? []).some((link) => link.state === 'live' && !link.people) ||
			(results.posters ?? []).some((poster) => !poster.scans),
	);
	const advice = $derived.by(() => {
		const { goal } = results;
		if (filtered) {
			return w().filtered;
		}
		if (goal && !goal.over && goal.reached >= goal.target) {
			return w().higher;
		}
		if (goal?.of === 'orders' && !goal.reached && results.now.people && !results.starts) {
			return w().unsold;
		}
		if (goal && !goal.over && !goal.on && !goal.early && !results.starts) {
			return w().behind;
		}
		if (waitsForClicks && !isOver) {
			return w().early;
		}
		return chores === 0 ? w().idle : '';
	});
</script>

<p class="soft">
	{advice}
	{#if chores}<a class="way" href="/today">{w().today(chores)}</a>{/if}
</p>

<style>
	p {
		padding-top: 0.75rem;
	}
</style>
