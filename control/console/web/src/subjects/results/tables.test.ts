import type { Schemas } from '../../api/client';
import { tableOf } from './tables';

const euros = (amount: number) => [{ currency: 'EUR', amount }];
const results = {
	title: 'Tea',
	as_of: '2026-12-20T12:00:00Z',
	scope: {},
	now: { values: euros(30) },
	days: [
		{ day: '2026-12-19', people: 5, bots: 0, orders: 2, values: euros(30) },
		{ day: '2026-12-20', people: 1, bots: 0, orders: 0 },
	],
} as Schemas['Results'];

// The value of each day's orders stands before the last column, which says what the table is about.
const [head, ...values] = tableOf(results, 'days').map((row) => row.at(-2));
if (!String(head).endsWith('EUR') || values.join() !== '30,0') {
	throw new Error(`got ${String(head)}: ${values.join()}`);
}
