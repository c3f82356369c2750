// Notices wherever QR codes are drawn or read.
import { words } from '../../text/language.svelte';

export const noticeWords = words({
	en: {
		notPicture: 'This file is damaged or is not a picture. Choose another one.',
		localOnly: 'For now, only this computer can open your links',
	},
	zh: {
		notPicture: '这个文件不是能识别的图片。',
		localOnly: '现在只有这台电脑能打开短链',
	},
});
