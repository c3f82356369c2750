import { words } from '../../text/language.svelte';

export const guardWords = words({
	en: {
		risky: 'This may be a mistake, so nothing was changed',
		typeToChange: (name: string) => `To change it anyway, type ${name}`,
		changeAnyway: 'Change it anyway',
	},
	zh: {
		risky: '这样改可能有问题，还没有改动',
		typeToChange: (name: string) => `确定要改，请输入 ${name}`,
		changeAnyway: '仍然修改',
	},
});
