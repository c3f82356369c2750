// Click statistics from the API.
import { api, type Schemas } from '../../api/client';
import { onReturn } from '../../app/visible';

export type Totals = Schemas['ClickTotalsOutputBody'];
export type Series = Schemas['ClickSeriesOutputBody'];
export type Top = Schemas['ClickTopOutputBody'];
export type Visit = Schemas['RecentVisit'];
export type Point = Schemas['ClickPoint'];

/** The clicks of a link, of a domain or, if empty, of all links. */
export interface Scope {
	domain?: string;
	slug?: string;
	missing?: boolean;
}

/** A number of days up to today, or a range of dates. */
export type Period = { days: number } | { from: string; to: string };

async function data<T>(answer: Promise<{ data?: T; error?: unknown }>): Promise<T> {
	const { data, error } = await answer;
	if (data === undefined) {
		throw error;
	}
	return data;
}

export const totals = (scope: Scope, period: Period): Promise<Totals> =>
	data(api.GET('/v1/stats/totals', { params: { query: { ...scope, ...period } } }));
export const top = (scope: Scope, period: Period, by: 'referrer' | 'source' | 'slug', limit: number): Promise<Top> =>
	data(api.GET('/v1/stats/top', { params: { query: { ...scope, ...period, by, limit } } }));

/** The last two hours by minute, and the two hours before. */
export const minutes = (scope: Scope): Promise<Series> =>
	data(api.GET('/v1/stats/series', { params: { query: { ...scope, step: 'minute' } } }));
/** The newest visits, from the edges' memory. */
export const visits = ({ domain, slug }: Scope, limit: number): Promise<Schemas['RecentVisitsOutputBody']> =>
	data(
		api.GET('/v1/stats/visits', {
			params: { query: { ...(domain ? { domain } : {}), ...(slug ? { slug } : {}), limit } },
		}),
	);

/** The time until a click appears in the figures. */
const clickDelay = 2_000; // ms
const refresh = 15_000; // ms

/**
 * Loads figures, and refreshes them while the page is visible. After opening a link in another tab,
 * users see that visit when they come back. Returns a function that stops it.
 */
export function follow(load: () => void): () => void {
	let soon: ReturnType<typeof setTimeout>;
	function look() {
		load();
		clearTimeout(soon);
		soon = setTimeout(load, clickDelay);
	}
	const timer = setInterval(() => !document.hidden && load(), refresh);
	const stop = onReturn(look);
	look();
	return () => {
		clearTimeout(soon);
		clearInterval(timer);
		stop();
	};
}
