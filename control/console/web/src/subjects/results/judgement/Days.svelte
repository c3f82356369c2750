<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import Chart from '../../clicks/Chart.svelte';
	import { resultsWords as w } from '../words';
	import Heading from './Heading.svelte';

	/** The clicks day by day. */
	interface Props {
		results: Schemas['Results'];
		shared: boolean;
		marks: { at: string; text: string }[];
	}
	let { results, shared, marks }: Props = $props();

	const pointOf = ({ day, people, bots }: Schemas['Day']) => ({ at: `${day}T10:00:00Z`, people, bots });

	const series = $derived({
		step: 'day',
		from: results.from,
		to: results.to,
		time_zone: results.time_zone,
		points: (results.days ?? []).map(pointOf),
		before: (results.days_before ?? []).map(pointOf),
	});
</script>

{#if series.points.length > 1}
	<section class="ran">
		<Heading>{w().ran}</Heading>
		<Chart {series} compare={results.before.people > 0} bots={!shared} {marks} />
	</section>
{/if}
