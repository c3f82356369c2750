// Downloads a file about links. What draws and packs it is loaded only then.
import type { Link, Schemas } from '../../api/client';
import { errorMessage } from '../../api/problem';
import { download } from '../../app/download.svelte';
import { network } from '../../app/network.svelte';
import { toasts } from '../../app/toast.svelte';
import { common } from '../../text/common';
import { linksWords as w } from './listWords';

/** What can be made of links: the file's name, and the most links in it. */
export const files = {
	workbook: { name: 'links.xlsx', most: 20_000 },
	table: { name: 'links.csv', most: 20_000 },
	sheets: { name: 'qr-codes.pdf', most: 240 },
	codes: { name: 'qr-codes.zip', most: 240 },
};
export type File = keyof typeof files;

/** Downloads a file of some links, or of all that match a filter, and says so if they do not all fit. */
export async function saveFile(file: File, of: Link[] | Schemas['LinkFilter']): Promise<void> {
	const { name, most } = files[file];
	try {
		const many = await network.load(() => import('./many'));
		const links = Array.isArray(of) ? of : await many.matching(of, most + 1);
		toasts.show(w().making);
		download(await many[file](links.slice(0, most)), name);
		if (links.length > most) {
			toasts.show(w().onlyFirst(most));
		}
	} catch (error) {
		toasts.show(common().failed(errorMessage(error)));
	}
}
