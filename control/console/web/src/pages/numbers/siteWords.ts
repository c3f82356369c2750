import { escapeControls, number } from '../../text/format';
import { words } from '../../text/language.svelte';

const counted = (n: number, noun: string): string => `${number(n)} ${noun}${n === 1 ? '' : 's'}`;

export const siteWords = words({
	en: {
		title: (site: string) => `Missing pages on ${site}`,
		help: 'The site answered these addresses with “404 Not Found” in the last 30 days. These requests are not clicks.',
		shortLinks: 'Short links',
		reading: 'Looking for missing pages…',
		none: 'No page is missing.',
		refresh: 'Refresh',
		more: 'Show more',
		tooMany: 'There are more. They follow once these are redirected.',
		requests: (people: number, bots: number) => `People: ${number(people)} · Crawlers: ${number(bots)}`,
		checked: 'Found by checking old addresses',
		from: (referrers: string) => `From ${referrers}`,
		sure: 'Sure',
		unsure: 'Not sure',
		reasons: {
			same_path: 'the same address, spelled differently',
			same_name: 'the only page with this name',
			several: 'several pages have this name',
			common_name: 'unrelated pages may have this name',
			other_section: 'it is in another section, year or language',
			no_sitemap: 'without a sitemap, other pages may have this name too',
			query: 'it was requested with parameters, which may have meant different pages',
			alike: 'it is only alike',
		},
		noSuggestion: 'No page is alike.',
		redirect: 'Redirect',
		choose: 'Choose a page',
		leadsTo: 'Redirect to',
		redirectSure: (n: number) => (n === 1 ? 'Redirect the sure one' : `Redirect all ${number(n)} sure ones`),
		working: (made: number, left: number) => `${counted(made, 'redirect')} made, ${number(left)} left…`,
		made: (n: number) => `${counted(n, 'redirect')} made.`,
		refused: (n: number) => `${counted(n, 'redirect')} could not be made`,
		undo: 'Undo',
		undone: (removed: number, kept: number) =>
			`${counted(removed, 'redirect')} deleted.${kept ? ` ${number(kept)} kept because changed since.` : ''}`,
		noSitemap: 'Only pages that were visited are suggested. With the new site’s sitemap, all of them are.',
		sitemap: (pages: number, day: string) => `The sitemap of ${day} has ${counted(pages, 'page')}.`,
		handIn: 'Choose the new sitemap’s files',
		sending: 'Reading the sitemap…',
		stored: (pages: number, skipped: number, host: string) =>
			[
				`${counted(pages, 'page')} stored.`,
				host && `Their addresses are on ${escapeControls(host)}.`,
				skipped && `${number(skipped)} left out: on other hosts, with parameters, or invalid.`,
			]
				.filter(Boolean)
				.join(' '),
		removeSitemap: 'Delete the sitemap',
	},
	zh: {
		title: (site: string) => `${site} 上找不到的页面`,
		help: '最近 30 天，网站对这些地址返回了“404 找不到”。这些请求不算短链的访问。',
		shortLinks: '短链',
		reading: '正在查找…',
		none: '没有找不到的页面。',
		refresh: '刷新',
		more: '显示更多',
		tooMany: '后面还有，处理完这些就会显示。',
		requests: (people: number, bots: number) => `真人 ${number(people)} 次 · 爬虫 ${number(bots)} 次`,
		checked: '检查旧地址时发现',
		from: (referrers: string) => `来自 ${referrers}`,
		sure: '有把握',
		unsure: '没把握',
		reasons: {
			same_path: '同一个地址，只是写法不同',
			same_name: '只有这个页面叫这个名字',
			several: '有好几个页面叫这个名字',
			common_name: '名字太常见，可能是别的页面',
			other_section: '栏目、年份或语言不同',
			no_sitemap: '没有站点地图，可能还有同名的页面',
			query: '访问时带着参数，可能对应不同的页面',
			alike: '只是看起来相近',
		},
		noSuggestion: '没有相近的页面。',
		redirect: '跳转过去',
		choose: '自己选页面',
		leadsTo: '跳转到',
		redirectSure: (n: number) => `有把握的 ${number(n)} 个全部跳转`,
		working: (made: number, left: number) => `已设置 ${number(made)} 个跳转，还剩 ${number(left)} 个…`,
		made: (n: number) => `已设置 ${number(n)} 个跳转。`,
		refused: (n: number) => `有 ${number(n)} 个跳转没设置成`,
		undo: '撤回',
		undone: (removed: number, kept: number) =>
			`已删除 ${number(removed)} 个跳转。${kept ? `有 ${number(kept)} 个后来改过，没有删。` : ''}`,
		noSitemap: '现在只能推荐有人访问过的页面。上传新网站的站点地图，就能推荐全部页面。',
		sitemap: (pages: number, day: string) => `${day}上传的站点地图有 ${number(pages)} 个页面。`,
		handIn: '选择新站点地图的文件',
		sending: '正在读取站点地图…',
		stored: (pages: number, skipped: number, host: string) =>
			[
				`已保存 ${number(pages)} 个页面。`,
				host && `它们的地址在 ${escapeControls(host)} 上。`,
				skipped && `有 ${number(skipped)} 个在别的域名、带参数或无效，没有保存。`,
			]
				.filter(Boolean)
				.join(''),
		removeSitemap: '删除站点地图',
	},
});
