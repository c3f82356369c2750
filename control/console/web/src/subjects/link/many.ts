// Files about many links: a table with their clicks, and their QR codes.
import { api, type Link, type Schemas } from '../../api/client';
import { csv, pdf, saved, workbook as workbookOf, zip, type Sheet } from '../../app/files';
import { session } from '../../app/session.svelte';
import { withoutScheme } from '../../catalog/catalog.svelte';
import { labelled } from '../../text/format';
import { draw, fileName, lastLook, posterSize } from '../qr/code';
import { wrap } from '../week/week';
import { detoursOf } from './detours';
import { fieldName, show } from './fields';
import { keyOf, ordersOf, type Orders } from './orders';
import { condition } from './state';
import { utmParts } from './utm';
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

/** The links with their clicks and orders of 30 days, below the names of the columns. Each currency has a column. */
export function rowsOf(links: Link[], orders: Map<string, Orders> | undefined): (string | number)[][] {
	const { link, title, leads, tags, state } = w().columns;
	const values = (l: Link) => orders?.get(keyOf(l))?.values ?? [];
	const currencies = [...new Set(links.flatMap(values).map((value) => value.currency))].sort();
	const amount = (l: Link, currency: string) => values(l).find((value) => value.currency === currency)?.amount ?? 0;
	const head = [link, title, leads, tags, state, w().clicksOf, w().earlier, w().detours];
	return [
		[...head, ...utmParts.map((part) => `utm_${part}`), w().ordersOf, ...currencies.map(w().valueIn)],
		...links.map((l) => [
			l.short_url,
			l.title,
			l.url,
			(l.tags ?? []).join(', '),
			condition(l).text,
			l.clicks?.people ?? '',
			l.clicks?.before ?? '',
			detoursOf(l)
				.map((detour) => labelled(fieldName(detour), show(detour, l[detour])))
				.join('; '),
			...utmParts.map((part) => utmOf(l, part)),
			orders ? (orders.get(keyOf(l))?.orders ?? 0) : '',
			...currencies.map((currency) => amount(l, currency)),
		]),
	];
}

/** A UTM parameter that the link adds, or that was pasted with its URL. */
function utmOf(link: Link, part: (typeof utmParts)[number]): string {
	const query = /\?([^#]*)/.exec(link.url)?.[1];
	return link.utm?.[part] || (new URLSearchParams(query).get(`utm_${part}`) ?? '');
}

const readRows = async (links: Link[]) => rowsOf(links, session.may('get-results') ? await ordersOf(links) : undefined);

export async function workbook(links: Link[]): Promise<Blob> {
	const rows = await readRows(links);
	const widths = [32, 28, 48, 20];
	return workbookOf(rows, rows[0]?.map((_, column) => widths[column] ?? 18) ?? []);
}

/** The same as CSV. */
export const table = async (links: Link[]): Promise<Blob> => csv(await readRows(links));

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
