// Ids of customers. Phone numbers, addresses for e-mail and numbers of identity cards are hashed with the key of the
// customers' domain: the shop's server can do the same, and nobody without the key can try out all numbers.
import { SvelteMap } from 'svelte/reactivity';
import { api } from '../../api/client';
import { language } from '../../text/language.svelte';
import { doubtful, nobody, rounded, telling, type Reading } from './telling';
import { customersWords as w } from './words';

/** What a table that was opened here says about a customer. */
export interface Contact {
	/** Their phone number or address for e-mail. */
	address?: string;
	name?: string;
}

/** By id. They go with the page, unless a round of greetings keeps them. */
const contacts = new SvelteMap<string, Contact>();
export const contactOf = (id: string): Contact | undefined => contacts.get(id);
const note = (id: string, known: Contact) => contacts.set(id, { ...contacts.get(id), ...known });
export const restoreContacts = (kept: Record<string, Contact>): void =>
	Object.entries(kept).forEach(([id, contact]) => note(id, contact));
export const forgetContacts = (): void => contacts.clear();

/** The index of the first column with values whose name matches one of some patterns, the best first; else -1. */
function columnOf([header = [], ...rows]: string[][], patterns: RegExp[]): number {
	const find = (pattern: RegExp) => header.findIndex((name, i) => pattern.test(name) && rows.some((row) => row[i]));
	return patterns.map(find).find((column) => column >= 0) ?? -1;
}

/** The column of a table that most likely says who its customers are. */
export const customerColumn = (table: string[][]): number =>
	Math.max(
		0,
		columnOf(table, [
			/^(?!收|shipping).*(phone|mobile|手机|电话|telefon)/i,
			/e-?mail|邮箱/i,
			/^(?!.*(name|名|备注|留言|等级|付)).*(customer|client|member|客户|会员|买家|kunde)/i,
			/phone|手机|电话/i,
		]),
	);

/** Notes the names that a table has for the customers in it, whose ids are given by what the table calls them. */
export function noteNames(table: string[][], ids: Map<string, string>): void {
	const nameColumn = columnOf(table, [
		/^((买家|客户|会员)?(姓名|昵称|名称)|(买家)?会员名|买家|客户|(customer|buyer|billing|full) ?name|kunde)$/i,
		/^(收(货|件)人(姓名|\/提货人)?|shipping name|first name.*|name)$/i,
	]);
	const column = customerColumn(table);
	for (const row of nameColumn < 0 || nameColumn === column ? [] : table.slice(1)) {
		const [id, name] = [ids.get(row[column] ?? ''), row[nameColumn]];
		if (id && name && !name.startsWith('#')) {
			note(id, { name }); // Shopify's column Name has order numbers, such as #1001.
		}
	}
}

/** A customer as somebody knows them, as far as this page can tell. */
export const called = (id: string): string => contacts.get(id)?.address ?? id;
/** Whether all that is known of a customer is the hash of a phone number or the like, which says nothing to anybody. */
export const nameless = (id: string): boolean => /^[\da-f]{64}$/.test(called(id));
/** A customer for people to read. */
export const titled = (id: string): string =>
	[contacts.get(id)?.name, nameless(id) ? w().nameless(id.slice(0, 4)) : called(id)].filter(Boolean).join(' ');

const bytes = (text: string): BufferSource => new TextEncoder().encode(text);

/** How numbers are read unless somebody says otherwise. */
export const usual = (): Reading => ({ country: language.code === 'zh' ? '86' : '', own: false });

/** Whether any of these numbers need somebody to say how they are read. */
export const unsure = (people: string[]): boolean =>
	people.some((name) => doubtful(name, language.code === 'zh' ? '86' : '1'));

/** The ids of a domain's customers by what a table or somebody calls them. Numbers that are hidden or rounded have
 * none. An empty domain is the one that the API takes for requests that name none. */
export async function idsOf(
	people: Iterable<string>,
	domain: string,
	{ country, own }: Reading,
): Promise<Map<string, string>> {
	const ids = new Map<string, string>();
	const secrets = new Map<string, string[]>(); // each with the ways in which the table writes it
	for (const name of new Set(people)) {
		const plain = name
			.normalize('NFKC')
			.replace(/\p{Cf}/gu, '')
			.trim()
			.replace(/^'/, '');
		const hidden = nobody.test(plain) || rounded.test(plain);
		const secret = hidden ? undefined : telling(plain, { country: country.replace(/\D/g, ''), own });
		if (secret === '') {
			throw { detail: w().whence };
		} else if (secret) {
			secrets.set(secret, [...(secrets.get(secret) ?? []), name]);
		}
		ids.set(name, hidden || secret ? '' : plain);
	}
	if (!secrets.size) {
		return ids;
	}
	const { data, error } = await api.GET('/v1/customers/key', { params: { query: domain ? { domain } : {} } });
	if (!data) {
		throw error;
	}
	if (!globalThis.crypto.subtle) {
		throw { detail: w().insecure };
	}
	const key = await crypto.subtle.importKey(
		'raw',
		Uint8Array.from(data.key.match(/../g) ?? [], (b) => parseInt(b, 16)),
		{ name: 'HMAC', hash: 'SHA-256' },
		false,
		['sign'],
	);
	const add = async ([secret, written]: [string, string[]]) => {
		const id = Array.from(new Uint8Array(await crypto.subtle.sign('HMAC', key, bytes(secret))), (b) =>
			b.toString(16).padStart(2, '0'),
		).join('');
		written.forEach((name) => ids.set(name, id));
		return [id, (written[0] ?? '').replace(/^'/, '')] as const;
	};
	for (let i = 0, all = [...secrets]; i < all.length; i += 5000) {
		// one after the other, a big table would take minutes
		const added = await Promise.all(all.slice(i, i + 5000).map(add));
		added.forEach(([id, address]) => note(id, { address })); // at once: after each change, pages look for all their customers
	}
	return ids;
}

/** The id of one customer, whom somebody has named in a field. */
export async function idOf(name: string, domain: string, reading: Reading): Promise<string> {
	const id = (await idsOf([name], domain, reading)).get(name);
	if (!id) {
		throw { detail: w().unclear() };
	}
	return id;
}
