// Reads tables in the browser, since they may have phone numbers, which never leave it.

/** The rows of a table from the names of its columns on: above them, some shops write what it is about, in few cells. */
export async function readTable(file: Blob): Promise<string[][] | undefined> {
	const rows = await rowsOf(file);
	const filled = (row: string[]) => row.filter(Boolean).length;
	const widest = Math.max(...(rows ?? []).slice(0, 50).map(filled));
	return rows?.slice(
		Math.max(
			0,
			rows.findIndex((row) => filled(row) > widest / 2),
		),
	);
}

/** The rows of a workbook's first sheet, or of text in UTF-8, UTF-16 or GB18030. Merged cells have their value in the
 * first one. Undefined: the file is neither. */
async function rowsOf(file: Blob): Promise<string[][] | undefined> {
	const bytes = new Uint8Array(await file.arrayBuffer());
	const magic = [...bytes.subarray(0, 4)].map((b) => b.toString(16).padStart(2, '0')).join('');
	if (magic === '504b0304') {
		return workbook(bytes);
	}
	return magic === 'd0cf11e0' ? undefined : split(decode(bytes)); // the workbooks of before 2007
}

function decode(bytes: Uint8Array): string {
	const wide = { fffe: 'utf-16le', feff: 'utf-16be' }[[...bytes.subarray(0, 2)].map((b) => b.toString(16)).join('')];
	try {
		return new TextDecoder(wide ?? 'utf-8', { fatal: true }).decode(bytes);
	} catch {
		return new TextDecoder('gb18030').decode(bytes);
	}
}

/** The rows of comma-separated values, which may be separated by semicolons or tabs as well. */
function split(text: string): string[][] {
	const first = text.slice(0, text.search(/[\r\n]|$/));
	const separator = [',', ';', '\t'].sort((a, b) => first.split(b).length - first.split(a).length)[0];
	const rows: string[][] = [];
	let row: string[] = [];
	for (let at = 0; at <= text.length;) {
		let cell = '';
		while (text[at] === '"') {
			// a quote within is doubled
			const end = text.indexOf('"', at + 1);
			cell += (cell && '"') + text.slice(at + 1, end < 0 ? undefined : end);
			at = end < 0 ? text.length : end + 1;
		}
		const start = at;
		while (at < text.length && text[at] !== separator && text[at] !== '\n') {
			at++;
		}
		row.push((cell + text.slice(start, at)).trim());
		if (text[at] !== separator || at === text.length) {
			if (row.some(Boolean)) {
				rows.push(row);
			}
			row = [];
		}
		at++;
	}
	return rows;
}

/** A file of a ZIP archive, the first whose name matches. */
async function unpack(zip: Uint8Array, name: RegExp): Promise<string> {
	const data = new DataView(zip.buffer);
	let end = zip.length - 22;
	while (end > 0 && data.getUint32(end, true) !== 0x06054b50) {
		end--;
	}
	const found: [name: string, at: number, size: number, method: number][] = [];
	for (let at = data.getUint32(end + 16, true), n = data.getUint16(end + 10, true); n > 0; n--) {
		const length = data.getUint16(at + 28, true);
		const path = new TextDecoder().decode(zip.subarray(at + 46, at + 46 + length));
		if (name.test(path)) {
			found.push([
				path,
				data.getUint32(at + 42, true),
				data.getUint32(at + 20, true),
				data.getUint16(at + 10, true),
			]);
		}
		at += 46 + length + data.getUint16(at + 30, true) + data.getUint16(at + 32, true);
	}
	const [, head, size, method] = found.sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))[0] ?? [
		'',
		0,
		0,
		-1,
	];
	if (method < 0) {
		return '';
	}
	const start = head + 30 + data.getUint16(head + 26, true) + data.getUint16(head + 28, true);
	const stored = new Blob([zip.subarray(start, start + size) as BlobPart]);
	return new Response(method ? stored.stream().pipeThrough(new DecompressionStream('deflate-raw')) : stored).text();
}

const entities: Record<string, string> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };
const plain = (xml: string): string =>
	[...xml.replace(/<rPh.*?<\/rPh>/gs, '').matchAll(/<t(?: [^>]*)?>([^<]*)<\/t>/g)]
		.map((t) => t[1])
		.join('')
		.replace(/&(#x?)?(\w+);/g, (all, code, name) =>
			code ? String.fromCodePoint(parseInt(name, code === '#x' ? 16 : 10)) : (entities[name] ?? all),
		);

/** A number as people see it: workbooks have 59.899999999999999 for 59.9. Long ones stay, as they may be rounded ids. A
 * third decimal gets a fourth, or it would look like thousands. */
const decimal = (value: string) =>
	/[.e]/i.test(value) && Math.abs(Number(value)) < 1e15
		? String(Number(Number(value).toPrecision(15))).replace(/\.\d{3}$/, '$&0')
		: value;

async function workbook(zip: Uint8Array): Promise<string[][]> {
	const texts = [...(await unpack(zip, /^xl\/sharedStrings\.xml$/)).matchAll(/<si>(.*?)<\/si>/gs)].map((one) =>
		plain(one[1] ?? ''),
	);
	const sheet = await unpack(zip, /^xl\/worksheets\/sheet\d*\.xml$/);
	const rows: string[][] = [];
	for (const [, cells = ''] of sheet.matchAll(/<row\b[^>]*>(.*?)<\/row>/gs)) {
		const row: string[] = [];
		for (const [, column = '', type = '', content = ''] of cells.matchAll(
			/<c\b(?=[^>]*\br="([A-Z]+))(?=(?:[^>]*\bt="(\w+))?)[^>]*?(?:\/>|>(.*?)<\/c>)/gs,
		)) {
			const value = /<v>([^<]*)<\/v>/.exec(content)?.[1] ?? '';
			const at = [...column].reduce((n, letter) => 26 * n + letter.charCodeAt(0) - 64, 0) - 1;
			row[at] = (
				type === 's'
					? (texts[Number(value)] ?? '')
					: type === 'inlineStr'
						? plain(content)
						: type === '' || type === 'n'
							? decimal(value)
							: value
			).trim();
		}
		if (row.some(Boolean)) {
			rows.push(Array.from(row, (cell) => cell ?? ''));
		}
	}
	return rows;
}
