<script lang="ts">
	import { session } from '../app/session.svelte';
	import { catalog, host } from './catalog.svelte';
	import { spaces } from './spaces.svelte';
	import Choice from '../parts/Choice.svelte';
	import { words } from '../text/language.svelte';

	/** Where something new belongs, if there is a choice: the domain, initially the default one, and the space for people who
	 * may make links only in several of them. */
	let { value = $bindable(), space = $bindable('') }: { value: string; space?: string } = $props();

	const w = words({ en: { domain: 'Domain', space: 'Space' }, zh: { domain: '域名', space: '空间（门店或客户）' } });

	const only = session.onlySpaces.length > 1 ? session.onlySpaces : [];

	catalog.load();
	$effect(() => {
		value ||= catalog.main?.name ?? '';
		space ||= only[0] ?? '';
	});
	if (only.length) {
		spaces.load();
	}
</script>

{#if catalog.domains.length > 1}
	<Choice label={w().domain} options={catalog.domains.map((d): [string, string] => [d.name, host(d)])} bind:value />
{/if}
{#if only.length}<Choice
		label={w().space}
		options={only.map((name): [string, string] => [name, spaces.title(name)])}
		bind:value={space}
	/>{/if}
