// What the tables of results hold.
import type { Schemas } from '../../api/client';

type Results = Pick<Schemas['Results'], 'breakdowns' | 'days' | 'links' | 'now'>;
/** A breakdown under what it is a list of. */
export type List = Schemas['Breakdown'] & { of: string };

const weekdays = ['sun', 'mon', 'tue', 'wed', 'thu', 'fri', 'sat'];

/** Days of the week with all orders on them, also those that came without a click. */
function daily(b: Schemas['Breakdown'], days: Schemas['Day'][]): Schemas['Portion'][] {
	const orders = new Map<string, number>();
	days.filter((d) => d.orders).forEach((d) => {
		const name = weekdays[new Date(d.day).getUTCDay()] ?? '';
		orders.set(name, (orders.get(name) ?? 0) + d.orders);
	});
	const clicked = (b.values ?? []).map((v) => ({ ...v, orders: orders.get(v.value) ?? 0 }));
	return [
		...clicked,
		...[...orders]
			.filter(([name]) => !clicked.some((v) => v.value === name))
			.map(([value, n]) => ({ value, people: 0, orders: n })),
	];
}

/** Who came, list by list. Groups are sources like posters, but have a list of their own. */
export const listsOf = (r: Results, filtered: boolean): List[] =>
	(r.breakdowns ?? []).flatMap((b): List[] => {
		const groups = b.by === 'source' ? (b.values ?? []).filter((v) => v.name) : [];
		const own =
			b.by === 'weekday' && !filtered
				? daily(b, r.days ?? [])
				: (b.values ?? []).filter((v) => !groups.includes(v));
		return [
			...(groups.length ? [{ ...b, of: 'group', values: groups, other: 0 }] : []),
			{ ...b, of: b.by, values: own },
		];
	});

/** What the tables can show of each value or link. */
export type Figure = 'people' | 'orders' | 'rate' | 'value' | 'perClick' | 'delay';

/** A figure as a number, to draw and to sort by. Of several currencies, only one counts. */
export function sizeOf(
	v: Pick<Schemas['Portion'], 'people' | 'orders' | 'values' | 'minutes_to_order'>,
	figure: Figure,
	currency: string | undefined,
): number {
	const orders = v.orders ?? 0;
	const value = v.values?.find((one) => one.currency === currency)?.amount ?? 0;
	const size = {
		people: v.people,
		orders,
		rate: v.people && orders / v.people,
		value,
		perClick: v.people && value / v.people,
		delay: v.minutes_to_order ?? 0,
	}[figure];
	return Math.max(0, size); // refunds can exceed orders
}

/** The table of what each link brought, below the names of its first columns and the currencies: title, address, clicks, orders and values. */
export function totalsOf(r: Results, names: string[], value: string): (string | number)[][] {
	const currencies = (r.now.values ?? []).map((v) => v.currency);
	const rows = (r.links ?? []).map((l) => [
		l.title,
		`${l.domain}/${l.slug}`,
		l.people,
		l.orders,
		...currencies.map((c) => l.values?.find((v) => v.currency === c)?.amount ?? 0),
	]);
	return [[...names, ...currencies.map((c) => `${value} ${c}`.trim())], ...rows];
}

/** How many orders no click is known of, so that nobody can say who made them. */
export const unplacedIn = (r: Results): number =>
	r.now.orders -
	Math.max(0, ...(r.breakdowns ?? []).map((b) => (b.values ?? []).reduce((sum, v) => sum + (v.orders ?? 0), 0)));

/** Whether nearly all clicks seem to come from the same few people, so that a proxy probably hides the others. Servers
 * judge a week's visitors likewise. */
export function hidesVisitors(r: Results): boolean {
	const visitors = (r.days ?? []).reduce((sum, d) => sum + (d.visitors ?? 0), 0);
	return r.now.people >= 50 && r.now.people > 20 * visitors;
}

/** What the listed links lack to the total: clicks on deleted ones, and orders that came without a link. */
export function restOf(r: Results): { people: number; orders: number } {
	const rest = (of: 'people' | 'orders') =>
		Math.max(0, r.now[of] - (r.links ?? []).reduce((sum, l) => sum + l[of], 0));
	return { people: rest('people'), orders: rest('orders') };
}
