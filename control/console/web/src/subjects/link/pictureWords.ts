// The texts for choosing the picture of a link's card or page.
import { words } from '../../text/language.svelte';

export const pictureWords = words({
	en: {
		without: 'Remove the picture',
		noPicture: 'This picture cannot be used. Choose another one.',
	},
	zh: {
		without: '不用图片',
		noPicture: '这张图用不了，换一张试试。',
	},
});
