// Links within a site: those that lead to other links, and those that wait for the origin's answer.
import type { Link } from '../../api/client';
import { escapeControls } from '../../text/format';
import { words } from '../../text/language.svelte';

/** The addresses from a link's destination to where its visitors arrive. */
export const wayOf = (link: Link): string => escapeControls(link.chain?.addresses?.join(' → ') ?? '');

export const siteWords = words({
	en: {
		missingOn: (site: string) => `Missing pages on ${site}`,
		chains: 'Links that lead to other links',
		chainsHow: 'Visitors are sent straight to the end, unless a link on the way does more than redirect.',
		noChains: 'No link leads to another link.',
		chain: 'The destination is another link',
		loop: 'Visitors never arrive: these links form a loop.',
		more: 'Show more',
		close: 'Close',
		ifMissingHow: 'Your site is asked first. Visitors are redirected only if it answers 404 or 410.',
	},
	zh: {
		missingOn: (site: string) => `${site} 上找不到的页面`,
		chains: '跳到其他短链的短链',
		chainsHow: '访客会直接到达终点，除非途中的短链除了跳转还有别的设置。',
		noChains: '没有短链跳到其他短链。',
		chain: '目标网址是另一条短链',
		loop: '这些短链绕成了圈，访客到不了任何页面。',
		more: '显示更多',
		close: '关闭',
		ifMissingHow: '先请求你的网站，只有它返回 404 或 410 时才跳转。',
	},
});
