<script lang="ts">
	import { untrack } from 'svelte';
	import { suggest, type Field } from './suggestions';

	/** Suggests the values that other links have in a field. The field refers to this list by its id. */
	let { id, of, typed }: { id: string; of: Field; typed: string } = $props();

	let values: string[] = $state.raw([]);

	$effect(() => {
		const part = typed.trim();
		let current = true;
		const timer = setTimeout(
			async () => {
				const found = await suggest(of, part);
				if (current) {
					values = found;
				}
			},
			untrack(() => values.length) ? 150 : 0,
		);
		return () => {
			current = false;
			clearTimeout(timer);
		};
	});
</script>

<datalist {id}>
	{#each values as value (value)}<option {value}></option>{/each}
</datalist>
