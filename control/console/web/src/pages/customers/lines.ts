// The file with a month's orders and refunds of partners, one on each line.
import { api, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import { download } from '../../app/download.svelte';
import { csv } from '../../app/files';
import { toField } from '../../text/local';
import { kindOf } from './lineKind';
import { partnerWords as w } from './partnerWords';

type Owed = Pick<Schemas['OwedBody'], 'partner' | 'title' | 'month' | 'orders' | 'payable' | 'held' | 'paid'>;

async function rowsOf({ partner, title, month }: Owed): Promise<(string | number)[][]> {
	const { data, error } = await settle(
		api.GET('/v1/partners/{name}/statement', { params: { path: { name: partner }, query: { month } } }),
	);
	if (!data) {
		throw error;
	}
	return (data.lines ?? []).reverse().map((line) => [
		partner,
		title,
		toField(line.at).slice(0, 10),
		line.ending && `…${line.ending}`, // Spreadsheets would drop the zeros of 0042.
		kindOf(line),
		line.refund ? -line.value : line.value,
		line.state === 'rejected' ? 0 : line.amount,
		line.currency,
		line.until ? w().until(line.until) : (w().states[line.state] ?? ''),
		w().reasons[line.reason ?? ''] ?? line.reason ?? '',
	]);
}

export async function downloadLines(partners: Owed[]): Promise<void> {
	const hasLines = (one: Owed) => one.orders || one.payable?.length || one.held?.length || one.paid?.length;
	let rows: (string | number)[][] = [w().lineColumns];
	for (const one of partners.length > 1 ? partners.filter(hasLines) : partners) {
		rows = rows.concat(await rowsOf(one));
	}
	download(csv(rows), `${partners[0]?.month} ${w().lines}.csv`);
}
