<script lang="ts">
	import { api, type Domain } from '../../api/client';
	import { settle } from '../../api/settle';
	import { route, sitePath } from '../../app/route.svelte';
	import { catalog, host } from '../../catalog/catalog.svelte';
	import Button from '../../parts/Button.svelte';
	import { zoneName } from '../../text/zone';
	import Checklist from './Checklist.svelte';
	import DomainForm from './DomainForm.svelte';
	import SettingsList from '../../parts/SettingsList.svelte';
	import { settingsWords as w } from './words';

	let domains: Domain[] | undefined = $state.raw();
	let error: unknown = $state.raw();
	let edited: Domain | null | undefined = $state.raw();
	let checked = $state('');

	void read().then(editNamed);

	async function read() {
		const answer = await settle(api.GET('/v1/domains'));
		domains = answer.data?.domains ?? domains;
		error = answer.error;
	}

	/** A site's page leads here to edit its domain. */
	function editNamed() {
		const named = domains?.find(({ name }) => name === route.query.get('domain'));
		if (named) {
			route.set({ domain: '' });
			edited = named;
		}
	}

	function saved(name: string) {
		edited = undefined;
		checked = name;
		void read();
		void catalog.read();
	}
</script>

<SettingsList
	title={w().parts.domains ?? ''}
	add={w().domains.add}
	rows={domains}
	{error}
	none={w().domains.none}
	noneHow={w().domains.noneHow}
	key={(d: Domain) => d.name}
	onadd={() => (edited = null)}
>
	{#snippet row(domain: Domain)}
		<div>
			<strong>{domain.name}</strong>{#if domain.default}<span class="second">
					&ensp;{w().domains.default}
				</span>{/if}
			<p class="second">
				{host(domain)} · {zoneName(domain.time_zone)}{domain.page_name ? ` · ${domain.page_name}` : ''}
			</p>
			{#if domain.origin}<p class="second">
					<a class="touch" href={sitePath(domain.name)}>
						{w().domains.origin((domain.origins ?? [domain.origin]).join(', '))}
					</a>
				</p>{/if}
			{#if domain.redirect_to}<p class="second">{w().domains.redirects(domain.redirect_to)}</p>{/if}
		</div>
		<Button
			kind="bare"
			pressed={checked === domain.name}
			onclick={() => (checked = checked === domain.name ? '' : domain.name)}
		>
			{w().domains.check}
		</Button>
		<Button onclick={() => (edited = domain)} label={`${w().change} ${domain.name}`}>{w().change}</Button>
		{#if checked === domain.name}<div class="whole"><Checklist {domain} /></div>{/if}
	{/snippet}
</SettingsList>
{#if edited !== undefined}<DomainForm domain={edited} onsaved={saved} onclose={() => (edited = undefined)} />{/if}

<style>
	.whole {
		flex-basis: 100%;
		white-space: normal;
	}
</style>
