<script lang="ts">
	// The customers to write to, each with their message to copy and a tick once that is done.
	import type { Schemas } from '../../api/client';
	import { copy } from '../../app/clipboard';
	import Button from '../../parts/Button.svelte';
	import CopyButton from '../../parts/CopyButton.svelte';
	import { common } from '../../text/common';
	import { escapeControls } from '../../text/format';
	import { contactOf, titled } from './ids';
	import { customersWords as w } from './words';

	type Customer = Schemas['CustomerBody'];
	interface Props {
		people: Customer[];
		copied: string[];
		message: (url?: string) => string;
		ontick: (id: string, copied: boolean) => void;
	}
	let { people, copied, message, ontick }: Props = $props();

	/** A phone takes seconds to draw thousands of rows. */
	const step = 200;
	let more = $state(0);
	/** Whose message the browser refused to copy. */
	let byHand = $state('');

	const ticked = $derived(new Set(copied));
	const lastTicked = $derived(people.map(({ customer }) => ticked.has(customer)).lastIndexOf(true));
	const shown = $derived(people.slice(0, lastTicked + 1 + step + more));

	async function copyFor({ customer, url }: Customer): Promise<void> {
		const isCopied = await copy(message(url));
		byHand = isCopied ? '' : customer;
		if (isCopied) {
			ontick(customer, true);
		}
	}
</script>

{#if people.length}
	<p role="status">{w().copied(people.filter(({ customer }) => ticked.has(customer)).length, people.length)}</p>
{/if}
{#each shown as person (person.customer)}
	{@const id = person.customer}
	{@const address = contactOf(id)?.address}
	<div class="person">
		<label>
			<input type="checkbox" bind:checked={() => ticked.has(id), (done) => ontick(id, done)} />
			<span>{escapeControls(titled(id))}</span>
		</label>
		{#if address}<CopyButton kind="bare" name={w().copyAddress} text={address} />{/if}
		<Button icon={ticked.has(id) ? 'check' : 'copy'} onclick={() => copyFor(person)}>
			{ticked.has(id) ? common().copied : common().copy}
		</Button>
		{#if byHand === id}<output>{message(person.url)}</output>{/if}
	</div>
{/each}
{#if shown.length < people.length}
	<Button kind="bare" onclick={() => (more += step)}>{w().more(people.length - shown.length)}</Button>
{/if}

<style>
	.person {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 0.5rem;
	}
	label {
		display: flex;
		flex: 1 1 8rem;
		align-items: center;
		gap: 0.5rem;
		overflow-wrap: anywhere;
	}
	output {
		flex-basis: 100%;
		overflow-wrap: anywhere;
		user-select: all;
	}
</style>
