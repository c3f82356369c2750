<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { sentences } from '../../text/format';
	import { customersWords as w } from './words';

	/** How many of the visits came from known customers. */
	let { tiers }: { tiers: Schemas['TiersBody'] } = $props();

	/** This is rounded so that 0 and 100 mean exactly that. */
	const knownPercent = $derived.by(() => {
		const { known_visits: known, visits } = tiers;
		if (!known) {
			return 0;
		}
		const highest = known < visits ? 99 : 100;
		return Math.min(highest, Math.max(1, Math.round((100 * known) / visits)));
	});
</script>

<p class="answer">{w().anonymous(100 - knownPercent)}</p>
<div class="dots" aria-hidden="true">
	<i style:width="{knownPercent}%" style:background-size="{100 / (knownPercent || 1)}% 100%"></i>
</div>
<p class="second">
	<strong>{w().known(knownPercent, tiers.customers)}</strong><br />
	<span class="soft">{sentences(w().visits, w().guess)}</span>
</p>
<details class="second"><summary>{w().how}</summary>{w().howText}</details>

<style>
	.answer {
		font: var(--first);
	}
	.dots,
	.dots i {
		height: 0.75rem;
		margin-block: 0.75rem;
		background: radial-gradient(circle, var(--quiet) 25%, #0000 30%) 0 0/1% 100%;
	}
	.dots i {
		display: block;
		background-image: radial-gradient(circle, var(--accent) 45%, #0000 50%);
	}
</style>
