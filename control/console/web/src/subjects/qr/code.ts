// Pictures of a link's QR code, as the API draws them.
import { api } from '../../api/client';
import { settle } from '../../api/settle';
import { keep, recall } from '../../app/draft';
import { session } from '../../app/session.svelte';

/** What names a link. */
export interface Named {
	domain: string;
	slug: string;
}

export interface Look {
	dark: string;
	light: string;
	style: 'square' | 'rounded' | 'dots';
	/** A PNG picture as a data URL; empty: none. */
	logo: string;
	label: string;
}

const kept = 'code';
/** The look that was last used for a code. */
export const lastLook = (): Look => ({
	...recall(kept, { dark: '#000000', light: '#ffffff', style: 'square' as const, logo: '' }),
	label: '',
});
export const keepLook = ({ label: _, ...look }: Look): void => keep(kept, look);

/** Reads a logo, which may be a drawing without a size; empty: the file is not a picture. */
export async function logoOf(file: File): Promise<string> {
	const image = new Image();
	image.src = URL.createObjectURL(file);
	const read = await image.decode().then(
		() => true,
		() => false,
	);
	URL.revokeObjectURL(image.src);
	if (!read) {
		return '';
	}
	const [width, height] = [image.naturalWidth || 1, image.naturalHeight || 1];
	const longest = Math.max(width, height);
	const scale = (file.type === 'image/svg+xml' ? 600 : Math.min(600, longest)) / longest;
	const canvas = Object.assign(document.createElement('canvas'), {
		width: Math.ceil(width * scale),
		height: Math.ceil(height * scale),
	});
	canvas.getContext('2d')?.drawImage(image, 0, 0, canvas.width, canvas.height);
	return canvas.toDataURL('image/png');
}

/** The side of a code on posters, 20 cm, in pixels. */
export const posterSize = 2362;

/** A text as a file's name, without its extension, that every system accepts. */
export const fileName = (text: string): string =>
	[...text.replace(/[^\p{L}\p{M}\p{N}_]+/gu, '-').replace(/^-|-$/g, '')]
		.slice(0, 60)
		.join('')
		.replace(/^(|con|prn|aux|nul|com.|lpt.)$/i, 'code-$1')
		.replace(/-$/, '');

const places = 'places';
const downloaded = (): Record<string, string[]> => recall(places, {});
const nameOf = ({ domain, slug }: Named): string => `${domain}/${slug}`;

/** Remembers, in this browser, for which places codes were downloaded: the latest 100 of each of the latest 100 links. */
export function keepPlaces(link: Named, names: string[]): void {
	const { [nameOf(link)]: before = [], ...others } = downloaded();
	const latest = [...new Set([...names, ...before])].slice(0, 100);
	keep(places, Object.fromEntries([...Object.entries(others).slice(-99), [nameOf(link), latest]]));
}

/** The places that a link has codes for: those that were downloaded here, and those where somebody scanned one. */
export async function placesOf(link: Named): Promise<string[]> {
	const query = { domain: link.domain, slug: link.slug, by: 'source', days: 3660, limit: 200 } as const;
	const { data } = session.may('get-top-clicks') ? await settle(api.GET('/v1/stats/top', { params: { query } })) : {};
	const scanned = (data?.values ?? []).flatMap(({ value, name }) => (name && value === `qr:${name}` ? [name] : [])); // groups have other names
	return [...new Set([...(downloaded()[nameOf(link)] ?? []), ...scanned])].sort((a, b) => a.localeCompare(b));
}

const base64 = (logo: string): string => logo.slice(logo.indexOf(',') + 1);
const hex = (color: string) => color.replace('#', '');

/** Draws a link's code, or the one for a place. */
export async function draw(
	link: Named,
	look: Look,
	size: number,
	format: 'png' | 'svg',
	source?: string,
): Promise<Blob> {
	const path = { domain: link.domain, slug: link.slug };
	const query = {
		size,
		format,
		style: look.style,
		dark: hex(look.dark),
		light: hex(look.light),
		...(source ? { source } : {}),
	};
	const { data, error } = await settle(
		look.logo
			? api.POST('/v1/links/{domain}/{slug}/qr', {
					params: { path, query },
					parseAs: 'blob',
					body: Uint8Array.from(atob(base64(look.logo)), (c) => c.charCodeAt(0)) as unknown as string,
					bodySerializer: (body) => body as unknown as string,
					headers: { 'Content-Type': 'image/png' },
				})
			: api.GET('/v1/links/{domain}/{slug}/qr', { params: { path, query }, parseAs: 'blob' }),
	);
	if (!data) {
		throw error;
	}
	const picture = data as unknown as Blob;
	if (format === 'svg' && size > 512) {
		// to print, with 300 dots an inch
		const side = `${Math.round((size / 300) * 25.4)}mm`;
		return new Blob(
			[(await picture.text()).replace(/width="\d+" height="\d+"/, `width="${side}" height="${side}"`)],
			{ type: picture.type },
		);
	}
	return look.label.trim() && format === 'png' ? withLabel(picture, look) : picture;
}

/** Draws a label below a code. On a canvas it is never interpreted as markup. */
async function withLabel(code: Blob, look: Look): Promise<Blob> {
	const picture = await createImageBitmap(code);
	const line = Math.round(picture.width * 0.09);
	const canvas = document.createElement('canvas');
	canvas.width = picture.width;
	canvas.height = picture.height + Math.round(line * 1.4);
	const on = canvas.getContext('2d');
	if (!on) {
		return code;
	}
	on.fillStyle = look.light;
	on.fillRect(0, 0, canvas.width, canvas.height);
	on.drawImage(picture, 0, 0);
	on.fillStyle = look.dark;
	const font = (px: number) => (on.font = `600 ${px}px ${getComputedStyle(document.body).fontFamily}`);
	font(line);
	font(Math.min(line, (line * canvas.width * 0.92) / on.measureText(look.label.trim()).width));
	on.textAlign = 'center';
	on.fillText(look.label.trim(), canvas.width / 2, picture.height + line * 0.7);
	return new Promise((resolve) => canvas.toBlob((blob) => resolve(blob ?? code), 'image/png'));
}

/** One code for each place, in an archive with a table. */
export async function drawMany(link: Named, look: Look, size: number, sources: string[]): Promise<Blob> {
	const { data, error } = await settle(
		api.POST('/v1/links/{domain}/{slug}/qr/placements', {
			params: { path: { domain: link.domain, slug: link.slug } },
			parseAs: 'blob',
			body: {
				sources,
				size,
				...(look.logo ? { logo: base64(look.logo) } : {}),
				style: look.style,
				dark: hex(look.dark),
				light: hex(look.light),
			},
		}),
	);
	if (!data) {
		throw error;
	}
	return data as unknown as Blob;
}

/** How different two colours look, from 1 to 21, as WCAG defines it. */
export function contrast(a: string, b: string): number {
	const light = (color: string) => {
		const [r = 0, g = 0, b = 0] = [1, 3, 5]
			.map((i) => Number.parseInt(color.slice(i, i + 2), 16) / 255)
			.map((c) => (c <= 0.03928 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4));
		return 0.2126 * r + 0.7152 * g + 0.0722 * b;
	};
	const [low = 0, high = 0] = [light(a), light(b)].sort((x, y) => x - y);
	return (high + 0.05) / (low + 0.05);
}
