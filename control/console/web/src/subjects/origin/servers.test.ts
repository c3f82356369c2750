import { serverKey, serversOf } from './servers';

const server = { domain: 'shop.example', path: '', url: 'http://10.0.0.5' };
const servers = serversOf([
	{ id: 'a', origin_servers: [server, { ...server, path: '/blog' }] },
	{ id: 'b', origin_servers: [{ ...server, failing_since: '2026-12-01T10:05:00Z', failure: 'timeout' }] },
	{ id: 'c', origin_servers: [{ ...server, failing_since: '2026-12-01T10:00:00Z', failure: 'unreachable' }] },
	{ id: 'old' },
]);
const at = (path: string) => servers.get(serverKey(server.domain, path, server.url));

for (const [what, got, want] of [
	['the edges of a server', [at('')?.edges, at('')?.failingAt], [3, ['b', 'c']]],
	['its first failure', at('')?.failure, 'unreachable'],
	['the same server in another pool', [at('/blog')?.edges, at('/blog')?.failingAt], [1, []]],
] as const) {
	if (JSON.stringify(got) !== JSON.stringify(want)) {
		throw new Error(`${what}: ${JSON.stringify(got)}, want ${JSON.stringify(want)}`);
	}
}
