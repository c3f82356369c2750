import type { Schemas } from '../../api/client';
import { catalog } from '../../catalog/catalog.svelte';
import { day, number } from '../../text/format';
import { words } from '../../text/language.svelte';

type Step = Schemas['Step'];
/** For each kind of step: what is the matter, what shows it or helps, and the button. */
type Texts = Record<Step['kind'], (step: Step) => [string, string, string]>;

const since = (step: Step): string => (step.since ? day(step.since) : '');
const app = (step: Step): string => catalog.name(step.platform ?? '');

const english: Texts = {
	dead: (s) => [`${s.title} leads to a missing page.`, `Since ${since(s)}.`, 'Change destination'],
	full: (s) => [`${s.group} is full.`, 'People who scan its code cannot join.', 'Replace the code'],
	codeless: (s) => [`${s.group} has no code that works.`, 'Nobody can join it.', 'Add the code'],
	expiring: (s) =>
		s.left
			? [
					`${s.group} has only ${s.left === 1 ? '1 place' : `${s.left} places`} left.`,
					'No other group can take its visitors.',
					'Add a spare group',
				]
			: [`${s.group} needs a new code soon.`, 'Its code is about to expire.', 'Replace the code'],
	untracked: (s) => [
		`Order tracking is off for ${s.links === 1 ? '1 link' : `${number(s.links ?? 0)} links`}.`,
		'Your shop cannot tell which link an order came from, so orders may be missing here.',
		'Track orders',
	],
	refused: (s) => [
		`${number(s.visits ?? 0)} clicks were refused.`,
		'They are counted, but a rule, a block list or a link’s allowed apps stopped them from reaching the page.',
		'See what visitors get',
	],
	silent: (s) => [
		`Clicks from ${app(s)} have stopped.`,
		`None since ${since(s)}, while other apps are normal. Open one of the links in it: it may be blocking your domain.`,
		'See the links',
	],
	unseen: (s) => [
		s.place === 'poster' ? `Nobody is scanning ${s.title}.` : `${s.title} is not getting any clicks.`,
		`${s.since ? `The last click was on ${since(s)}. ` : ''}` +
			'Check that the poster is still up, or that the link was posted.',
		s.branch ? 'See the poster' : 'See the QR code',
	],
	winner: (s) => [
		`Page ${s.target} of ${s.title} sells more.`,
		`This is ${s.sure}% sure. Using it ends the A/B test.`,
		'Use it for everyone',
	],
};

const chinese: Texts = {
	dead: (s) => [`“${s.title}”的网页打不开了。`, `${since(s)}起。`, '换网址'],
	full: (s) => [`“${s.group}”满了。`, '扫码的人进不了群。', '换群二维码'],
	codeless: (s) => [`“${s.group}”没有能用的群二维码。`, '现在谁也进不了这个群。', '上传群二维码'],
	expiring: (s) =>
		s.left
			? [`“${s.group}”只剩 ${s.left} 个名额。`, '满了以后，没有别的群可以进。', '加备用群']
			: [`“${s.group}”的群二维码该换了。`, '二维码快过期了。', '换群二维码'],
	untracked: (s) => [
		`有 ${number(s.links ?? 0)} 条短链还没开启订单统计。`,
		'商店不知道订单来自哪条短链，这里的订单可能不全。',
		'统计订单',
	],
	refused: (s) => [
		`有 ${number(s.visits ?? 0)} 次访问被拒绝。`,
		'这些访问计入了次数，但被规则、黑名单或短链的访问限制拦下，没能打开网页。',
		'看访客看到什么',
	],
	silent: (s) => [
		`${app(s)}没有访问了。`,
		`${since(s)}之后就没有了，其他平台照常。在里面打开一条短链试试：域名可能被拦截了。`,
		'看这些短链',
	],
	unseen: (s) => [
		s.place === 'poster' ? `“${s.title}”的海报没人扫。` : `“${s.title}”没人来。`,
		`${s.since ? `最后一次访问是 ${since(s)}。` : ''}去看看海报还在不在，或者发出去了没有。`,
		s.branch ? '看海报' : '看二维码',
	],
	winner: (s) => [
		`“${s.title}”的 ${s.target} 页卖得更好。`,
		`有 ${s.sure}% 的把握。全部换过去，A/B 测试就结束了。`,
		'全部换成它',
	],
};

export const stepWords = words({
	en: {
		next: 'What to do next',
		texts: english,
		idle: 'Nothing needs your attention.',
		early: 'It is too early to say: some links or posters have had no clicks yet.',
		filtered: 'Advice is about the whole campaign: show all clicks to see it.',
		behind: 'Post the links again, or in more places.',
		unsold: 'There are clicks, but no order is credited to them. If the shop has orders, check that they carry the click id.',
		higher: 'You have reached the goal. You can set a higher one in the campaign’s settings.',
		today: (n: number) => (n === 1 ? '1 thing is waiting under Today' : `${n} things are waiting under Today`),
		usedForAll: (letter: string) => `The A/B test has ended: page ${letter} gets its visitors.`,
		splitGone: 'This link’s A/B test has changed or ended meanwhile.',
		tracked: 'Order tracking is on.',
	},
	zh: {
		next: '接下来做什么',
		texts: chinese,
		idle: '暂时没有要处理的。',
		early: '现在下结论还太早：有的短链或海报还没有访问。',
		filtered: '建议是针对整个活动的，取消筛选后查看。',
		behind: '把短链再发一遍，或者多发几个地方。',
		unsold: '有访问，但还没有订单算到这些短链上。商店已经有订单的话，看看订单有没有带上点击编号。',
		higher: '目标已经达成，可以在活动设置里定一个更高的。',
		today: (n: number) => `“今天”里还有 ${n} 件事`,
		usedForAll: (letter: string) => `A/B 测试已结束，访客都去 ${letter} 页。`,
		splitGone: '这条短链的 A/B 测试刚刚被修改或结束了。',
		tracked: '已开启订单统计。',
	},
});
