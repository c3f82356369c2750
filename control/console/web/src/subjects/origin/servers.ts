// The servers behind sites, and what the edges say about each.
import type { Domain, Schemas } from '../../api/client';

type Edge = Pick<Schemas['EdgeBody'], 'id' | 'origin_servers'>;

/** The servers that share the requests for a site, or for a path of it. */
export interface Pool {
	/** Empty for the whole site. */
	path: string;
	urls: string[];
}

export function poolsOf(domain: Domain): Pool[] {
	const urls = domain.origins ?? (domain.origin ? [domain.origin] : []);
	const others = (domain.origin_paths ?? []).map(({ path, origins }) => ({ path, urls: origins ?? [] }));
	return urls.length ? [{ path: '', urls }, ...others] : [];
}

/** One server of a pool, as all edges together see it. */
export interface Server {
	domain: string;
	path: string;
	url: string;
	/** How many edges know it, and the names of those that have left it out. */
	edges: number;
	failingAt: string[];
	/** When the first of them left it out, and why. */
	since?: string;
	failure?: string;
}

export const serverKey = (domain: string, path: string, url: string): string => JSON.stringify([domain, path, url]);

/** The servers that any edge has asked, by serverKey. */
export function serversOf(edges: Edge[]): Map<string, Server> {
	const servers = new Map<string, Server>();
	for (const edge of edges) {
		for (const { domain, path = '', url, failing_since: since, failure = '' } of edge.origin_servers ?? []) {
			const key = serverKey(domain, path, url);
			const server = servers.get(key) ?? { domain, path, url, edges: 0, failingAt: [] };
			servers.set(key, server);
			server.edges++;
			if (since) {
				server.failingAt.push(edge.id);
			}
			if (since && (!server.since || Date.parse(since) < Date.parse(server.since))) {
				Object.assign(server, { since, failure });
			}
		}
	}
	return servers;
}

export const isFailing = (server: Server | undefined): boolean => !!server?.failingAt.length;
