<script lang="ts">
	import { onMount } from 'svelte';
	import { api, type Schemas } from '../../api/client';
	import { errorMessage } from '../../api/problem';
	import { settle } from '../../api/settle';
	import { session } from '../../app/session.svelte';
	import Button from '../../parts/Button.svelte';
	import Loading from '../../parts/Loading.svelte';
	import Note from '../../parts/Note.svelte';
	import State from '../../parts/State.svelte';
	import { isFailing, serversOf } from '../../subjects/origin/servers';
	import { moment, number } from '../../text/format';
	import { alarms, conditionOf, rate, sorted, stateOf, type Edge } from './alarms';
	import FailingOrigins from './FailingOrigins.svelte';
	import { measured } from './measured';
	import { resultsWords as hintWords } from '../../subjects/results/words';
	import { fleetWords as w } from './words';
	import Workers from './Workers.svelte';

	/** Interval between updates of the control nodes, in ms; edges are pushed. */
	const refreshInterval = 5000;
	/** How many updates the lines show: ten minutes. */
	const maxPast = 120;
	/** Delay before the live connection is retried, in ms. */
	const retryDelay = 3000;

	let edges: Edge[] | undefined = $state.raw();
	let cluster: Schemas['ClusterStatus'] | undefined = $state.raw();
	let gone: Schemas['LostEdge'][] = $state.raw([]);
	let workers: Schemas['WorkerBody'][] = $state.raw([]);
	let certificates: Schemas['ManagedCertificate'][] = $state.raw([]);
	/** What servers do not let the figures say. */
	let hints: Schemas['ClickHint'][] = $state.raw([]);
	let connected = $state(true);
	let error: unknown = $state.raw();

	const found = $derived(edges && cluster ? alarms(edges, cluster, certificates, gone) : []);
	const failingServers = $derived([...serversOf(edges ?? []).values()].filter(isFailing));
	const sum = (of: (edge: Edge) => number) => (edges ?? []).reduce((total, edge) => total + of(edge), 0);
	const wellEdges = $derived((edges ?? []).filter((e) => stateOf(e) === 'live').length);
	const nodes = $derived(
		[...(cluster?.nodes ?? [])].sort(
			(a, b) =>
				Number(a.healthy) - Number(b.healthy) ||
				Number(b.leader) - Number(a.leader) ||
				a.id.localeCompare(b.id),
		),
	);
	const figures = $derived(measured(edges ?? [], cluster?.nodes ?? []));
	/** What the figures were at each update, the oldest first. */
	let past: number[][] = $state.raw([]);
	const words = $derived({ live: w().well, soon: w().behind, broken: w().broken });

	async function read() {
		const { data, error: wrong } = await settle(api.GET('/v1/cluster'));
		cluster = data ?? cluster;
		past = [...past.slice(-maxPast), figures.map((f) => f.value)];
		error = wrong;
	}

	onMount(() => {
		void read();
		if (session.may('get-click-totals')) {
			void settle(api.GET('/v1/stats/totals', { params: { query: { days: 7 } } })).then(
				({ data }) =>
					(hints = (data?.hints ?? []).filter(
						(h) => h.kind in hintWords().hints && h.kind !== 'not_finalized',
					)),
			);
		}
		let events: EventSource;
		let retry: ReturnType<typeof setTimeout> | undefined;
		const update = (event: MessageEvent<string>) => {
			const fleet = JSON.parse(event.data) as Schemas['FleetBody'];
			edges = fleet.edges ?? [];
			certificates = fleet.certificates ?? [];
			gone = fleet.lost ?? [];
			workers = fleet.workers ?? [];
			connected = true;
		};
		const reconnect = () => (retry = setTimeout(() => (session.expired ? reconnect() : listen()), retryDelay));
		function listen() {
			events = new EventSource('/v1/fleet/events');
			events.onmessage = update;
			events.addEventListener('fleet', update);
			events.onerror = () => {
				connected = false;
				// Browsers reconnect automatically, except after an error response such as a proxy's 502.
				if (events.readyState === EventSource.CLOSED) {
					reconnect();
				}
			};
		}
		listen();
		const timer = setInterval(() => !document.hidden && void read(), refreshInterval);
		return () => {
			events.close();
			clearTimeout(retry);
			clearInterval(timer);
		};
	});
</script>

<header>
	<h1>{w().title}</h1>
	{#if edges && connected}<State kind="live">{w().live}</State>{/if}
	{#if session.may('list-audit')}<div class="actions"><Button href="/fleet/audit">{w().audit}</Button></div>{/if}
</header>
{#if !connected}<Note>{w().lost}</Note>{/if}
{#if error}<Note kind="bad">{errorMessage(error)}</Note>{/if}

{#if edges && cluster}
	<dl>
		<div>
			<dt>{w().rate}</dt>
			<dd>{rate(sum((e) => e.visits_per_second))}</dd>
		</div>
		<div>
			<dt>{w().errors}</dt>
			<dd class:bad={sum((e) => e.errors_per_second) >= 0.1}>{rate(sum((e) => e.errors_per_second))}</dd>
		</div>
		<div>
			<dt>{w().edges}</dt>
			<dd>{number(edges.length + gone.length)}</dd>
			<dd class="second">{w().of(wellEdges, edges.length + gone.length)}</dd>
		</div>
		<div>
			<dt>{w().nodes}</dt>
			<dd>{number(nodes.length)}</dd>
			<dd class="second">{w().of(nodes.filter((n) => n.healthy).length, nodes.length)}</dd>
		</div>
	</dl>
	<dl class="small">
		{#each figures as figure, i (i)}
			{@const most = Math.max(...past.map((p) => p[i] ?? 0))}
			<div>
				<dt>{figure.name}</dt>
				<dd>{figure.text}</dd>
				{#if most && past.length > 1}
					<svg viewBox="0 0 {past.length - 1} 1" preserveAspectRatio="none" aria-hidden="true">
						<polyline points={past.map((p, x) => `${x},${1 - (p[i] ?? 0) / most}`).join(' ')} />
					</svg>
				{/if}
				<dd class="second">{figure.where}</dd>
			</div>
		{/each}
	</dl>

	<section class="look">
		{#if found.length + hints.length + failingServers.length}
			<h2>{w().look}</h2>
			<FailingOrigins servers={failingServers} />
			{#each hints as hint (hint.kind)}<Note title={hintWords().hints[hint.kind]?.[0] ?? ''}>
					{hintWords().hints[hint.kind]?.[1] ?? ''}
					<a href="/manual/clicks#troubleshooting" target="_blank">{w().manual}</a>
				</Note>{/each}
			{#each found as alarm, i (i)}
				<Note kind={alarm.bad ? 'bad' : 'warn'} title={alarm.title}>
					{[alarm.detail, alarm.way].filter(Boolean).join(' — ')}
				</Note>
			{/each}
		{:else}
			<h2>{w().allWell}</h2>
			<p class="soft">{w().allWellHow}</p>
		{/if}
	</section>

	<section>
		<h2>{w().edges}</h2>
		<table>
			<thead>
				<tr>
					<th>{w().edge}</th><th>{w().state}</th><th class="n">{w().visits}</th><th class="n">
						{w().wrong}
					</th><th class="n">{w().lag}</th><th class="wide">{w().filters}</th><th class="wide">
						{w().version}
					</th>
				</tr>
			</thead>
			<tbody>
				{#each gone as edge (edge.id)}
					<tr>
						<td><strong>{edge.id}</strong></td>
						<td><State kind="broken">{w().gone}</State></td>
						<td class="n">—</td>
						<td class="n">—</td>
						<td class="n">{w().since(moment(edge.since))}</td>
						<td class="wide"></td>
						<td class="wide soft">{edge.version}</td>
					</tr>
				{/each}
				{#each sorted(edges) as edge (edge.id + edge.connected_at)}
					<tr>
						<td><strong>{edge.id}</strong></td>
						<td><State kind={stateOf(edge)}>{words[stateOf(edge)]}</State></td>
						<td class="n">{rate(edge.visits_per_second)}</td>
						<td class="n">{rate(edge.errors_per_second)}</td>
						<td class="n">{w().seconds(edge.lag_seconds)}</td>
						<td class="wide soft">
							{(edge.filters ?? [])
								.filter((f) => f.version)
								.map((f) => `${f.name} ${f.version}`)
								.join(', ')}
						</td>
						<td class="wide soft">{edge.version}</td>
					</tr>
				{/each}
			</tbody>
		</table>
	</section>

	{#if workers.length}
		<section><Workers {workers} {edges} /></section>
	{/if}

	<section>
		<h2>{w().nodes}</h2>
		<table>
			<thead>
				<tr>
					<th>{w().node}</th><th>{w().state}</th><th class="wide">{w().role}</th><th class="n">
						{w().lag}
					</th><th class="n">{w().edges}</th><th class="wide">{w().version}</th>
				</tr>
			</thead>
			<tbody>
				{#each nodes as node (node.id)}
					<tr>
						<td><strong>{node.id}</strong></td>
						<td>
							<State kind={node.healthy ? 'live' : node.catching_up ? 'soon' : 'broken'}>
								{conditionOf(node)}
							</State>
						</td>
						<td class="wide soft">{node.leader ? w().leader : node.voter ? w().voter : w().standby}</td>
						<td class="n">{w().changes(node.behind)}</td>
						<td class="n">{number(node.edges)}</td>
						<td class="wide soft">{node.version}</td>
					</tr>
				{/each}
			</tbody>
		</table>
	</section>
{:else if !error}
	<Loading />
{/if}

<style>
	header {
		display: flex;
		flex-wrap: wrap;
		align-items: center;
		gap: 0.25rem 1rem;
	}
	.actions {
		margin-inline-start: auto;
	}
	dl {
		display: flex;
		flex-wrap: wrap;
		gap: 1rem 4.5rem;
		margin-block: 1.25rem 1.75rem;
	}
	dt {
		color: var(--soft);
	}
	dd:first-of-type {
		font: var(--key);
	}
	.small {
		gap: 1rem 2.5rem;
	}
	.small dd:first-of-type {
		font: var(--section);
	}
	svg {
		display: block;
		width: 100%;
		height: 1.5rem;
		margin-block: 0.25rem;
		overflow: visible;
	}
	polyline {
		fill: none;
		stroke: var(--accent);
		stroke-width: 1.5;
		vector-effect: non-scaling-stroke;
	}
	section {
		margin-top: 1.75rem;
	}
	.look {
		display: grid;
		gap: 0.75rem;
	}
	/* The tables' rules are also for that of the workers. */
	section :global(table) {
		width: 100%;
		margin-top: 0.5rem;
		border-collapse: collapse;
	}
	section :global(th) {
		padding: 0.5rem 0.75rem 0.5rem 0;
		color: var(--soft);
		font-weight: 400;
		text-align: start;
		white-space: nowrap;
	}
	section :global(td) {
		height: 2.75rem;
		padding: 0.25rem 0.75rem 0.25rem 0;
		border-top: 1px solid var(--line);
	}
	section :global(tbody tr:last-child td) {
		border-bottom: 1px solid var(--line);
	}
	section :global(tbody tr:hover) {
		background: var(--card);
	}
	section :global(.n) {
		text-align: end;
		white-space: nowrap;
	}
	section :global(.wide) {
		padding-inline-start: 1.25rem;
	}
	@media (max-width: 719px) {
		dl {
			display: grid;
			grid-template-columns: 1fr 1fr;
			gap: 1rem;
		}
		section :global(.wide) {
			display: none;
		}
		section :global(th),
		section :global(td) {
			padding-inline-end: 0.5rem;
			font: var(--second);
		}
		section :global(th:last-child),
		section :global(td:last-child) {
			padding-inline-end: 0;
		}
		section :global(td:first-child) {
			min-width: 5rem;
		}
		section :global(td.n) {
			overflow-wrap: normal;
			white-space: normal;
		}
		tr > :nth-child(4):nth-last-child(4) {
			display: none;
		}
	}
</style>
