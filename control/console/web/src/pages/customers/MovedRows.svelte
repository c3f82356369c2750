<script lang="ts">
	import type { Schemas } from '../../api/client';
	import { session } from '../../app/session.svelte';
	import { day, escapeControls, listed } from '../../text/format';
	import { titled } from './ids';
	import { customersWords as w } from './words';

	type Customer = Schemas['CustomerBody'];

	/** The rows of customers who have risen to a higher tier, or who are about to be lost. */
	interface Props {
		movement: 'risen' | 'leaving';
		customers: Customer[];
		onlink: (customer: Customer) => void;
	}
	let { movement, customers, onlink }: Props = $props();

	function tierChange({ before, tier }: Customer): string {
		const [from, to] = movement === 'risen' ? [before, tier] : [tier, 'lost'];
		return `${w().names[from] ?? ''} → ${w().names[to] ?? ''}`;
	}

	/** What is most worth knowing about a customer. */
	function merit({ brought, likes, orders }: Customer): string {
		return brought ? w().brought(brought) : listed(likes ?? []) || w().bought(orders);
	}
</script>

{#each customers as customer (customer.customer)}
	{@const name = escapeControls(titled(customer.customer))}
	<li class="one">
		{#if session.may('create-customer-links')}
			<button class="clip" onclick={() => onlink(customer)}>{name}</button>
		{:else}
			<strong class="clip">{name}</strong>
		{/if}
		<span>{tierChange(customer)}</span>
		<span class="soft">{merit(customer)}</span>
		<span class="soft">{movement === 'leaving' ? w().days(customer.days_left) : day(customer.last)}</span>
	</li>
{:else}
	<li class="one soft">{w().nobody}</li>
{/each}

<style>
	.one {
		display: grid;
		align-items: center;
		border-bottom: 1px solid var(--line);
		grid-template-columns: repeat(auto-fit, minmax(8rem, 1fr));
		gap: 0 1rem;
		padding-block: 0.625rem;
	}
	.one button {
		padding: 0;
		border: 0;
		background: none;
		font-weight: 600;
		text-align: start;
		text-decoration: underline;
	}
	@media (max-width: 719px) {
		.one button {
			min-height: var(--control);
		}
		.one {
			grid-template-columns: minmax(0, 1fr) auto;
		}
		.one > :nth-child(even) {
			text-align: end;
		}
	}
</style>
