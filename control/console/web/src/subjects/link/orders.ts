// The orders that links brought in the last 30 days, for tables of links.
import { api, type Link, type Schemas } from '../../api/client';

export type Orders = Pick<Schemas['Place'], 'orders' | 'values'>;

/** Results list at most this many links. */
const maxListed = 1000;
/** How many links are named in one request, whose address must stay short. */
const namedAtOnce = 50;

export const keyOf = ({ domain, slug }: { domain: string; slug: string }): string => `${domain}/${slug}`;

async function read(link?: string[]): Promise<Schemas['Results']> {
	const { data, error } = await api.GET('/v1/results', { params: { query: { days: 30, ...(link && { link }) } } });
	if (!data) {
		throw error;
	}
	return data;
}

/** Returns orders by the links' keys. A link that is missing had none. */
export async function ordersOf(links: Link[]): Promise<Map<string, Orders>> {
	const all = await read();
	const listed = [...(all.links ?? [])];
	if (listed.length >= maxListed || all.coverage < 1) {
		for (let first = 0; first < links.length; first += namedAtOnce) {
			listed.push(...((await read(links.slice(first, first + namedAtOnce).map(keyOf))).links ?? []));
		}
	}
	return new Map(listed.map((place) => [keyOf(place), place]));
}
