// Conversions between a link's week and the form, and the picture for a post.
import { api, onceKey, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import { saved } from '../../app/files';
import { session } from '../../app/session.svelte';
import { accent, hills, ink } from '../group/poster';
import { weekWords } from './words';

export type Week = Schemas['WeekBody'];
export type Entry = Schemas['Entry'];
export type Shown = Schemas['WeekEntryBody'];
/** A group that entries are posted in. */
export type Group = Schemas['CareBody'];
export type Post = Schemas['GroupPostBody'];

export const weekdays = ['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'];

/** An entry in a form. */
export interface FormEntry {
	kind: string; // weekly or once
	days: string[];
	date: string;
	from: string;
	until: string;
	title: string;
	url: string;
	text: string;
	picture: string;
	/** The identity of the stored entry; empty: a new one. */
	was: string;
	/** A new picture, which is stored once the week is; null: the stored one is removed. */
	file?: File | null | undefined;
	/** Its fields are shown. */
	open: boolean;
}

/** Identifies an entry by its title and time. */
export const identity = (e: Entry): string => JSON.stringify([e.title, e.days ?? [], e.date ?? '', e.hours ?? '']);

/** An entry in weeks that were read again, where its index may have changed; as it was if it is gone. */
export function sameEntry(weeks: Week[], was: { week: Week; entry: Shown }): { week: Week; entry: Shown } {
	const week = weeks.find((one) => one.domain === was.week.domain && one.slug === was.week.slug);
	const entry = week?.entries?.find((one) => identity(one) === identity(was.entry));
	return week && entry ? { week, entry } : { week: was.week, entry: was.entry };
}

export function toForm(e: Entry): FormEntry {
	const [from = '', until = ''] = (e.hours ?? '').split('-');
	return {
		kind: e.date ? 'once' : 'weekly',
		days: [...(e.days ?? [])],
		date: e.date ?? '',
		from,
		until: until === '24:00' ? '00:00' : until,
		title: e.title,
		url: e.url ?? '',
		text: (e.text ?? '').replaceAll('{link}', weekWords().link),
		picture: e.picture ?? '',
		was: identity(e),
		open: false,
	};
}

export function fromForm(t: FormEntry): Entry {
	return {
		...(t.kind === 'once' ? { date: t.date } : { days: t.days }),
		...(t.from ? { hours: `${t.from}-${t.until === '00:00' ? '24:00' : t.until}` } : {}),
		title: t.title,
		url: t.url.trim(),
		text: t.text.replaceAll('【链接】', '{link}'),
		...(t.picture && t.file !== null ? { picture: t.picture } : {}),
	};
}

/** The hours of an entry, as people read them. */
export const timeOf = (e: Entry): string => e.hours?.replace('-', '–') ?? weekWords().allDay;

/** A group's own link: clicks on it count for that group. */
export const linkFrom = (url: string, from: string): string => {
	const separator = url.includes('?') ? '&' : '?';
	return from ? `${url}${separator}from=${encodeURIComponent(from)}` : url;
};

/** The groups that a week is for, and the others in which it can be posted. */
export function groupsOf(week: Week, all: Group[]): { groups: Group[]; others: Group[]; empty: number } {
	const own = all.filter((g) => g.domain === week.domain && week.groups?.includes(g.from));
	const empty = all.filter(
		(g) => !own.includes(g) && own.some((o) => o.domain === g.domain && o.slug === g.slug),
	).length; // still waiting for their turn
	return {
		groups: own.filter((g) => week.for?.includes(g.from)),
		others: own.filter((g) => !week.for?.includes(g.from)),
		empty,
	};
}

/** What was done with an entry in a group today. */
export const postIn = (entry: Shown, group: Group | undefined): Post | undefined =>
	entry.posts?.find((post) => post.from === group?.from);

/** Tells colleagues that an entry was posted in a group, or is not to be today. Returns the error, if any. */
export async function recordPost({ slug }: Week, entry: Shown, group: Group, skipped: boolean): Promise<unknown> {
	const params = () => ({
		path: { domain: group.domain, slug: group.slug, slot: group.slot },
		header: { 'Idempotency-Key': onceKey() },
	});
	if (!skipped && group.suggest && session.may('update-live-slot')) {
		await settle(
			api.PATCH('/v1/live-codes/{domain}/{slug}/slots/{slot}', { params: params(), body: { care: 'revive' } }),
		);
	}
	if (!entry.today || !session.may('record-week-post')) {
		return undefined;
	}
	const { error } = await settle(
		api.POST('/v1/live-codes/{domain}/{slug}/slots/{slot}/posts', {
			params: params(),
			body: { week: slug, hours: entry.hours ?? '', skipped },
		}),
	);
	return error;
}

/** Whether the link is posted with an entry; greetings and questions need none. */
export const hasLink = (e: Pick<Entry, 'url' | 'text'>): boolean => !!e.url || !!e.text?.includes('{link}');

/** The text to post with a given link; the API inserts the short link in the same way. */
export function postOf(e: Pick<Entry, 'title' | 'text' | 'url'>, url: string): string {
	const text = e.text || e.title;
	return text.includes('{link}') || !hasLink(e) ? text.split('{link}').join(url) : `${text}\n${url}`;
}

/** Draws a picture 1080 pixels wide: the operator's own or hills, and below it the titles of the week and the entry, and its time,
 * beside the link's QR code, whose clicks count for a group if from names one. */
export async function draw(
	week: Week,
	title: string,
	when: string,
	scan: string,
	own: Blob | undefined,
	from = '',
): Promise<Blob> {
	const [width, margin, size] = [1080, 64, 400];
	const { data, error } = await api.GET('/v1/links/{domain}/{slug}/qr', {
		params: {
			path: { domain: week.domain, slug: week.slug },
			query: { size, margin: 1, format: 'png', ...(from ? { source: from } : {}) },
		},
		parseAs: 'blob',
	});
	if (!data) {
		throw error;
	}
	const code = await createImageBitmap(data as unknown as Blob);
	const photo = own && (await createImageBitmap(own));
	const above = Math.round((photo ? Math.min(photo.height / photo.width, 1.25) : 0.3) * width);
	const canvas = Object.assign(document.createElement('canvas'), { width, height: above + size + 2 * margin });
	const on = canvas.getContext('2d');
	if (!on) {
		throw new Error('no canvas');
	}
	on.fillStyle = '#ffffff';
	on.fillRect(0, 0, width, canvas.height);
	if (photo) {
		const high = (above / width) * photo.width;
		on.drawImage(photo, 0, (photo.height - high) / 2, photo.width, high, 0, 0, width, above);
	} else {
		on.save();
		on.scale(width / 210, width / 210);
		hills(on, accent, (above / width) * 210);
		on.restore();
	}
	on.drawImage(code, width - margin - size, above + margin, size, size);
	const family = getComputedStyle(document.body).fontFamily;
	const room = width - 3 * margin - size;
	const large = [64, 48].find((px) => wrap(on, title, `700 ${px}px ${family}`, room).length <= 2) ?? 36;
	const texts = [
		[week.title, '400 38px', 48, ink, 2],
		[title, `700 ${large}px`, large * 1.25, ink, 5],
		[when, '400 38px', 60, ink, 2],
		[scan, '600 38px', 60, accent, 1],
	] as const;
	const lines = texts.flatMap(([text, font, step, color, most]) =>
		wrap(on, text, `${font} ${family}`, room)
			.slice(0, most)
			.map((line) => ({ line, font: `${font} ${family}`, step, color })),
	);
	on.textBaseline = 'middle';
	let y = above + margin + (size - lines.reduce((sum, { step }) => sum + step, 0)) / 2;
	for (const { line, font, step, color } of lines) {
		[on.font, on.fillStyle] = [font, color];
		on.fillText(line, margin, y + step / 2, room); // long words are narrowed
		y += step;
	}
	return saved(canvas, 'image/png');
}

/** Wraps a text to a width: between words, or anywhere in Chinese. */
export function wrap(on: CanvasRenderingContext2D, text: string, font: string, width: number): string[] {
	on.font = font;
	const lines: string[] = [];
	let line = '';
	for (const part of text.match(/[\p{Script=Latin}\p{N}\p{P}]+\s*|./gu) ?? []) {
		if (line && on.measureText(line + part.trimEnd()).width > width) {
			lines.push(line.trimEnd());
			line = '';
		}
		line += part;
	}
	return line.trim() ? [...lines, line.trimEnd()] : lines;
}
