<script lang="ts">
	import Choice from '../../parts/Choice.svelte';
	import { isClosed, nameOf, type LiveCode } from '../../subjects/group/groups';
	import { groupWords as w } from '../../subjects/group/words';

	/** Where members of a live code go next: another live code on the same domain. */
	let {
		codes,
		domain,
		own = '',
		value = $bindable(),
	}: { codes: LiveCode[]; domain: string | undefined; own?: string; value: string } = $props();

	const others = $derived(codes.filter((c) => c.slug !== own && c.domain === domain && !isClosed(c)));
</script>

<Choice
	label={w().next}
	options={[['', w().nextNone], ...others.map((c): [string, string] => [c.slug, nameOf(c)])]}
	bind:value
/>
