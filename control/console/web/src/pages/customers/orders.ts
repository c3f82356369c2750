// Sends a shop's table to the server, which reads it: first the header, and then only the columns that it has a use
// for, with ids in place of people.
import { api, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import type { operations } from '../../generated/api';
import { idsOf, noteNames } from './ids';
import { filledRows, type Sheet } from './table';
import type { Reading } from './telling';

export type Plan = Schemas['ImportConversionsOutputBody'];
export type Query = NonNullable<operations['import-conversions']['parameters']['query']>;
export type Field = NonNullable<NonNullable<Plan['columns']>[number]['field']>;

/** The fields whose columns people can correct. */
export const correctable = [
	'order',
	'customer',
	'value',
	'refunded',
	'currency',
	'state',
	'at',
	'refund_state',
	'partner',
] as const satisfies Field[];

export async function send(body: string, query: Query): Promise<Plan> {
	const { data, error } = await settle(
		api.POST('/v1/conversions/file', {
			// In the API a column called name says what was done, but in a shop's table it may have the buyer.
			params: { query: { ...query, column: [...(query.column ?? []), 'name='] } },
			headers: { 'Content-Type': 'text/csv' },
			body,
			bodySerializer: (text) => text,
		}),
	);
	if (!data) {
		throw error;
	}
	return data;
}

const quoted = (cell: string): string =>
	/[",;|\t\r\n]/.test(cell) ? `"${cell.replaceAll('"', '""').replace(/[\r\n]/g, ' ')}"` : cell;

/** Rows below a sheet's header as text, each on the line that it has in the sheet. */
function textOf(sheet: Sheet, rows: string[][]): string {
	const lines = [sheet.rows[sheet.header] ?? [], ...rows].map((row) => row.map(quoted).join(sheet.separator));
	return `${'\n'.repeat(sheet.header)}${lines.join('\n')}\n`;
}

/** Asks what a sheet's columns are. */
export const readHeader = (sheet: Sheet, query: Query): Promise<Plan> =>
	send(textOf(sheet, []), { ...query, dry_run: true });

const isPerson = (field: Field | undefined): boolean => field === 'customer' || field === 'partner';

/** The cells in the columns with people. */
export function peopleIn(sheet: Sheet, header: Plan): string[] {
	const columns = (header.columns ?? []).flatMap(({ field }, i) => (isPerson(field) ? [i] : []));
	const rows = sheet.rows.slice(sheet.header + 1);
	return columns.flatMap((column) => rows.map((row) => row[column] ?? '')).filter(Boolean);
}

/** The table as it is sent, given what the server has made of its header. */
export async function redact(sheet: Sheet, header: Plan, domain: string, reading: Reading): Promise<string> {
	const fields = (header.columns ?? []).map(({ field }) => field);
	const ids = await idsOf(peopleIn(sheet, header), domain, reading);
	const total = RegExp(header.total_label, 'i');
	const kept = (cell: string, field: Field | undefined): string => {
		if (!cell) {
			return '';
		}
		if ((!field || field === 'item') && total.test(cell)) {
			return 'total';
		}
		if (!field) {
			return '';
		}
		if (isPerson(field)) {
			return ids.get(cell) || '*';
		}
		return field === 'item' ? '1' : cell;
	};
	const redacted = (row: string[]): string[] => {
		if (row.slice(fields.length).some(Boolean)) {
			// Its cells may have slipped into other columns. The server refuses it, and the order that it begins with.
			return [...fields.map((field, i) => (i === 0 && field === 'order' ? (row[0] ?? '') : '')), '?'];
		}
		return row.some(Boolean) ? fields.map((field, i) => kept(row[i] ?? '', field)) : [];
	};
	noteNames(filledRows(sheet), ids);
	return textOf(sheet, sheet.rows.slice(sheet.header + 1).map(redacted));
}
