// The files that results are exported as: one table each, whose rows say which clicks they are about.
import type { Schemas } from '../../api/client';
import { moment, sentences } from '../../text/format';
import { restOf } from './lists';
import { resultsWords as w } from './words';

type Results = Schemas['Results'];
type Row = (string | number)[];

/** What a file is a table of. */
export type TableKind = 'days' | 'links' | 'posters';

const currenciesOf = (results: Results): string[] => (results.now.values ?? []).map((value) => value.currency);
const valueHeads = (results: Results): string[] => currenciesOf(results).map((code) => `${w().value} ${code}`.trim());
const amounts = (results: Results, values: Schemas['Value'][] | null): number[] =>
	currenciesOf(results).map((code) => values?.find((value) => value.currency === code)?.amount ?? 0);

/** The days, with a column for each link unless the results are filtered: the days of links are not. */
function daysTable(results: Results): Row[] {
	const days = results.days ?? [];
	const links = results.scope.filter?.length ? [] : (results.links ?? []).filter((link) => link.days?.length);
	const titleOf = (link: Schemas['Place']) =>
		links.some((other) => other !== link && other.title === link.title)
			? `${link.title} (${link.domain}/${link.slug})`
			: link.title;
	const visitors = results.now.visitors_estimated ? w().estimated(w().visitors) : w().visitors;
	return [
		[w().day, w().people, visitors, w().bots, w().orders, ...links.map(titleOf), ...valueHeads(results)],
		...days.map((day, i) => [
			day.day,
			day.people,
			day.visitors ?? '',
			day.bots,
			day.orders,
			...links.map((link) => link.days?.[i - days.length + link.days.length] ?? ''),
			...amounts(results, day.values ?? []),
		]),
	];
}

/** The links, and what they lack to the totals, so that each column adds up. */
function linksTable(results: Results): Row[] {
	const rest = restOf(results);
	const rows: Row[] = [
		[w().form.name, w().link, w().people, w().orders, ...valueHeads(results)],
		...(results.links ?? []).map((link) => [
			link.title,
			`${link.domain}/${link.slug}`,
			link.people,
			link.orders,
			...amounts(results, link.values),
		]),
	];
	if (rest.people) {
		rows.push([w().otherLinks, '', rest.people, 0, ...amounts(results, [])]);
	}
	if (rest.orders) {
		rows.push([w().noLink, '', 0, rest.orders, ...amounts(results, rest.values)]);
	}
	return rows;
}

const postersTable = (results: Results): Row[] => [
	[w().form.name, w().scans, w().people, w().orders, ...valueHeads(results)],
	...(results.posters ?? []).map((poster) => [
		poster.name,
		poster.scans,
		poster.people,
		poster.orders,
		...amounts(results, poster.values),
	]),
];

/** A table of results. Its last column has their title, period, place and filter. */
export function tableOf(results: Results, kind: TableKind): Row[] {
	const [head = [], ...rows] = { days: daysTable, links: linksTable, posters: postersTable }[kind](results);
	const period = w().scopeOf(
		results.title,
		`${results.from} – ${results.to}`,
		results.time_zone,
		moment(results.as_of),
	);
	const scope = sentences(period, ...(results.notes ?? []));
	return [[...head, w().scope], ...rows.map((row) => [...row, scope])];
}

/** The name of a table's file, without its ending. */
export function fileName(results: Results, kind: TableKind, subject: string): string {
	const filtered = results.scope.filter?.length ? w().filteredFile : '';
	return [subject || 'clicks', kind, results.from, results.to, filtered]
		.filter(Boolean)
		.join('-')
		.replace(/[^\p{L}\p{N}.-]+/gu, '-');
}
