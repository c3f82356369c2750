<script lang="ts">
	import Choice from '../../../parts/Choice.svelte';
	import { freeDomains, onDomain } from './places';
	import { roleWords, type Role } from '../../../subjects/access/roles';

	/** Limits a role in a space to one domain. others: the same person's other roles. */
	let { value = $bindable(), others = [] }: { value: Role; others?: Role[] } = $props();

	const options = $derived(
		freeDomains(value, others).map((domain): [string, string] => [domain, domain || roleWords().anyDomain]),
	);
</script>

{#if value.space && (value.domain || options.length > 1)}
	<Choice
		label={roleWords().domain}
		{options}
		bind:value={() => value.domain ?? '', (domain) => (value = onDomain(value, domain))}
	/>
{/if}
