<script lang="ts">
	import { untrack } from 'svelte';
	import Field from '../../../parts/Field.svelte';
	import { words } from '../../../text/language.svelte';

	/** Whether destinations learn which click an order came from. Few shops need another name for that than ours. */
	let { value = $bindable(), error }: { value: string; error: string | undefined } = $props();

	const usualName = 'sclid';
	const w = words({
		en: {
			on: 'Track orders from this link',
			how: 'Each click gets a number, which your shop sends back with the order.',
			other: 'My shop expects the number under another name',
			name: 'Name in the shop’s address',
		},
		zh: {
			on: '统计这条短链带来的订单',
			how: '每次访问带上一个编号，店铺把它和订单一起报回来。',
			other: '店铺要求用别的参数名',
			name: '网址里的参数名',
		},
	});

	let naming = $state(untrack(() => !!value && value !== usualName));

	function toggle(on: boolean): void {
		value = on ? usualName : '';
		naming = false;
	}
</script>

<div>
	<label><input type="checkbox" bind:checked={() => !!value || naming, toggle} />{w().on}</label>
	{#if naming || (value && value !== usualName)}
		<Field label={w().name} bind:value {error} oninput={() => (naming = true)} />
	{:else if value}
		<p class="second">
			{w().how}
			<button type="button" class="way touch" onclick={() => (naming = true)}>{w().other}</button>
		</p>
	{/if}
</div>

<style>
	label {
		display: flex;
		align-items: center;
		gap: 0.5rem;
		min-height: var(--control);
		font-weight: 600;
	}
	input {
		width: 1.125rem;
		height: 1.125rem;
		margin: 0;
		accent-color: var(--accent);
	}
	button {
		padding: 0;
		border: 0;
		background: none;
		text-align: start;
	}
</style>
