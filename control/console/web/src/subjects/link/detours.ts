// The fields that send visitors to other addresses than a link's URL.
import type { Link } from '../../api/client';
import { words } from '../../text/language.svelte';

export type Detour = 'live' | 'page' | 'split' | 'routes' | 'week' | 'deep_links';

export function detoursOf(link: Link): Detour[] {
	const has: Record<Detour, unknown> = {
		live: link.live,
		page: link.page,
		split: link.split,
		routes: link.routes?.length,
		week: link.week?.entries?.some((entry) => entry.url),
		deep_links: link.deep_links?.ios || link.deep_links?.android,
	};
	return (Object.keys(has) as Detour[]).filter((detour) => has[detour]);
}

/** The addresses of a split or a page, which visitors get in place of the link's URL. */
export function addressesInstead(link: Link): string[] {
	const targets = link.split?.targets?.filter((target) => target.weight) ?? link.page?.buttons ?? [];
	return targets.map((target) => target.url);
}

export const detourNames = words<Record<Detour, string>>({
	en: {
		live: 'Groups',
		page: 'Page',
		split: 'A/B',
		routes: 'Routes',
		week: 'Schedule',
		deep_links: 'App',
	},
	zh: { live: '群活码', page: '链接页', split: 'A/B', routes: '分流', week: '排期', deep_links: '应用' },
});
