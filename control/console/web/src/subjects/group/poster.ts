// Posters of live codes, drawn in the browser. Measures are those of A4 in mm; other sizes keep the proportions.
import { api } from '../../api/client';
import { saved, type Sheet } from '../../app/files';
import type { Named } from '../qr/code';

export interface Poster {
	size: keyof typeof sizes;
	/** What stands largest. */
	name: string;
	/** Up to three short lines. */
	lines: string;
	/** How to join. */
	scan: string;
	/** At the foot, such as the shop's address. */
	foot: string;
	color: string;
}

export const sizes = { a4: [210, 297], a3: [297, 420], a5: [148, 210], phone: [108, 192] } as const;

export const ink = '#18201c';
/** The console's own colour. */
export const accent = '#0b6b56';
/** 300 dots an inch on A4. */
const width = 2480;

/** Hills in the poster's colour, where no picture was chosen. */
export function hills(on: CanvasRenderingContext2D, color: string, high: number): void {
	const range = (alpha: number, points: number[]) => {
		on.globalAlpha = alpha;
		on.beginPath();
		on.moveTo(0, high);
		points.forEach((y, i) => on.lineTo((210 * i) / (points.length - 1), high * y));
		on.lineTo(210, high);
		on.fill();
	};
	on.fillStyle = color;
	on.globalAlpha = 0.1;
	on.fillRect(0, 0, 210, high);
	on.fillStyle = '#efc27f';
	on.globalAlpha = 1;
	on.beginPath();
	on.arc(177, high * 0.45, 12, 0, 7); // the sun, below the name
	on.fill();
	on.fillStyle = color;
	range(0.14, [0.55, 0.38, 0.5, 0.29, 0.51, 0.37, 0.54, 0.41]);
	range(0.34, [0.71, 0.59, 0.73, 0.57, 0.75, 0.59, 0.74]);
	range(0.6, [0.83, 0.71, 0.84, 0.79, 0.8]);
	range(1, [0.93, 0.83, 0.93, 0.82]);
	on.globalAlpha = 1;
}

/** Draws the poster for a branch, whose visitors are not asked for it; empty: for all. */
export async function drawPoster(
	code: Named,
	address: string,
	poster: Poster,
	branch: string,
	photo: Blob | undefined,
): Promise<HTMLCanvasElement> {
	const { data, error } = await api.GET('/v1/links/{domain}/{slug}/qr', {
		params: {
			path: { domain: code.domain, slug: code.slug },
			query: { size: 1200, margin: 1, format: 'png', ...(branch ? { source: branch } : {}) },
		},
		parseAs: 'blob',
	});
	if (!data) {
		throw error;
	}
	const [w, h] = sizes[poster.size];
	const canvas = Object.assign(document.createElement('canvas'), { width, height: Math.round((width * h) / w) });
	const on = canvas.getContext('2d');
	if (!on) {
		return canvas;
	}
	const scale = width / 210;
	const below = canvas.height / scale - 138; // where the picture ends
	on.scale(scale, scale);
	on.fillStyle = '#ffffff';
	on.fillRect(0, 0, 210, canvas.height);
	/** Writes lines a step apart, all in one size, in which the longest fits. */
	const write = (
		text: string,
		x: number,
		y: number,
		size: number,
		color: string,
		most: number,
		step = 0,
		weight = 700,
	) => {
		const lines = text.split('\n').slice(0, 3);
		const font = (px: number) => (on.font = `${weight} ${px}px ${getComputedStyle(document.body).fontFamily}`);
		font(size);
		font(Math.min(size, (size * most) / Math.max(1, ...lines.map((line) => on.measureText(line).width))));
		on.fillStyle = color;
		lines.forEach((line, i) => on.fillText(line, x, y + step * i));
	};
	if (photo) {
		const picture = await createImageBitmap(photo);
		const part = Math.min(picture.width / 210, picture.height / below);
		on.drawImage(
			picture,
			(picture.width - 210 * part) / 2,
			(picture.height - below * part) / 2,
			210 * part,
			below * part,
			0,
			0,
			210,
			below,
		);
		on.fillStyle = 'rgb(255 255 255 / 82%)';
		on.fillRect(0, 9, 210, branch ? 42 : 30);
	} else {
		hills(on, poster.color, below);
	}
	write(poster.name, 15, 32, 20, ink, 180);
	write(branch, 15, 46, 10, poster.color, 180);
	on.drawImage(await createImageBitmap(data as unknown as Blob), 12.3, below + 11.3, 94.4, 94.4); // 89 mm, in white
	if (poster.lines.trim()) {
		write(poster.lines, 118, below + 26, 14, ink, 77, 21);
		write(poster.scan, 118, below + 89, 7, poster.color, 77, 11);
	} else {
		// how to join takes their place, level with the middle of the code
		write(
			poster.scan,
			118,
			below + 63 - 10.5 * Math.min(2, poster.scan.trim().split('\n').length - 1),
			14,
			poster.color,
			77,
			21,
		);
	}
	on.fillStyle = ink;
	if (poster.foot || !branch) {
		on.fillRect(15, below + 117, 180, 0.25);
	}
	write(poster.foot, 15, below + 126, 5.3, ink, 96, 0, 400);
	on.textAlign = 'right';
	write(branch ? '' : address, 195, below + 126, 5.3, ink, 80, 0, 400);
	return canvas;
}

/** A poster as a page of a PDF. */
export const sheetOf = async (canvas: HTMLCanvasElement, size: Poster['size']): Promise<Sheet> => ({
	picture: await saved(canvas, 'image/jpeg'),
	pixels: [canvas.width, canvas.height],
	size: [...sizes[size]],
});
