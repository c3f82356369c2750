<script lang="ts">
	import type { Schemas } from '../../../api/client';
	import { escapeControls, number } from '../../../text/format';
	import { all } from '../../../text/money';
	import { resultsWords as w } from '../words';
	import Bar from './Bar.svelte';

	/** What each branch of a chain brought, through its poster and its groups. */
	interface Props {
		results: Schemas['Results'];
		showsOrders: boolean;
		showsValues: boolean;
	}
	let { results, showsOrders, showsValues }: Props = $props();

	const sizeOf = (branch: Schemas['Poster']): number =>
		results.goal?.of === 'orders' ? branch.orders : branch.people;
	const branches = $derived(
		(results.posters ?? []).filter((poster) => poster.kind === 'branch').sort((a, b) => sizeOf(b) - sizeOf(a)),
	);
	const largest = $derived(Math.max(0, ...branches.map(sizeOf)));
</script>

{#if branches.length}
	<section class="branches">
		<table>
			<thead>
				<tr>
					<th>{w().branches}</th>
					<th>{w().scans}</th>
					<th>{w().people}</th>
					{#if showsOrders}<th>{w().orders}</th>{/if}
					{#if showsOrders && showsValues}<th class="desk">{w().value}</th>{/if}
				</tr>
			</thead>
			<tbody>
				{#each branches as branch (branch.name)}
					<tr>
						<th><Bar size={sizeOf(branch)} {largest} /><span>{escapeControls(branch.name)}</span></th>
						<td>{number(branch.scans)}</td>
						<td>{number(branch.people)}</td>
						{#if showsOrders}<td>{number(branch.orders)}</td>{/if}
						{#if showsOrders && showsValues}<td class="desk">{all(branch.values)}</td>{/if}
					</tr>
				{/each}
			</tbody>
		</table>
		<p class="hint">{w().branchesHelp}</p>
	</section>
{/if}

<style>
	table {
		width: 100%;
		border-collapse: collapse;
	}
	th {
		position: relative;
		font-weight: 400;
		text-align: start;
	}
	td,
	th:not(:first-child) {
		width: 6rem;
		text-align: end;
	}
	thead th {
		padding-bottom: 0.5rem;
		border-bottom: 1px solid var(--line);
		font: var(--second);
	}
	thead th:first-child {
		font: var(--section);
	}
	tbody th {
		height: 2rem;
		padding-inline: 0.5rem;
		overflow-wrap: anywhere;
	}
	span {
		position: relative;
	}
	p {
		margin-top: 0.5rem;
	}
	@media (max-width: 719px) {
		.desk {
			display: none;
		}
		td,
		th:not(:first-child) {
			width: 4rem;
		}
	}
</style>
