// The texts for listing, naming and deleting the items of a list.
import { words } from './language.svelte';

export const itemWords = words({
	en: {
		remove: 'Delete',
		keep: 'Keep it',
		removeAsk: (what: string) => `Delete ${what}?`,
		taken: (what: string) => `${what} already exists. Use another name, or edit it in the list.`,
	},
	zh: {
		remove: '删除',
		keep: '先不删',
		removeAsk: (what: string) => `删除 ${what}？`,
		taken: (what: string) => `已经有 ${what} 了。换个名称，或在列表里修改它。`,
	},
});
