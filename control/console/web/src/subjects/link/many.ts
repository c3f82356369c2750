// Files about many links: a table with their clicks, and their QR codes.
import { api, type Link, type Schemas } from '../../api/client';
import { csv, pdf, saved, workbook as workbookOf, zip, type Sheet } from '../../app/files';
import { withoutScheme } from '../../catalog/catalog.svelte';
import { draw, fileName, lastLook, posterSize } from '../qr/code';
import { wrap } from '../week/week';
import { condition } from './state';
import { linksWords as w } from './listWords';

/** All links that match a filter, up to a number. */
export async function matching(filter: Schemas['LinkFilter'], most: number): Promise<Link[]> {
	const links: Link[] = [];
	let cursor: string | undefined;
	do {
		const { data, error } = await api.GET('/v1/links', {
			params: { query: { ...filter, limit: Math.min(1000, most - links.length), ...(cursor ? { cursor } : {}) } },
		});
		if (!data) {
			throw error;
		}
		links.push(...(data.links ?? []));
		cursor = data.next_cursor;
	} while (cursor && links.length < most);
	return links;
}

/** The links with their clicks of 30 days, below the names of the columns. */
function rowsOf(links: Link[]): (string | number)[][] {
	const { link, title, leads, tags, state } = w().columns;
	return [
		[link, title, leads, tags, state, w().clicksOf, w().earlier],
		...links.map((l) => [
			l.short_url,
			l.title,
			l.url,
			(l.tags ?? []).join(', '),
			condition(l).text,
			l.clicks?.people ?? '',
			l.clicks?.before ?? '',
		]),
	];
}

export const workbook = (links: Link[]): Promise<Blob> => workbookOf(rowsOf(links), [32, 28, 48, 20, 16, 16, 16]);

/** The same as CSV. */
export function table(links: Link[]): Blob {
	return csv(rowsOf(links));
}

/** Names of the links' pictures, which begin with their titles. They differ even where case does not count. */
export function namesOf(links: Pick<Link, 'title' | 'slug'>[]): string[] {
	const taken = new Set<string>();
	return links.map(({ title, slug }) => {
		const base = fileName(`${[...title].slice(0, 40).join('')} ${slug}`);
		let name = base;
		for (let n = 2; taken.has(name.toLowerCase()); n++) {
			name = `${base}-${n}`;
		}
		taken.add(name.toLowerCase());
		return `${name}.png`;
	});
}

/** The links' codes as pictures in an archive, with a list. */
export async function codes(links: Link[]): Promise<Blob> {
	const names = namesOf(links);
	const files: [string, Blob][] = [];
	for (const [i, link] of links.entries()) {
		files.push([names[i] ?? '', await draw(link, lastLook(), posterSize, 'png')]);
	}
	const { link, title } = w().columns;
	return zip([
		...files,
		[
			'links.csv',
			csv([[w().fileName, title, link], ...links.map((l, i) => [names[i] ?? '', l.title, l.short_url])]),
		],
	]);
}

/** The links' codes on A4 pages to print, twelve on each, with their titles. */
export async function sheets(links: Link[]): Promise<Blob> {
	const [width, height, across, down] = [1654, 2339, 3, 4];
	const [cell, line] = [(width - 120) / across, (height - 120) / down];
	const pages: Sheet[] = [];
	const canvas = Object.assign(document.createElement('canvas'), { width, height });
	const on = canvas.getContext('2d');
	for (let first = 0; on && first < links.length; first += across * down) {
		on.fillStyle = '#ffffff';
		on.fillRect(0, 0, width, height);
		on.fillStyle = '#18201c';
		on.textAlign = 'center';
		for (const [i, link] of links.slice(first, first + across * down).entries()) {
			const [x, y] = [60 + (i % across) * cell, 60 + Math.floor(i / across) * line];
			on.drawImage(await createImageBitmap(await draw(link, lastLook(), 400, 'png')), x + (cell - 400) / 2, y);
			const font = getComputedStyle(document.body).fontFamily;
			const title = wrap(on, link.title || link.slug, `600 30px ${font}`, cell - 24).slice(0, 2);
			title.forEach((text, n) => on.fillText(text, x + cell / 2, y + 434 + 36 * n, cell - 24));
			on.font = `400 26px ${font}`;
			on.fillText(withoutScheme(link.short_url), x + cell / 2, y + 438 + 36 * title.length, cell - 24);
		}
		pages.push({ picture: await saved(canvas, 'image/jpeg'), pixels: [width, height], size: [210, 297] });
	}
	return pdf(pages);
}
