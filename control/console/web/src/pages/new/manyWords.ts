import { number } from '../../text/format';
import { words } from '../../text/language.svelte';

export const manyWords = words({
	en: {
		title: (all: number, ready: number) => `${all === 1 ? '1 URL' : `${number(all)} URLs`}, ${number(ready)} ready`,
		channels: (all: number) => `One link for each of ${number(all)} channels`,
		nothingYet: 'Nothing has been created yet.',
		beside: 'Text beside a URL is its title or, with a slash as in /menu, its custom ending.',
		posters:
			'For posters that all lead to the same page, one link is enough: it can have a QR code for each place, with clicks counted separately. A poster that may get its own page later needs its own link.',
		made: (n: number) => (n === 1 ? '1 link created' : `${number(n)} links created`),
		create: (n: number) => (n === 1 ? 'Create 1 link' : `Create ${number(n)} links`),
		stays: (n: number) =>
			n === 1
				? 'The invalid one stays here for you to fix.'
				: `The ${number(n)} invalid ones stay here for you to fix.`,
		andMore: (n: number) => `and ${number(n)} more`,
		auto: 'chosen for you',
		mark: (mark: string, after: string) =>
			`Not a URL: there is ${/\s/.test(mark) ? 'a space' : mark === ',' ? 'a comma' : `“${mark}”`} after “${after}”.`,
		notURL: 'Not a URL. URLs start with https:// and a domain.',
		copyAll: 'Copy all',
		another: 'Create more',
		ending: 'Custom ending',
		url: 'URL',
	},
	zh: {
		title: (all: number, ready: number) => `${number(all)} 个网址，${number(ready)} 个可以创建`,
		channels: (all: number) => `${number(all)} 个渠道，每个一条短链`,
		nothingYet: '刚粘贴进来，还没有创建。',
		beside: '网址旁边的文字是标题，带斜杠的（例如 /menu）是短链后缀。',
		posters:
			'海报如果都打开同一个页面，建一条短链就够：每个位置一个二维码，分开统计。以后可能要单独换页面的海报，要有自己的短链。',
		made: (n: number) => `已创建 ${number(n)} 条短链`,
		create: (n: number) => `创建 ${number(n)} 条短链`,
		stays: (n: number) => `有误的 ${number(n)} 条留在这里，改好再创建。`,
		andMore: (n: number) => `还有 ${number(n)} 条`,
		auto: '自动生成',
		mark: (mark: string, after: string) =>
			`不是网址：“${after}”后面多了${/\s/.test(mark) ? '空格' : `“${mark}”`}。`,
		notURL: '不是网址。网址以 https:// 和域名开头。',
		copyAll: '全部复制',
		another: '继续新建',
		ending: '短链后缀',
		url: '网址',
	},
});
