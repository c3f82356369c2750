// What is said about things that are paused until somebody adopts them.
import { words } from '../text/language.svelte';

/** What acts later, with the rights of its authors. */
export type Adoptable = 'campaign' | 'share' | 'partner' | 'webhook';

export const orphanWords = words({
	en: {
		state: 'Paused until adopted',
		paused: {
			campaign: 'This campaign’s reports, alarms and shared pages are paused',
			share: 'A shared page is paused',
			partner: 'This partner’s page is paused, but orders still count',
			webhook: 'This webhook is paused, and its events are waiting',
		},
		why: 'Whoever created or last changed it has left or lost the right to it, or their token has ended.',
		how: 'If you adopt it, it continues with your rights, and shows no more than before.',
		ask: 'Ask an owner to adopt it.',
		adopt: 'Adopt',
		adopted: 'Adopted. It continues with your rights.',
	},
	zh: {
		state: '已暂停，等待接管',
		paused: {
			campaign: '这个活动的报告、提醒和分享页面已暂停',
			share: '一个分享页面已暂停',
			partner: '这位推荐人的页面已暂停，订单仍然计入',
			webhook: '这个通知已暂停，事件在排队等待',
		},
		why: '创建或最后修改它的人已离开或失去权限，或其令牌已失效。',
		how: '接管后，它会以你的权限继续运行，显示的范围不会变大。',
		ask: '请找所有者接管。',
		adopt: '接管',
		adopted: '已接管，将以你的权限继续运行。',
	},
});
