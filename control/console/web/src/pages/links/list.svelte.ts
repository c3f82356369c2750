// A list of links of any length. More pages are fetched when the user scrolls near the end. A page
// may be short or empty without being the last.
import { api, type Link, type Schemas } from '../../api/client';

export type Filter = Schemas['LinkFilter'];

const texts = ['q', 'state', 'guard', 'domain', 'host', 'campaign', 'space', 'person'] as const;

/** The filter in an address. */
export function filterOf(query: URLSearchParams): Filter {
	const filter = Object.fromEntries(
		texts.flatMap((name) => (query.get(name) ? [[name, query.get(name)]] : [])),
	) as Filter;
	const tags = query.getAll('tag').filter(Boolean);
	return { ...filter, ...(tags.length > 1 ? { tags } : tags.length ? { tag: tags[0] } : {}) };
}

/** The tags to filter by; links with any of them match. */
export const tagsOf = (filter: Filter): string[] => filter.tags ?? (filter.tag ? [filter.tag] : []);

/** The filter as options of the command line. */
export const optionsOf = (filter: Filter): [string, string][] => [
	...texts.flatMap((name): [string, string][] => (filter[name] ? [[`--${name}`, filter[name]]] : [])),
	...tagsOf(filter).map((tag): [string, string] => ['--tag', tag]),
];

export const orders = ['newest', 'clicks', 'slug'] as const;
export type Order = (typeof orders)[number];

/** Links per request, and the API's limit. */
const pageSize = 100;
const maxPageSize = 1000;
/** The most short pages that are fetched in a row without scrolling. */
const maxShortPages = 50;

/** The links without repetitions: while a list changes, two of its pages can have the same link. */
export const distinct = <T extends { id: string }>(links: T[]): T[] => [
	...new Map(links.map((link) => [link.id, link])).values(),
];

export class List {
	links: Link[] = $state.raw([]);
	/** All links are loaded. */
	complete: boolean = $state(false);
	/** The number of links on all pages, if the server knows it. */
	total: number | undefined = $state();
	/** The number of links without a filter, as last heard. */
	everything: number | undefined = $state();
	/** The total is an estimate. */
	estimated: boolean = $state(false);
	busy: boolean = $state(false);
	error: unknown = $state.raw();
	private cursor: string | undefined;
	/** Incremented with each new query; responses to older ones are dropped. */
	private turn = 0;
	private filter: Filter = {};
	private order: Order = 'newest';

	/** Loads links with another filter or order. The old ones are shown until the response arrives. */
	async load(filter: Filter, order: Order): Promise<void> {
		this.filter = filter;
		this.order = order;
		this.cursor = undefined;
		this.turn++;
		await this.fetch(true);
	}

	/** Fetches more links, if there are any. */
	async more(): Promise<void> {
		if (!this.busy && !this.complete && !this.error) {
			await this.fetch(false);
		}
	}

	async retry(): Promise<void> {
		await this.fetch(this.cursor === undefined);
	}

	/** Reloads the links that are shown. The old ones stay until all responses have arrived. */
	async reload(): Promise<void> {
		const turn = ++this.turn;
		this.busy = true;
		this.error = undefined;
		const found: Link[] = [];
		let cursor: string | undefined;
		do {
			const query = {
				...this.filter,
				sort: this.order,
				limit: Math.min(maxPageSize, Math.max(pageSize, this.links.length - found.length)),
				...(cursor ? { cursor } : {}),
			};
			const { data, error } = await api
				.GET('/v1/links', { params: { query } })
				.catch((error: unknown) => ({ data: undefined, error }));
			if (turn !== this.turn) {
				return;
			}
			if (!data) {
				this.error = error ?? {};
				this.busy = false;
				return;
			}
			found.push(...(data.links ?? []));
			cursor = data.next_cursor;
			this.count(data);
		} while (cursor && found.length < this.links.length);
		this.links = distinct(found);
		this.cursor = cursor;
		this.complete = !cursor;
		this.busy = false;
	}

	private count(answer: Schemas['LinkList']): void {
		this.total = answer.total;
		this.estimated = answer.total_estimated ?? false;
		if (!Object.keys(this.filter).length) {
			this.everything = answer.total ?? this.everything;
		}
	}

	private async fetch(replace: boolean): Promise<void> {
		const turn = this.turn;
		this.busy = true;
		this.error = undefined;
		let found: Link[] = [];
		let cursor = this.cursor;
		for (let asked = 0; asked < maxShortPages && found.length < pageSize / 2; asked++) {
			const query = { ...this.filter, sort: this.order, limit: pageSize, ...(cursor ? { cursor } : {}) };
			const { data, error } = await api
				.GET('/v1/links', { params: { query } })
				.catch((error: unknown) => ({ data: undefined, error }));
			if (turn !== this.turn) {
				return;
			}
			if (!data) {
				this.error = error ?? {};
				break;
			}
			found = [...found, ...(data.links ?? [])];
			cursor = data.next_cursor;
			this.count(data);
			this.complete = !data.next_cursor;
			if (this.complete) {
				break;
			}
		}
		this.links = distinct(replace ? found : [...this.links, ...found]);
		this.cursor = cursor;
		this.busy = false;
	}
}

/** The list as the user left it, with its scroll position. */
interface Left {
	key: string;
	list: List;
	scrolled: number;
}
let left: Left | undefined;

export const rememberList = (now: Left): void => void (left = now);

/** The list to restore when the user comes back. */
export const restoreList = (key: string): Left | undefined =>
	left?.key === key && left.list.links.length ? left : undefined;

/** The number of all links, without a filter; undefined: the server does not know it. */
export async function countAll(): Promise<number | undefined> {
	const { data } = await api.GET('/v1/links', { params: { query: { limit: 1 } } }).catch(() => ({ data: undefined }));
	return data?.total;
}
