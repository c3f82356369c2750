// What is said about partners outside their own pages.
import { number } from './format';
import { words } from './language.svelte';

export const partnerNoticeWords = words({
	en: {
		waiting: (n: number) => `${n === 1 ? '1 order is' : `${number(n)} orders are`} waiting for your decision.`,
		review: 'Review',
	},
	zh: {
		waiting: (n: number) => `有 ${number(n)} 单等你核对。`,
		review: '去核对',
	},
});
