// Decodes tables in the browser, since they may have names and phone numbers, which never leave it. What the cells of a
// table of orders mean is for the server to say.
import { sheetsOf } from './workbook';

/** A text file, or a sheet of a workbook. */
export interface Sheet {
	name: string;
	separator: string;
	/** All rows, with empty ones, so that each has the number that a spreadsheet shows. */
	rows: string[][];
	/** The index of the row that names the columns. */
	header: number;
}

/** In how many rows the header is looked for: above it, some shops write what the table is about. */
const headerWithin = 20;
/** What is not the name of a column: a number, an amount, a date or an address for e-mail. */
const datum = /^[\s"'=#+\-\p{Sc}]*\d\P{L}*$|\d{5}|@/u;

const namesIn = (row: string[]): number => (row.some((cell) => datum.test(cell)) ? 0 : row.filter(Boolean).length);

/** The first row with the most names, and how many these are. */
function headerOf(rows: string[][]): { header: number; names: number } {
	let best = { header: -1, names: 0 };
	for (let i = 0, seen = 0; i < rows.length && seen < headerWithin; i++) {
		const row = rows[i] ?? [];
		const names = namesIn(row);
		best = names > best.names ? { header: i, names } : best;
		seen += row.some(Boolean) ? 1 : 0;
	}
	return best;
}

/** A cell without what shops put around it so that spreadsheets keep it as text: ="0012". */
const plain = (cell: string): string =>
	cell
		.trim()
		.replace(/^="(.*)"$/s, '$1')
		.trim();

/** The sheets of a file that have a header. Undefined: the file is neither text nor a workbook. */
export async function readSheets(file: Blob): Promise<Sheet[] | undefined> {
	const bytes = new Uint8Array(await file.arrayBuffer());
	const magic = [...bytes.subarray(0, 4)].map((b) => b.toString(16).padStart(2, '0')).join('');
	if (magic === 'd0cf11e0') {
		return undefined; // the workbooks of before 2007
	}
	const found = magic === '504b0304' ? await sheetsOf(bytes, plain) : [sheetOfText(decode(bytes))];
	return found
		.map((sheet) => ({ separator: ',', ...sheet, header: headerOf(sheet.rows).header }))
		.filter((sheet) => sheet.header >= 0);
}

/** A sheet's rows from the header on, without empty ones. */
export const filledRows = ({ rows, header }: Sheet): string[][] =>
	rows.slice(header).filter((row) => row.some(Boolean));

/** The filled rows of a file's first sheet. Undefined: the file cannot be read. */
export async function readTable(file: Blob): Promise<string[][] | undefined> {
	const sheets = await readSheets(file).catch(() => undefined);
	return sheets && (sheets[0] ? filledRows(sheets[0]) : []);
}

function strictly(encoding: string, bytes: Uint8Array): string | undefined {
	try {
		return new TextDecoder(encoding, { fatal: true }).decode(bytes);
	} catch {
		return undefined;
	}
}

/** Whether most bytes beyond ASCII stand alone, as ä and ¥ do in Western text. Chinese characters take two. */
function isWestern(bytes: Uint8Array): boolean {
	const isHigh = (at: number) => (bytes[at] ?? 0) > 0x7f;
	let [high, alone] = [0, 0];
	for (let at = 0; at < bytes.length; at++) {
		// A no-break space often stands beside a sign.
		if (isHigh(at)) {
			high++;
			alone += (!isHigh(at - 1) && !isHigh(at + 1)) || bytes[at] === 0xa0 || bytes[at - 1] === 0xa0 ? 1 : 0;
		}
	}
	return 2 * alone > high;
}

function decode(bytes: Uint8Array): string {
	const [first, second] = bytes;
	if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) {
		return new TextDecoder('utf-16le').decode(bytes);
	}
	if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) {
		return new TextDecoder('utf-16be').decode(bytes);
	}
	return strictly('utf-8', bytes) ?? new TextDecoder(isWestern(bytes) ? 'windows-1252' : 'gb18030').decode(bytes);
}

function sheetOfText(text: string): Omit<Sheet, 'header'> {
	const [line = '', told] = /^"?sep=(.)"?(?=[\r\n])/i.exec(text) ?? [];
	const table = text.slice(line.length);
	const names = (separator: string) => headerOf(split(table.slice(0, 65_536), separator)).names;
	const separator = told ?? [',', ';', '\t', '|'].sort((a, b) => names(b) - names(a))[0] ?? ',';
	return { name: '', separator, rows: split(table, separator) };
}

/** The text of a quoted cell that begins at a position, and the position behind it. A quote within it is doubled. */
function unquote(text: string, from: number): [cell: string, end: number] {
	const parts: string[] = [];
	let at = from;
	while (text[at] === '"') {
		const close = text.indexOf('"', at + 1);
		if (close < 0) {
			return ['', from]; // It is never closed, so it is a quote like any other character.
		}
		parts.push(text.slice(at + 1, close));
		at = close + 1;
	}
	return [parts.join('"'), at];
}

/** The rows of separated values, whose lines end in any way. */
function split(text: string, separator: string): string[][] {
	const rows: string[][] = [];
	let row: string[] = [];
	for (let at = 0; at <= text.length; at++) {
		const [quoted, start] = unquote(text, at);
		at = start;
		while (at < text.length && text[at] !== separator && text[at] !== '\n' && text[at] !== '\r') {
			at++;
		}
		row.push(plain(quoted + text.slice(start, at)));
		if (text[at] !== separator) {
			rows.push(row);
			row = [];
			at += text.startsWith('\r\n', at) ? 1 : 0;
		}
	}
	return rows;
}
