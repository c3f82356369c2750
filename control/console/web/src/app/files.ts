// Files that are made in the browser: servers lack Chinese fonts.

/** A table for spreadsheets, which run texts that begin like a formula. */
export function csv(rows: (string | number)[][]): Blob {
	const cell = (value: string | number) =>
		typeof value === 'number' ? String(value) : `"${value.replace(/^[=+\-@\t\r]/, "'$&").replaceAll('"', '""')}"`;
	return new Blob(['\ufeff', rows.map((row) => row.map(cell).join(',')).join('\r\n'), '\r\n'], { type: 'text/csv' });
}

/** A page of a PDF: a JPEG picture, and its size in mm. */
export interface Sheet {
	picture: Blob;
	pixels: [width: number, height: number];
	size: [width: number, height: number];
}

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);

/** A PDF whose pages are pictures. */
export async function pdf(sheets: Sheet[]): Promise<Blob> {
	const parts: Uint8Array[] = [];
	const starts: number[] = [];
	let length = 0;
	const add = (...more: Uint8Array[]) => {
		for (const part of more) {
			parts.push(part);
			length += part.length;
		}
	};
	const object = (...content: Uint8Array[]) => {
		starts.push(length);
		add(bytes(`${starts.length} 0 obj\n`), ...content, bytes('\nendobj\n'));
	};
	add(bytes('%PDF-1.4\n'));
	object(bytes('<</Type/Catalog/Pages 2 0 R>>'));
	object(bytes(`<</Type/Pages/Count ${sheets.length}/Kids[${sheets.map((_, i) => `${3 + 3 * i} 0 R`).join(' ')}]>>`));
	for (const [i, { picture, pixels, size }] of sheets.entries()) {
		const [width, height] = size.map((mm) => ((mm * 72) / 25.4).toFixed(2));
		const draw = `${width} 0 0 ${height} 0 0 cm /I Do`;
		const data = new Uint8Array(await picture.arrayBuffer());
		object(
			bytes(
				`<</Type/Page/Parent 2 0 R/MediaBox[0 0 ${width} ${height}]/Resources<</XObject<</I ${5 + 3 * i} 0 R>>>>/Contents ${4 + 3 * i} 0 R>>`,
			),
		);
		object(bytes(`<</Length ${draw.length}>>stream\n${draw}\nendstream`));
		object(
			bytes(
				`<</Type/XObject/Subtype/Image/Width ${pixels[0]}/Height ${pixels[1]}/ColorSpace/DeviceRGB/BitsPerComponent 8/Filter/DCTDecode/Length ${data.length}>>stream\n`,
			),
			data,
			bytes('\nendstream'),
		);
	}
	const table = length;
	add(
		bytes(
			`xref\n0 ${starts.length + 1}\n0000000000 65535 f \n${starts.map((at) => `${String(at).padStart(10, '0')} 00000 n \n`).join('')}trailer<</Size ${starts.length + 1}/Root 1 0 R>>\nstartxref\n${table}\n%%EOF\n`,
		),
	);
	return new Blob(parts as BlobPart[], { type: 'application/pdf' });
}

function crc32(data: Uint8Array): number {
	let crc = ~0;
	for (const byte of data) {
		crc ^= byte;
		for (let bit = 0; bit < 8; bit++) {
			crc = (crc >>> 1) ^ (0xedb88320 & -(crc & 1));
		}
	}
	return ~crc >>> 0;
}

/** An archive of files that are compressed already, such as PNG. */
export async function zip(files: [name: string, data: Blob][]): Promise<Blob> {
	const parts: Uint8Array[] = [];
	const list: Uint8Array[] = [];
	let length = 0;
	const numbers = (...all: [value: number, size: 2 | 4][]) =>
		Uint8Array.from(
			all.flatMap(([value, size]) => Array.from({ length: size }, (_, i) => (value >>> (8 * i)) & 255)),
		);
	for (const [name, blob] of files) {
		const data = new Uint8Array(await blob.arrayBuffer());
		const title = bytes(name);
		// Version 2.0, names in UTF-8, stored, 1980-01-01.
		const about = numbers(
			[20, 2],
			[0x800, 2],
			[0, 2],
			[0, 2],
			[33, 2],
			[crc32(data), 4],
			[data.length, 4],
			[data.length, 4],
			[title.length, 2],
			[0, 2],
		);
		list.push(
			numbers([0x02014b50, 4], [20, 2]),
			about,
			numbers([0, 2], [0, 2], [0, 2], [0, 4], [length, 4]),
			title,
		);
		const file = [numbers([0x04034b50, 4]), about, title, data];
		parts.push(...file);
		length += file.reduce((sum, part) => sum + part.length, 0);
	}
	const size = list.reduce((sum, part) => sum + part.length, 0);
	const end = numbers(
		[0x06054b50, 4],
		[0, 2],
		[0, 2],
		[files.length, 2],
		[files.length, 2],
		[size, 4],
		[length, 4],
		[0, 2],
	);
	return new Blob([...parts, ...list, end] as BlobPart[], { type: 'application/zip' });
}

/** A workbook for spreadsheet programs, with one sheet. widths are those of its columns, in characters. Texts are never
 * formulas. The parts are those that ECMA-376 requires. */
export async function workbook(rows: (string | number)[][], widths: number[]): Promise<Blob> {
	const schema = 'http://schemas.openxmlformats.org/';
	const office = `${schema}officeDocument/2006/relationships`;
	const type = 'application/vnd.openxmlformats-officedocument.spreadsheetml';
	const text = (value: string) =>
		value
			.replace(/[^\t\n\r -\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '')
			.replace(/[&<]/g, (c) => `&#${c.charCodeAt(0)};`);
	const cell = (value: string | number) =>
		typeof value === 'number'
			? `<c><v>${value}</v></c>`
			: `<c t="inlineStr"><is><t xml:space="preserve">${text(value)}</t></is></c>`;
	const leads = (kind: string, to: string) =>
		`<Relationships xmlns="${schema}package/2006/relationships"><Relationship Id="r1" Type="${office}/${kind}" Target="${to}"/></Relationships>`;
	const parts: [string, string][] = [
		[
			'[Content_Types].xml',
			`<Types xmlns="${schema}package/2006/content-types"><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Override PartName="/xl/workbook.xml" ContentType="${type}.sheet.main+xml"/><Override PartName="/xl/sheet.xml" ContentType="${type}.worksheet+xml"/></Types>`,
		],
		['_rels/.rels', leads('officeDocument', 'xl/workbook.xml')],
		['xl/_rels/workbook.xml.rels', leads('worksheet', 'sheet.xml')],
		[
			'xl/workbook.xml',
			`<workbook xmlns="${schema}spreadsheetml/2006/main" xmlns:r="${office}"><sheets><sheet name="Suodi" sheetId="1" r:id="r1"/></sheets></workbook>`,
		],
		[
			'xl/sheet.xml',
			`<worksheet xmlns="${schema}spreadsheetml/2006/main"><cols>${widths.map((width, i) => `<col min="${i + 1}" max="${i + 1}" width="${width}" customWidth="1"/>`).join('')}</cols><sheetData>${rows.map((row) => `<row>${row.map(cell).join('')}</row>`).join('')}</sheetData></worksheet>`,
		],
	];
	const data = await zip(
		parts.map(([name, xml]) => [name, new Blob(['<?xml version="1.0" encoding="UTF-8" standalone="yes"?>', xml])]),
	);
	return data.slice(0, data.size, `${type}.sheet`);
}

/** What a canvas shows, as a file. */
export const saved = (canvas: HTMLCanvasElement, type: 'image/png' | 'image/jpeg'): Promise<Blob> =>
	new Promise((resolve, reject) =>
		canvas.toBlob((blob) => (blob ? resolve(blob) : reject(new Error('no picture'))), type, 0.92),
	);
