// Reads the cells of an .xlsx file. Merged cells have their value in the first one, and dates are numbers of days.

/** The files of a ZIP archive by their paths, each with a function that unpacks it. */
function filesOf(zip: Uint8Array): Map<string, () => Promise<string>> {
	const data = new DataView(zip.buffer);
	const short = (at: number) => data.getUint16(at, true);
	const long = (at: number) => data.getUint32(at, true);
	let end = zip.length - 22;
	while (end > 0 && long(end) !== 0x06054b50) {
		end--;
	}
	const files = new Map<string, () => Promise<string>>();
	for (let at = long(end + 16), n = short(end + 10); n > 0; n--) {
		const path = new TextDecoder().decode(zip.subarray(at + 46, at + 46 + short(at + 28)));
		const [deflated, size, head] = [short(at + 10) > 0, long(at + 20), long(at + 42)];
		files.set(path, () => {
			const start = head + 30 + short(head + 26) + short(head + 28);
			const stored = new Blob([zip.subarray(start, start + size) as BlobPart]);
			const unpacked = deflated ? stored.stream().pipeThrough(new DecompressionStream('deflate-raw')) : stored;
			return new Response(unpacked).text();
		});
		at += 46 + short(at + 28) + short(at + 30) + short(at + 32);
	}
	return files;
}

const entities: Record<string, string> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };
const unescaped = (xml: string): string =>
	xml.replace(/&(#x?)?(\w+);/g, (all, code, name) =>
		code ? String.fromCodePoint(parseInt(name, code === '#x' ? 16 : 10)) : (entities[name] ?? all),
	);
const textIn = (xml: string): string =>
	unescaped(
		[...xml.replace(/<rPh.*?<\/rPh>/gs, '').matchAll(/<t(?: [^>]*)?>([^<]*)<\/t>/g)].map((t) => t[1]).join(''),
	);
const attribute = (tag: string, name: string): string => tag.split(` ${name}="`)[1]?.split('"')[0] ?? '';

/**
 * A number as people see it: workbooks have 59.899999999999999 for 59.9. Long ones stay, as they may be rounded ids. A
 * third decimal gets a fourth, or it would look like thousands.
 */
const decimal = (value: string): string =>
	/[.e]/i.test(value) && Math.abs(Number(value)) < 1e15
		? String(Number(Number(value).toPrecision(15))).replace(/\.\d{3}$/, '$&0')
		: value;

function valueOf(tag: string, content: string, texts: string[]): string {
	const value = /<v>([^<]*)<\/v>/.exec(content)?.[1] ?? '';
	switch (attribute(tag, 't')) {
		case 's':
			return texts[Number(value)] ?? '';
		case 'inlineStr':
			return textIn(content);
		case '':
		case 'n':
			return decimal(value);
		default:
			return unescaped(value);
	}
}

/** A sheet has no more rows and columns than these. */
const [maxRows, maxColumns] = [1 << 20, 1 << 14];

function rowsOf(sheet: string, texts: string[], plain: (cell: string) => string): string[][] {
	const rows: string[][] = [];
	for (const [, rowTag = '', cells = ''] of sheet.matchAll(/<row\b([^>]*?)(?:\/>|>(.*?)<\/row>)/gs)) {
		const row: string[] = [];
		for (const [, tag = '', content = ''] of cells.matchAll(/<c\b([^>]*?)(?:\/>|>(.*?)<\/c>)/gs)) {
			const letters = [...attribute(tag, 'r').replace(/\d+$/, '')];
			const column = letters.reduce((n, letter) => 26 * n + letter.charCodeAt(0) - 64, 0) || row.length + 1;
			row[Math.min(column, maxColumns) - 1] = plain(valueOf(tag, content, texts));
		}
		const number = Number(attribute(rowTag, 'r')) || rows.length + 1;
		rows[Math.min(number, maxRows) - 1] = Array.from(row, (cell) => cell ?? '');
	}
	return Array.from(rows, (row) => row ?? []);
}

/** The sheets of a workbook, in the order of their tabs. Plain is applied to each cell. */
export async function sheetsOf(
	zip: Uint8Array,
	plain: (cell: string) => string,
): Promise<{ name: string; rows: string[][] }[]> {
	const files = filesOf(zip);
	const read = async (path: string) => (await files.get(path)?.()) ?? '';
	const tags = async (path: string, name: string) => (await read(path)).match(RegExp(`<${name} [^>]*>`, 'g')) ?? [];
	const shared = (await read('xl/sharedStrings.xml')).matchAll(/<si\/>|<si>(.*?)<\/si>/gs);
	const texts = [...shared].map((one) => textIn(one[1] ?? ''));
	const relations = await tags('xl/_rels/workbook.xml.rels', 'Relationship');
	const tabs = (await tags('xl/workbook.xml', 'sheet')).map((tag) => {
		const relation = relations.find((one) => attribute(one, 'Id') === attribute(tag, 'r:id')) ?? '';
		const path = attribute(relation, 'Target').replace(/^(\/?xl\/)?/, 'xl/');
		return { name: unescaped(attribute(tag, 'name')), path };
	});
	const unlisted = [...files.keys()].filter((path) => /^xl\/worksheets\/[^/]+\.xml$/.test(path));
	const sheets = tabs.length ? tabs : unlisted.map((path) => ({ name: '', path }));
	return Promise.all(sheets.map(async ({ name, path }) => ({ name, rows: rowsOf(await read(path), texts, plain) })));
}
