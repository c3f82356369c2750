<script lang="ts">
	// What importing a table does, or did: its sum, what is left out and why, and what else may surprise.
	import { day, dayRange, escapeControls, listed, number } from '../../text/format';
	import { all } from '../../text/money';
	import { importWords as w } from './importWords';
	import { titled } from './ids';
	import type { Plan } from './orders';

	let { plan, stale = false }: { plan: Plan; stale?: boolean } = $props();

	const namedRows = 5;
	const period = $derived(
		plan.first_day && plan.first_day === plan.last_day
			? day(plan.first_day)
			: dayRange(plan.first_day, plan.last_day),
	);
	const figures = $derived(plan.orders ? [all(plan.sums, true), period] : []);
	const partners = $derived(
		(plan.unknown_partners ?? []).map(({ text, orders }) => `${escapeControls(titled(text))} (${number(orders)})`),
	);
	const remarks = $derived(
		[
			plan.dry_run && plan.orders > plan.new && w().known(plan.orders - plan.new),
			plan.differing && w().differing(plan.differing),
			plan.taken_back && w().takenBack(plan.taken_back),
			plan.deducted?.length && w().deducted(all(plan.deducted, true)),
			plan.corrected && w().corrected(plan.corrected),
			plan.still_counted && w().stillCounted(plan.still_counted),
			plan.joined && (plan.rows === 'items' ? w().items(plan.joined) : w().repeats(plan.joined)),
			plan.anonymous && w().anonymous(plan.anonymous),
			plan.without_click && w().withoutClick(plan.without_click),
			plan.with_partner && w().withPartner(plan.with_partner),
			partners.length && w().unknownPartners(listed(partners)),
			plan.orders && !plan.columns?.some(({ field }) => field === 'value') && w().noValue,
		].filter((remark) => typeof remark === 'string'),
	);
</script>

<section class:stale aria-live="polite">
	<p class="sum">{w().summary(plan.orders, figures, plan.left_out)}</p>
	<ul>
		{#each plan.skipped ?? [] as { reason, count, rows, detail } (reason)}
			<li>
				<span class:wrong={detail}>{number(count)} × {w().reasons[reason]}</span>
				<span class="second soft">{w().rows((rows ?? []).slice(0, namedRows), count > namedRows)}</span>
				{#if detail}<p class="second soft">{escapeControls(detail)}</p>{/if}
			</li>
		{/each}
	</ul>
	{#each remarks as remark (remark)}<p class="second">{remark}</p>{/each}
</section>

<style>
	section {
		display: grid;
		gap: 0.375rem;
		overflow-wrap: anywhere;
	}
	.stale {
		opacity: 0.6;
	}
	.sum {
		font: var(--section);
	}
	.wrong {
		color: var(--warn);
	}
</style>
