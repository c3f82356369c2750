// Typical visitors, and what an edge would answer them.
import { api, type Link, type Schemas } from '../../api/client';
import { language, words } from '../../text/language.svelte';

export interface Visitor {
	id: 'wechat' | 'instagram' | 'ios' | 'android' | 'desktop' | 'crawler';
	agent: string;
}

const engine = 'AppleWebKit/537.36 (KHTML, like Gecko)';

export const visitors: Visitor[] = [
	{
		id: 'instagram',
		agent: 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Mobile/15E148 Instagram 382.0.0.31.85 (iPhone14,5; iOS 18_5; en_GB; en; scale=3.00; 1170x2532; 742221325)',
	},
	{
		id: 'wechat',
		agent: `Mozilla/5.0 (Linux; Android 14; Pixel 8) ${engine} Version/4.0 Chrome/116.0.0.0 Mobile Safari/537.36 XWEB/1160065 MMWEBSDK/20231202 MicroMessenger/8.0.49.2600(0x28003133) WeChat/arm64 NetType/WIFI Language/zh_CN`,
	},
	{
		id: 'ios',
		agent: 'Mozilla/5.0 (iPhone; CPU iPhone OS 18_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/18.5 Mobile/15E148 Safari/604.1',
	},
	{ id: 'android', agent: `Mozilla/5.0 (Linux; Android 10; K) ${engine} Chrome/137.0.0.0 Mobile Safari/537.36` },
	{ id: 'desktop', agent: `Mozilla/5.0 (Windows NT 10.0; Win64; x64) ${engine} Chrome/137.0.0.0 Safari/537.36` },
	{ id: 'crawler', agent: 'Mozilla/5.0 (compatible; Baiduspider/2.0; +http://www.baidu.com/search/spider.html)' },
];

export const visitorWords = words({
	en: {
		names: {
			wechat: 'WeChat',
			instagram: 'Instagram',
			ios: 'iPhone',
			android: 'Android',
			desktop: 'Desktop',
			crawler: 'Crawler',
		},
		answers: {
			redirected: 'opens the page',
			card: 'opens the page',
			'live-code': 'sees a group code',
			'link-page': 'sees the page of links',
			'app-offered': 'is offered the app',
			guided: 'is asked to use a browser',
			refused: 'cannot open the link',
			countdown: 'sees a countdown',
			password: 'is asked for the password',
			paused: 'sees that the link is paused',
			expired: 'sees that the link has ended',
			banned: 'sees that the link is blocked',
			blocked: 'sees that the link is blocked',
			'not-found': 'sees that the link does not exist',
			circular: 'is caught in a redirect loop',
			passed: 'gets the site’s own page',
		} as Record<string, string>,
		same: 'sees what people see',
		elsewhere: (host: string) => `goes to ${host}`,
		unknown: 'unknown',
	},
	zh: {
		names: {
			wechat: '微信',
			instagram: 'Instagram',
			ios: 'iPhone',
			android: '安卓',
			desktop: '电脑',
			crawler: '搜索引擎',
		},
		answers: {
			redirected: '直接打开',
			card: '直接打开',
			'live-code': '看到群码',
			'link-page': '看到链接页',
			'app-offered': '提示打开应用',
			guided: '提示用浏览器打开',
			refused: '不能访问',
			countdown: '倒计时，到点打开',
			password: '先输入密码',
			paused: '提示已暂停',
			expired: '提示已失效',
			banned: '提示已封禁',
			blocked: '提示已封禁',
			'not-found': '找不到短链',
			circular: '循环跳转',
			passed: '看到网站自己的页面',
		} as Record<string, string>,
		same: '与访客相同',
		elsewhere: (host: string) => `去 ${host}`,
		unknown: '暂时查不到',
	},
});

/** What a visitor gets, as an edge reports it. */
export interface Seen {
	visitor: Visitor;
	answer: string;
	asks: string[];
	/** The edge's explanation; undefined: no edge answered. */
	why: Schemas['Explanation'] | undefined;
}

export async function look(link: Link): Promise<Seen[]> {
	/** One app is enough: that of the language, or the one that the link is guarded in. */
	const other = language.code === 'zh' || link.guard?.includes('wechat') ? 'instagram' : 'wechat';
	return Promise.all(
		visitors
			.filter((v) => v.id !== other)
			.map(async (visitor) => {
				const { data } = await api
					.POST('/v1/links/{domain}/{slug}/explain', {
						params: { path: { domain: link.domain, slug: link.slug } },
						body: { user_agent: visitor.agent } as Schemas['ExplainFields'],
					})
					.catch(() => ({ data: undefined }));
				return { visitor, answer: data?.answer ?? 'unknown', asks: data?.asks ?? [], why: data };
			}),
	);
}

/** Describes it in words. */
export function tell(seen: Seen, all: Seen[]): string {
	const w = visitorWords();
	if (
		seen.visitor.id === 'crawler' &&
		seen.answer === all.find((s) => s.visitor.id === 'desktop')?.answer &&
		seen.answer !== 'unknown'
	) {
		return w.same;
	}
	const to = seen.answer === 'redirected' && seen.why?.target?.route && seen.why.location;
	if (to) {
		return w.elsewhere(URL.canParse(to) ? new URL(to).host || to : to);
	}
	return seen.asks.includes('password') ? (w.answers.password ?? '') : (w.answers[seen.answer] ?? w.unknown);
}
