<script lang="ts">
	import Button from '../../parts/Button.svelte';
	import Field from '../../parts/Field.svelte';
	import { percent } from '../../text/format';
	import { firstShares, type Share } from './edit';
	import { linkWords as w } from './words';

	/** Destinations among which visitors are distributed by share; none: all go to the link's own. */
	interface Props {
		value: Share[];
		own: string;
		error?: (at: string) => string | undefined;
		/** Gets the destination that is left when all others have been removed. */
		onend: (url: string) => void;
	}
	let { value = $bindable(), own, error, onend }: Props = $props();

	const sum = $derived(value.reduce((all, { weight }) => all + weight, 0));

	function change(i: number, share: Partial<Share>) {
		value = value.map((old, at) => (at === i ? { ...old, ...share } : old));
	}
	const add = () => (value = value.length ? [...value, { url: '', weight: 1 }] : firstShares(own));

	function remove(index: number): void {
		const others = value.filter((_, at) => at !== index);
		value = others.length > 1 ? others : []; // One destination alone is not a split.
		if (others.length === 1 && others[0]?.url) {
			onend(others[0].url);
		}
	}
</script>

<div class="shares">
	{#each value as share, i (i)}
		<Field
			label={w().shareURL(String.fromCharCode(65 + i))}
			hint={sum ? percent(share.weight / sum) : undefined}
			bind:value={() => share.url, (url) => change(i, { url })}
			inputmode="url"
			placeholder="https://"
			error={error?.(`split.targets[${i}].url`)}
		/>
		<Field
			label={w().share}
			bind:value={
				() => String(share.weight),
				(weight) => change(i, { weight: Math.min(10_000, Number(weight.replace(/\D/g, ''))) })
			}
			inputmode="numeric"
			error={error?.(`split.targets[${i}].weight`)}
		/>
		<span class="remove">
			<Button kind="bare" icon="close" label={w().removeRoute} onclick={() => remove(i)} />
		</span>
	{/each}
	<span class="add">
		<Button kind="bare" icon="plus" onclick={add}>{value.length ? w().addRoute : w().addShare}</Button>
	</span>
</div>

<style>
	.shares {
		grid-column: 1 / -1;
		display: grid;
		grid-template-columns: minmax(0, 1fr) 4.5rem auto;
		align-items: end;
		gap: 0.5rem;
	}
	.add {
		grid-column: 1 / -1;
		margin-inline-start: -0.625rem;
	}
</style>
