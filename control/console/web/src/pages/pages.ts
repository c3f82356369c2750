// The console's pages: the path of each, the operations that it needs and how it is loaded. Pages that
// a user may not use are hidden. To add one, write its component and a row here.
import type { Component } from 'svelte';
import type { Operation } from '../app/session.svelte';
import type { IconName } from '../parts/icons';
import { words } from '../text/language.svelte';

export interface Page {
	/** The path; segments that begin with a colon are passed to the page as properties. */
	path: string;
	/** One of these operations of the API must be allowed; empty: none. */
	may: Operation[];
	load: () => Promise<{ default: Component<any> }>; // eslint-disable-line @typescript-eslint/no-explicit-any
	/** For pages with an entry in the navigation. */
	name?: keyof ReturnType<typeof names>;
	icon?: IconName;
	/** The entry that a page without one belongs to, if its path does not say so. */
	under?: keyof ReturnType<typeof names>;
	/** For the pages of the administration, which share an entry. */
	part?: keyof ReturnType<typeof parts>;
}

export const names = words({
	en: {
		today: 'Today',
		new: 'New',
		links: 'Links',
		groups: 'Groups',
		campaigns: 'Campaigns',
		results: 'Results',
		customers: 'Customers',
		admin: 'Administration',
	},
	zh: {
		today: '今天',
		new: '新建',
		links: '短链',
		groups: '群活码',
		campaigns: '活动',
		results: '数据',
		customers: '客户',
		admin: '管理',
	},
});

export const parts = words({
	en: { settings: 'Settings', rules: 'Rules', fleet: 'Servers' },
	zh: { settings: '设置', rules: '规则', fleet: '节点' },
});

export const pages: Page[] = [
	{ path: '/today', may: ['list-care'], load: () => import('./today/Today.svelte'), name: 'today', icon: 'today' },
	{ path: '/new', may: ['create-link'], load: () => import('./new/New.svelte'), name: 'new', icon: 'plus' },
	{ path: '/links', may: ['list-links'], load: () => import('./links/Links.svelte'), name: 'links', icon: 'list' },
	{ path: '/links/:domain/:slug', may: ['get-link'], load: () => import('./links/link/Link.svelte') },
	{
		path: '/groups',
		may: ['create-live-code', 'list-care'],
		load: () => import('./groups/Groups.svelte'),
		name: 'groups',
		icon: 'people',
	},
	{ path: '/groups/care', may: ['list-care'], load: () => import('./groups/Care.svelte') },
	{ path: '/groups/ladder', may: ['list-ladders'], load: () => import('./groups/Ladder.svelte') },
	{ path: '/groups/week', may: ['list-weeks'], load: () => import('./week/Weeks.svelte') },
	{ path: '/groups/:domain/:slug/:slot', may: ['put-live-slot-code'], load: () => import('./groups/Replace.svelte') },
	{
		path: '/results',
		may: ['get-results'],
		load: () => import('./results/Results.svelte'),
		name: 'results',
		icon: 'chart',
	},
	{
		path: '/campaigns',
		may: ['list-campaigns'],
		load: () => import('./results/Campaigns.svelte'),
		name: 'campaigns',
		icon: 'flag',
	},
	{
		path: '/customers',
		may: ['get-tiers'],
		load: () => import('./customers/Customers.svelte'),
		name: 'customers',
		icon: 'tag',
	},
	{ path: '/customers/partners', may: ['list-partners'], load: () => import('./customers/Partners.svelte') },
	{ path: '/customers/partners/:name', may: ['list-partners'], load: () => import('./customers/Partners.svelte') },
	{
		path: '/results/:name',
		may: ['get-results'],
		load: () => import('./results/Results.svelte'),
		under: 'campaigns',
	},
	{ path: '/numbers', may: ['get-results'], load: () => import('./results/Results.svelte') },
	{ path: '/numbers/missing', may: ['get-click-totals'], load: () => import('./numbers/Missing.svelte') },
	{ path: '/sites/:domain', may: ['list-missing-paths'], load: () => import('./site/Site.svelte'), under: 'results' },
	{ path: '/account', may: [], load: () => import('./account/Account.svelte') },
	{ path: '/sessions', may: [], load: () => import('./account/Account.svelte') },
	{
		path: '/settings',
		may: ['put-domain', 'list-users'],
		load: () => import('./settings/Settings.svelte'),
		part: 'settings',
	},
	{ path: '/rules', may: ['push-filter', 'put-platform'], load: () => import('./rules/Rules.svelte'), part: 'rules' },
	{ path: '/rules/platforms', may: ['push-filter', 'put-platform'], load: () => import('./rules/Platforms.svelte') },
	{ path: '/fleet', may: ['list-fleet'], load: () => import('./fleet/Fleet.svelte'), part: 'fleet' },
	{ path: '/fleet/audit', may: ['list-audit'], load: () => import('./fleet/Audit.svelte') },
	{ path: '/settings/:part', may: ['put-domain', 'list-users'], load: () => import('./settings/Settings.svelte') },
	{ path: '/links/edits', may: ['edit-links'], load: () => import('./links/Edits.svelte') },
	{ path: '/links/trash', may: ['list-trash'], load: () => import('./links/Trash.svelte') },
	{ path: '/links/reports', may: ['list-reports'], load: () => import('./links/Reports.svelte') },
	{ path: '/links/import', may: ['import-links'], load: () => import('./import/Import.svelte') },
	{ path: '/new/page', may: ['create-link'], load: () => import('./page/Page.svelte') },
	{ path: '/links/:domain/:slug/page', may: ['update-link'], load: () => import('./page/Page.svelte') },
	{ path: '/new/templates', may: ['create-kit-use'], load: () => import('./kits/Kits.svelte') },
];

/** The page at a path other than /, and the path's segments for its properties. */
export function pageAt(path: string): { page: Page; parts: Record<string, string> } | undefined {
	const given = path.replace(/(.)\/$/, '$1').split('/');
	for (const page of pages) {
		const wanted = page.path.split('/');
		const parts: Record<string, string> = {};
		const fits =
			wanted.length === given.length &&
			wanted.every((want, i) => {
				const is = given[i] ?? '';
				if (!want.startsWith(':')) {
					return want === is;
				}
				try {
					parts[want.slice(1)] = decodeURIComponent(is);
				} catch {
					return false; // an incomplete escape sequence
				}
				return is !== '';
			});
		if (fits) {
			return { page, parts };
		}
	}
	return undefined;
}
