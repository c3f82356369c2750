<script lang="ts">
	import { session } from '../../app/session.svelte';
	import Tabs from '../../parts/Tabs.svelte';
	import People from './people/People.svelte';
	import Blocklists from './Blocklists.svelte';
	import Domains from './Domains.svelte';
	import Providers from './Providers.svelte';
	import Templates from './Templates.svelte';
	import Tokens from '../../subjects/access/Tokens.svelte';
	import Webhooks from './Webhooks.svelte';
	import { settingsWords as w } from './words';

	let { part = '' }: { part?: string } = $props();

	const parts = {
		domains: Domains,
		people: People,
		signin: Providers,
		tokens: Tokens,
		webhooks: Webhooks,
		blocklists: Blocklists,
		templates: Templates,
	};
	/** Owners of a domain or a space manage its people, and nothing else here. */
	const names = $derived(
		(Object.keys(parts) as (keyof typeof parts)[]).filter((name) =>
			session.may(name === 'people' ? 'list-users' : 'put-domain'),
		),
	);
	const chosen = $derived(names.find((n) => n === part) ?? names[0] ?? 'people');
	const Part = $derived(parts[chosen]);
	const path = (name: string) => (name === 'domains' ? '/settings' : `/settings/${name}`);
</script>

<h1>{w().title}</h1>
<Tabs label={w().title} tabs={names.map((name) => [path(name), w().parts[name] ?? ''])} current={path(chosen)} />
<div class={['part', { all: chosen === 'people' }]}><Part /></div>

<style>
	.part:not(.all) {
		max-width: 60rem;
	}
</style>
