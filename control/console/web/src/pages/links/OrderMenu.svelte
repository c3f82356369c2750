<script lang="ts">
	import { route } from '../../app/route.svelte';
	import Icon from '../../parts/Icon.svelte';
	import Menu from '../../parts/Menu.svelte';
	import { orders, type Order } from './list.svelte';
	import { linksWords as w } from '../../subjects/link/listWords';

	/** The sort order. Like the filters, it is in the address. */
	let { order }: { order: Order } = $props();
</script>

<Menu label={`${w().order}: ${w().orders[order]}`}>
	{#snippet face()}{w().orders[order]}<Icon name="down" size={16} />{/snippet}
	{#each orders as other (other)}
		<button
			type="button"
			aria-pressed={other === order}
			onclick={() => route.set({ sort: other === 'newest' ? '' : other })}
		>
			{w().orders[other]}{#if other === order}<Icon name="check" size={16} />{/if}
		</button>
	{/each}
</Menu>
