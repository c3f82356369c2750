// The operator's own picture for an entry of a week, shared with everyone who posts it.
import { api, onceKey, type Link } from '../../api/client';
import { settle } from '../../api/settle';
import type { Shown, Week } from './week';

const path = '/v1/weeks/{domain}/{slug}/entries/{entry}/picture';
/** Entries are identified by their index, so requests fail if the week has changed since. */
const named = (week: Pick<Week, 'domain' | 'slug' | 'revision'>, entry: Pick<Shown, 'entry'>) => ({
	path: { domain: week.domain, slug: week.slug, entry: entry.entry },
	header: { 'If-Match': `"${week.revision}"`, 'Idempotency-Key': onceKey() },
});

/** Undefined: the entry has no picture. */
export async function readPicture(
	week: Pick<Week, 'domain' | 'slug'>,
	entry: Pick<Shown, 'picture'>,
): Promise<Blob | undefined> {
	if (!entry.picture) {
		return undefined;
	}
	const { data } = await settle(
		api.GET('/v1/weeks/{domain}/{slug}/pictures/{picture}', {
			params: { path: { domain: week.domain, slug: week.slug, picture: entry.picture } },
			parseAs: 'blob',
		}),
	);
	return data as unknown as Blob | undefined;
}

/** Stores or replaces the picture, and returns the changed link or the error. */
export async function storePicture(
	week: Parameters<typeof named>[0],
	entry: Parameters<typeof named>[1],
	file: File,
): Promise<{ data?: Link | undefined; error?: unknown }> {
	let picture: Blob;
	try {
		picture = await normalize(file);
	} catch (error) {
		return { error };
	}
	return settle(
		api.PUT(path, {
			params: named(week, entry),
			body: picture as unknown as string,
			bodySerializer: (body) => body as unknown as BodyInit as string,
			headers: { 'Content-Type': picture.type },
		}),
	);
}

export async function removePicture(week: Week, entry: Shown): Promise<unknown> {
	const { error } = await settle(api.DELETE(path, { params: named(week, entry) }));
	return error;
}

/** Scales the picture to its display width and applies its EXIF rotation, which is not stored. */
async function normalize(file: File): Promise<Blob> {
	const whole = await createImageBitmap(file);
	const scale = Math.min(1, 1080 / whole.width);
	const canvas = document.createElement('canvas');
	canvas.width = Math.max(1, Math.round(whole.width * scale));
	canvas.height = Math.max(1, Math.round(whole.height * scale));
	const on = canvas.getContext('2d');
	if (on) {
		on.fillStyle = '#ffffff';
		on.fillRect(0, 0, canvas.width, canvas.height);
		on.drawImage(whole, 0, 0, canvas.width, canvas.height);
	}
	whole.close();
	return new Promise((resolve, reject) =>
		canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error('no picture'))), 'image/jpeg', 0.9),
	);
}
