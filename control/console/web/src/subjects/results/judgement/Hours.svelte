<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import { number } from '../../../text/format';
	import { resultsWords as w } from '../words';
	import Heading from './Heading.svelte';

	/** The clicks by the hour of the day, with a line for those of the period before. */
	interface Props {
		results: Schemas['Results'];
		/** The hours that the results are limited to. */
		chosenHours: string[] | undefined;
		choose: ((property: string, value: string) => void) | undefined;
	}
	let { results, chosenHours, choose }: Props = $props();

	const hours = $derived(results.hours ?? []);
	const compares = $derived(results.before.people > 0);
	const hoursBefore = $derived(compares ? (results.hours_before ?? []) : []);
	const peak = $derived(Math.max(1, ...hours));
	/** The clicks that a bar of full height stands for. */
	const scale = $derived(Math.max(peak, ...hoursBefore));
</script>

<section class="hours">
	<Heading>{w().hours}</Heading>
	<ol>
		{#each hours as clicks, hour (hour)}
			{@const label = `${hour}:00 – ${number(clicks)}`}
			{@const chosen = chosenHours?.includes(String(hour)) ?? false}
			<li title={label}>
				<button
					type="button"
					disabled={!choose}
					aria-label={label}
					aria-pressed={choose ? chosen : undefined}
					onclick={() => choose?.('hour', String(hour))}
				>
					<i
						class:best={chosenHours ? chosen : clicks === peak}
						style:height="{Math.max(1, (100 * clicks) / scale)}%"
					></i>
				</button>
				{#if compares}
					<s style:bottom="{(100 * (hoursBefore[hour] ?? 0)) / scale}%"></s>
				{/if}
			</li>
		{/each}
	</ol>
	<p class="hint"><span>0:00</span><span>12:00</span><span>24:00</span></p>
</section>

<style>
	ol {
		display: flex;
		align-items: flex-end;
		gap: 3px;
		height: 9rem;
		margin-top: 1rem;
	}
	li,
	button {
		position: relative;
		display: flex;
		flex: 1;
		align-items: flex-end;
		height: 100%;
	}
	button {
		min-width: 0;
		padding: 0;
		border: 0;
		background: none;
	}
	i {
		flex: 1;
		border-radius: 2px 2px 0 0;
		background: color-mix(in srgb, var(--accent) 35%, var(--paper));
	}
	.best {
		background: var(--accent);
	}
	s {
		position: absolute;
		inset-inline: -1px;
		border-top: 2px solid var(--quiet);
	}
	p {
		display: flex;
		justify-content: space-between;
	}
	@media print {
		.hours {
			display: none;
		}
	}
</style>
