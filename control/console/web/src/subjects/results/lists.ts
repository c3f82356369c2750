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

/** Adds up amounts of money, currency by currency. What is left of rounding is left out. */
export function sumOfValues(values: Schemas['Value'][]): Schemas['Value'][] {
	const thousandths = new Map<string, number>();
	for (const { currency, amount } of values) {
		thousandths.set(currency, (thousandths.get(currency) ?? 0) + Math.round(1000 * amount));
	}
	return [...thousandths].filter(([, sum]) => sum).map(([currency, sum]) => ({ currency, amount: sum / 1000 }));
}

/** What the listed links lack to the total: clicks on deleted ones, and orders that came without a link. */
export function restOf(r: Results): { people: number; orders: number; values: Schemas['Value'][] } {
	const listed = (r.links ?? []).flatMap((link) => link.values ?? []);
	const values = sumOfValues([...(r.now.values ?? []), ...listed.map((v) => ({ ...v, amount: -v.amount }))]);
	const rest = (of: 'people' | 'orders') =>
		Math.max(0, r.now[of] - (r.links ?? []).reduce((sum, l) => sum + l[of], 0));
	return { people: rest('people'), orders: rest('orders'), values };
}

/** Whether a list is contradicted by the filter. A click has one source, so choosing a poster leaves no group. */
export function isFilteredOut(list: List, chosenSources: string[]): boolean {
	const hasChosen = (list.values ?? []).some((portion) => chosenSources.includes(portion.value));
	return list.by === 'source' && chosenSources.length > 0 && !hasChosen;
}

/** Whether a list tells the reader anything that the page does not say anyway. */
export function isInformative(list: List, days: number): boolean {
	const portions = list.values ?? [];
	if (!portions.some((portion) => portion.value !== '-')) {
		return false;
	}
	if (list.by === 'weekday') {
		return days >= 14 && portions.length > 1; // With fewer, it repeats the chart of the days.
	}
	return portions.length > 1 || !['country', 'os', 'device', 'language'].includes(list.by);
}
