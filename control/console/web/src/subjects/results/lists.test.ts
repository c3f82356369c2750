import { hidesVisitors, isFilteredOut, isInformative, listsOf, restOf, sizeOf, unplacedIn } from './lists';

const day = (name: string, orders: number) => ({ day: name, people: 0, bots: 0, orders });
const link = (people: number, orders: number) => ({
	domain: '',
	slug: '',
	title: '',
	kind: 'link' as const,
	state: 'live' as const,
	people,
	bots: 0,
	orders,
	values: [],
	days: [],
});
const results = {
	now: { people: 664, bots: 0, orders: 69, values: [] },
	links: [link(400, 30), link(12, 8)],
	days: [day('2026-12-18', 31), day('2026-12-19', 0), day('2026-12-20', 2), day('2026-12-25', 1)],
	breakdowns: [
		{
			by: 'source',
			other: 1,
			values: [
				{ value: 'g1', name: 'Group 1', people: 5 },
				{ value: 'door', people: 3 },
				{ value: '-', people: 2 },
			],
		},
		{
			by: 'weekday',
			other: 0,
			values: [
				{ value: 'fri', people: 9 },
				{ value: 'sat', people: 1, orders: 1 },
			],
		},
	],
};
const shown = (filtered: boolean) =>
	listsOf(results, filtered)
		.map((l) => `${l.of} ${(l.values ?? []).map((v) => `${v.value}:${v.people}:${v.orders ?? ''}`).join(' ')}`)
		.join('; ');
const sold = {
	people: 4,
	orders: 2,
	values: [
		{ currency: 'CNY', amount: 9 },
		{ currency: 'EUR', amount: 6 },
	],
	minutes_to_order: 5,
};
for (const [got, want] of [
	[
		(['people', 'orders', 'rate', 'value', 'perClick', 'delay'] as const)
			.map((figure) => sizeOf(sold, figure, 'EUR'))
			.join(),
		'4,2,0.5,6,1.5,5',
	],
	[
		[
			sizeOf({ people: 0, orders: 1 }, 'rate', 'EUR'),
			sizeOf({ people: 3, values: [{ currency: 'EUR', amount: -2 }] }, 'value', 'EUR'),
		].join(),
		'0,0',
	],
	[shown(false), 'group g1:5:; source door:3: -:2:; weekday fri:9:32 sat:1:0 sun:0:2'],
	[shown(true), 'group g1:5:; source door:3: -:2:; weekday fri:9: sat:1:1'],
	[String(unplacedIn(results)), '68'],
	[
		JSON.stringify(
			restOf({
				...results,
				now: { ...results.now, values: sold.values },
				links: [{ ...link(4, 2), values: [{ currency: 'EUR', amount: 5.9 }] }],
			}).values,
		),
		'[{"currency":"CNY","amount":9},{"currency":"EUR","amount":0.1}]',
	],
	[
		listsOf(results, true)
			.map((list) => isFilteredOut(list, ['door']))
			.join(),
		'true,false,false',
	],
	[
		listsOf(results, false)
			.map((list) => isInformative(list, 7))
			.join(),
		'true,true,false',
	],
	[
		[33, 34].map((visitors) => hidesVisitors({ ...results, days: [{ ...day('2026-12-18', 0), visitors }] })).join(),
		'true,false',
	],
	[JSON.stringify(restOf(results)), '{"people":252,"orders":31,"values":[]}'],
]) {
	if (got !== want) {
		throw new Error(`got ${got}, want ${want}`);
	}
}
