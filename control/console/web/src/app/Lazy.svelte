<script lang="ts" generics="Props extends Record<string, any>">
	import type { Component } from 'svelte';
	import Button from '../parts/Button.svelte';
	import Empty from '../parts/Empty.svelte';
	import Loading from '../parts/Loading.svelte';
	import { common } from '../text/common';
	import { network } from './network.svelte';

	/** The properties without those of a part that has none, whose type forbids all. */
	type Named = { [Name in keyof Props as string extends Name ? never : Name]: Props[Name] };

	/** A part of the console that is loaded when it is needed. within: it is part of a page, which shows no placeholder for it. The other properties are its own. */
	let {
		load,
		within = false,
		...rest
	}: { load: () => Promise<{ default: Component<Props> }>; within?: boolean } & Named = $props();
</script>

{#await network.load(load)}
	{#if !within}<Loading />{/if}
{:then loaded}
	<loaded.default {...rest as unknown as Props} />
{:catch}
	<Empty whole={!within} title={network.recovered ? common().reachable : common().unreachable}>
		<Button onclick={() => location.reload()}>{common().again}</Button>
	</Empty>
{/await}
