import { api } from '../../api/client';
import { List } from './list.svelte';

const totals: Record<string, number> = { '': 70, tea: 5, menu: 3 };
api.GET = (async (_: string, { params }: { params: { query: { q?: string } } }) => ({
	data: { links: [], total: totals[params.query.q ?? ''] },
})) as unknown as typeof api.GET;

// A search is cleared, and another typed before the full list arrives.
const list = new List();
await list.load({}, 'newest');
await list.load({ q: 'tea' }, 'newest');
void list.load({}, 'newest');
await list.load({ q: 'menu' }, 'newest');
if (list.total !== 3 || list.everything !== 70) {
	throw new Error(`${list.total} of ${list.everything} links, not 3 of 70`);
}
