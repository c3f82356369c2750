// The texts of the button that reveals a password.
import { words } from './language.svelte';

export const passwordWords = words({
	en: {
		show: 'Show',
		hide: 'Hide',
	},
	zh: {
		show: '显示',
		hide: '隐藏',
	},
});
