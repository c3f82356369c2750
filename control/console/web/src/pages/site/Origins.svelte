<script lang="ts">
	// The servers behind a site. Their state is shown to those who may see the fleet.
	import { onMount } from 'svelte';
	import { api, type Domain } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import Fold from '../../parts/Fold.svelte';
	import Note from '../../parts/Note.svelte';
	import State from '../../parts/State.svelte';
	import { isFailing, poolsOf, serverKey, serversOf, type Server } from '../../subjects/origin/servers';
	import { failureOf } from '../../subjects/origin/words';
	import { escapeControls } from '../../text/format';
	import { siteWords as w } from './words';

	let { site }: { site: Domain } = $props();

	/** Interval between updates, in ms. */
	const refreshInterval = 5000;

	/** Undefined while the edges' word is not known. */
	let servers: Map<string, Server> | undefined = $state.raw();
	let error: unknown = $state.raw();

	const pools = $derived(poolsOf(site));
	const serverAt = (path: string, url: string) => servers?.get(serverKey(site.name, path, url));
	const all = $derived(pools.flatMap(({ path, urls }) => urls.map((url) => serverAt(path, url))));
	const failing = $derived(all.filter(isFailing).length);

	async function read(): Promise<void> {
		const answer = await settle(api.GET('/v1/fleet'));
		servers = answer.data && serversOf(answer.data.edges ?? []);
		error = answer.error;
	}

	onMount(() => {
		if (!session.may('list-fleet')) {
			return undefined;
		}
		void read();
		const timer = setInterval(() => !document.hidden && !session.expired && void read(), refreshInterval);
		return () => clearInterval(timer);
	});
</script>

<section>
	<Fold phone title={w().origin} summary={w().servers(all.length, failing)} open={failing > 0}>
		<h2>{w().origin}</h2>
		{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}
		{#each pools as { path, urls } (path)}
			<div>
				{#if pools.length > 1}<strong>{path ? escapeControls(path) : w().otherPaths}</strong>{/if}
				<ul>
					{#each urls as url (url)}
						{@const server = serverAt(path, url)}
						<li>
							<span class="url">{url}</span>
							{#if server && isFailing(server)}
								<State kind="broken">{w().failing}</State>
								<p class="second">{failureOf(server)}</p>
							{:else if server}
								<State kind="live">{w().answers}</State>
							{:else if servers}
								<State kind="paused">{w().unknown}</State>
							{/if}
						</li>
					{/each}
				</ul>
			</div>
		{/each}
	</Fold>
</section>

<style>
	strong {
		display: block;
		padding-block: 0.25rem;
		font-weight: 600;
	}
	li {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0 1rem;
		min-height: 2.75rem;
		padding-block: 0.5rem;
		border-top: 1px solid var(--line);
	}
	.url {
		flex: 1 1 auto;
	}
	p {
		flex-basis: 100%;
	}
</style>
