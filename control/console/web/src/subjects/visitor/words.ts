// The texts around the drawings of what visitors see.
import { words } from '../../text/language.svelte';

export const viewWords = words({
	en: {
		what: 'What visitors see',
		whatWhy: 'select a visitor to see why',
		why: {
			answer: 'Response',
			leads: 'Leads to',
			as: 'Recognised as',
			by: 'Decided by',
			page: 'a page on this server',
			redirect: 'a redirect',
			link: 'the link’s own URL',
			route: (n: number) => `no. ${n} under “Send some visitors elsewhere”`,
			edge: 'Edge',
			app: 'Opens in',
		},
	},
	zh: {
		what: '访客看到的',
		whatWhy: '点开看原因',
		why: {
			answer: '返回',
			leads: '打开',
			as: '识别为',
			by: '依据',
			page: '本服务器的页面',
			redirect: '跳转',
			link: '短链的目标网址',
			route: (n: number) => `短链的第 ${n} 条分流`,
			edge: '来自节点',
			app: '在应用中打开',
		},
	},
});
