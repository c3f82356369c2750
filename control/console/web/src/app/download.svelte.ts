// Downloads. WeChat's browser cannot save files: it shows pictures to be saved with a long press,
// and text to be copied.
import { errorMessage } from '../api/problem';
import { common } from '../text/common';
import { language } from '../text/language.svelte';
import { session } from './session.svelte';
import { toasts } from './toast.svelte';

export const inWeChat = /MicroMessenger/i.test(navigator.userAgent);

/** Longer text is not shown for copying. */
export const maxTextSize = 200_000; // bytes

class FileDialog {
	/** The file that WeChat's browser shows instead of saving it. */
	file: { name: string; data: Blob } | undefined = $state.raw();
}

export const fileDialog = new FileDialog();

/** Downloads a file that was created in the browser. */
export function download(data: Blob, name: string): void {
	if (inWeChat) {
		fileDialog.file = { name, data };
		return;
	}
	const url = URL.createObjectURL(data);
	const link = Object.assign(document.createElement('a'), { href: url, download: name });
	link.click();
	setTimeout(() => URL.revokeObjectURL(url), 60_000);
}

/** Reads a file from the server, but text only until it exceeds maxTextSize. Undefined: the session
 * has ended. */
async function read(address: string): Promise<Blob | undefined> {
	const answer = await fetch(address, { headers: { 'Accept-Language': language.code === 'zh' ? 'zh-CN' : 'en' } });
	if (answer.status === 401) {
		session.ended();
		return undefined;
	}
	if (!answer.ok) {
		throw await answer.json();
	}
	const type = answer.headers.get('Content-Type') ?? '';
	if (!answer.body || type.startsWith('image/')) {
		return answer.blob();
	}
	const parts: BlobPart[] = [];
	const body = answer.body.getReader();
	for (let size = 0; size <= maxTextSize;) {
		const { done, value } = await body.read();
		if (done) {
			break;
		}
		parts.push(value);
		size += value.length;
	}
	await body.cancel();
	return new Blob(parts, { type });
}

/** In WeChat, shows the files that download links lead to, as download does. */
export function listen(): void {
	if (inWeChat) {
		document.addEventListener('click', (event) => {
			const link = (event.target as Element | null)?.closest?.<HTMLAnchorElement>('a[download]');
			if (link) {
				event.preventDefault();
				void read(link.href)
					.then((data) => (fileDialog.file = data && { name: link.download, data }))
					.catch((error: unknown) => toasts.show(common().failed(errorMessage(error))));
			}
		});
	}
}
