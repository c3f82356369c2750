<script lang="ts">
	// A note for each site with servers that edges have left out.
	import { sitePath } from '../../app/route.svelte';
	import Note from '../../parts/Note.svelte';
	import type { Server } from '../../subjects/origin/servers';
	import { failureOf, originWords as w } from '../../subjects/origin/words';
	import { escapeControls } from '../../text/format';

	let { servers }: { servers: Server[] } = $props();

	/** How many servers of a site are named. Its page has all. */
	const maxNamed = 3;

	const sites = $derived([...new Set(servers.map(({ domain }) => domain))].sort());
	const nameOf = ({ url, path }: Server) => escapeControls(path ? `${url} (${path})` : url);
</script>

{#each sites as site (site)}
	{@const failing = servers.filter(({ domain }) => domain === site)}
	<Note kind="bad" title={w().failingServers(escapeControls(site), failing.length)}>
		{#each failing.slice(0, maxNamed) as server (nameOf(server))}
			{nameOf(server)} — {failureOf(server)}<br />
		{/each}
		{w().failingDo}
		<a href={sitePath(encodeURIComponent(site))}>{w().toSite}</a>
	</Note>
{/each}
