// Orders in a shop's table.
import { api } from '../../api/client';
import { settle } from '../../api/settle';
import { idsOf } from './ids';
import { rounded, type Reading } from './telling';
import { customersWords as w } from './words';

/** What columns can be, and what they are called in shops' tables, the best first. Names of people are no ids. */
export const columns = {
	order: [
		/^(order|order ?(no\.?|id|number)|name|订单(编号|号)?|主订单编号|交易(单)?号|bestellnummer|auftragsnummer)$/i,
	],
	customer: [
		/phone|mobile|手机|电话|telefon/i,
		/e-?mail|邮箱/i,
		/^(?!.*(name|名|备注|留言|等级|付)).*(customer|client|member|客户|会员|买家|kunde)/i,
	],
	value: [
		/实付|实收|实际支付|grand total/i,
		/^(total|amount|value|gross)|订单金额|总金额|总价|^金额|成交|summe|betrag/i,
	],
	refunded: [/refund|退款|erstattet|erstattung/i],
	currency: [/currency|币种|货币|währung/i],
	state: [/^((order|financial|payment) )?status$|(订单|交易)状态|^状态$/i],
	at: [/^(date|time|at|paid at|created at)|order date|时间|日期|datum/i],
};
export type Column = keyof typeof columns;
export type Chosen = Partial<Record<Column, number>>;

/** Guesses what the columns are by their names. */
export const guess = (head: string[]): Chosen =>
	Object.fromEntries(
		Object.entries(columns).map(([column, names]) => [
			column,
			names.map((name) => head.findIndex((h) => name.test(h))).find((at) => at >= 0),
		]),
	);

/** An amount such as ¥1,234.50, 1.234,50 €, 12元 or -5. */
export function amount(text: string): number {
	const plain = text.normalize('NFKC');
	const digits = plain.replace(/[^\d.,]/g, '');
	const cents = /[.,](\d{1,2}|\d{4,})$/.exec(digits)?.[0] ?? '';
	return (
		(/^\D*[-−]/.test(plain) ? -1 : 1) *
		Number(digits.slice(0, digits.length - cents.length).replace(/[.,]/g, '') + cents.replace(',', '.'))
	);
}

/** A time as tables have it: by year, in German or American order, with the clock of a zone, or as the number of days since
 * 1900. Without a clock, it stays a date. */
export function time(text: string): string {
	const serial = Number(text);
	const all =
		serial > 20_000 && serial < 100_000
			? new Date(Math.round((serial - 25_569) * 86_400_000)).toISOString().slice(0, 19)
			: text.trim();
	const [, zone = '', sign = '', hours, minutes] =
		/:\d\d[\d:.,\sapm]*?(z|utc|gmt|([+-])(\d\d):?(\d\d))$/i.exec(all) ?? [];
	const [a = 0, b = 0, c = 0, hour = 0, minute = 0, second = 0] = (
		all.slice(0, all.length - zone.length).match(/\d+/g) ?? []
	).map(Number);
	const [year, month, date] =
		a > 31 ? [a, b, c] : b > 12 || (text.includes('/') && navigator.language === 'en-US') ? [c, a, b] : [c, b, a];
	const [late, early] = [/\d\s*p\.?m|下午|晚上/i.test(all), /\d\s*a\.?m|上午|凌晨/i.test(all)];
	const parts = [
		year < 100 ? year + 2000 : year,
		month - 1,
		date,
		late || early ? (hour % 12) + (late ? 12 : 0) : hour,
		minute,
		second,
	] as const;
	const at = zone
		? new Date(Date.UTC(...parts) - 60_000 * (sign ? Number(sign + (60 * Number(hours) + Number(minutes))) : 0))
		: new Date(...parts);
	return !c || isNaN(at.getTime())
		? ''
		: zone || hour || minute || second
			? at.toISOString()
			: at.toLocaleDateString('sv'); // which writes 2026-12-31
}

export interface Sent {
	accepted: number;
	known: number;
	again: number;
	hidden: number;
	unpaid: number;
	problems: string[];
}

const atOnce = 5000;
/** The states of orders that were not paid, and of those whose money went back. */
const [open, returned] = [
	/待(买家)?付|待支付|未(付|支付)|unpaid|pending|offen/i,
	/关闭|取消|^(已退款|退款成功|全额退款|refunded|erstattet)|cancel|void|stornier/i,
];

/** Sends the orders of a table in parts. A row without a number belongs to the order above it, as with merged cells; a
 * number that comes again counts once, but a negative amount is a refund. */
export async function send(
	rows: string[][],
	chosen: Chosen,
	how: { domain: string; reading: Reading; currency: string },
	tell: (done: number, of: number) => void,
): Promise<Sent> {
	const get = (row: string[], column: Column) => row[chosen[column] ?? -1] ?? '';
	if (rows.some((row) => rounded.test(get(row, 'order')))) {
		throw { detail: w().rounded };
	}
	const ids = await idsOf(
		rows.map((row) => get(row, 'customer')),
		how.domain,
		how.reading,
	);
	interface Order {
		row: string[];
		value: number;
		refunded: number;
	}
	const orders = new Map<string, Order>();
	const sum: Sent = { accepted: 0, known: 0, again: 0, hidden: 0, unpaid: 0, problems: [] };
	let last: Order | undefined;
	for (const row of rows) {
		const order = get(row, 'order').replace(/^['=#\s]+/, '');
		const [paid, state] = [amount(get(row, 'value')), get(row, 'state')];
		const [value, refunded] = [Math.max(0, paid), Math.abs(amount(get(row, 'refunded'))) + Math.max(0, -paid)];
		const known = order ? orders.get(order) : last;
		if (order && (open.test(state) || (returned.test(state) && !value && !refunded))) {
			[last, sum.unpaid] = [undefined, sum.unpaid + 1];
		} else if (order && !known) {
			orders.set(order, (last = { row, value, refunded }));
		} else if (order && paid >= 0 && known?.value) {
			[last, sum.again] = [undefined, sum.again + 1];
		} else if (known) {
			last = Object.assign(
				known,
				{ value: known.value + value, refunded: known.refunded + refunded },
				order && !known.value ? { row } : {},
			); // the newest first: a refund is above its order
		}
	}
	sum.hidden = [...orders.values()].filter(
		({ row }) => get(row, 'customer') && !ids.get(get(row, 'customer')),
	).length;
	const line = ([order, { row, value, refunded }]: [string, Order]) => [
		order,
		ids.get(get(row, 'customer')) ?? '',
		value.toFixed(4),
		(returned.test(get(row, 'state')) ? Math.max(value, refunded) : refunded).toFixed(4),
		get(row, 'currency')
			.toUpperCase()
			.replace(/^RMB$|人民币/, 'CNY') || how.currency,
		time(get(row, 'at')),
		how.domain,
	];
	for (let i = 0, all = [...orders]; i < all.length; i += atOnce) {
		const part = all.slice(i, i + atOnce).map(line);
		const body = [
			'order,customer,value,refunded,currency,at,domain',
			...part.map((line) => line.map((cell) => `"${String(cell).replaceAll('"', '""')}"`).join(',')),
		].join('\n');
		const { data, error } = await settle(
			api.POST('/v1/conversions/file', {
				headers: { 'Content-Type': 'text/csv' },
				body,
				bodySerializer: (text) => text,
			}),
		);
		if (!data) {
			throw error;
		}
		sum.accepted += data.accepted;
		sum.known += data.known;
		sum.problems.push(...(data.problems ?? []).map((p) => `${part[p.row - 2]?.[0] ?? ''}: ${p.detail}`));
		tell(i + part.length, all.length);
	}
	return sum;
}
