import { api, type Schemas } from '../../api/client';
import type { operations } from '../../generated/api';

/** All customers that a query selects. */
export async function all(
	query: NonNullable<operations['list-customers']['parameters']['query']>,
): Promise<Schemas['CustomerBody'][]> {
	const customers: Schemas['CustomerBody'][] = [];
	let cursor: number | undefined;
	do {
		const { data, error } = await api.GET('/v1/customers', {
			params: { query: { ...query, limit: 10_000, ...(cursor ? { cursor } : {}) } },
		});
		if (!data) {
			throw error;
		}
		customers.push(...(data.customers ?? []));
		cursor = data.next_cursor;
	} while (cursor);
	return customers;
}
