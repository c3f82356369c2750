// What an app's share button copies: words, a web address, and perhaps more words.

export interface Shared {
	url: string;
	/** What the words call it; empty: nothing. */
	title: string;
}

const maxTitle = 200;
const webAddress = /https?:\/\//g;
/** An address ends at a space, a mark of prose or an emoji. Chinese has no spaces, so it also ends where Chinese
 * characters follow a Latin letter or a digit. */
const addressEnd = /[\s"<>]|[^\p{L}\p{ASCII}]|([a-z\d])\p{Script=Han}/iu;

/** WeChat copies this for a page of a mini program. It is not an address: only WeChat's chats open it. */
export const isMiniProgram = (text: string): boolean => text.includes('#小程序://') && !text.match(webAddress);

/** Takes a share text apart; undefined: it is a bare address, or has none or several. */
export function shareText(pasted: string): Shared | undefined {
	const text = pasted.trim();
	const start = text.search(webAddress);
	const before = text.slice(0, start);
	if (start < 0 || (start === 0 ? isBareAddress(text) : !isWords(before))) {
		return undefined;
	}
	const url = leadingAddress(text.slice(start));
	const after = text.slice(start + url.length);
	return after.match(webAddress) ? undefined : { url, title: titleOf(before, after) };
}

/** Addresses may contain spaces and Chinese, as the names of files do. */
function isBareAddress(text: string): boolean {
	const afterSpace = /\s(.*)$/s.exec(text)?.[1];
	if (afterSpace === undefined) {
		return !/[\w/][，。！；【「]/.test(text);
	}
	return !/[\n，。！；【「]/.test(text) && /(\.[a-z\d]{2,5}|[?&]\w+=.*)$/i.test(afterSpace);
}

/** Tells prose from the beginning of an address that has another in its query. */
const isWords = (text: string): boolean => !text.includes('://') && /\p{L}/u.test(text) && /\s|\P{ASCII}/u.test(text);

function leadingAddress(text: string): string {
	const end = addressEnd.exec(text);
	const address = end ? text.slice(0, end.index + (end[1] ? 1 : 0)) : text;
	return address.replace(address.includes('(') ? /[.,;:!?']+$/ : /[.,;:!?')]+$/, '');
}

/** Taobao quotes the title after the address. Others put it first, Douyin behind an instruction. */
function titleOf(before: string, after: string): string {
	const words = /「([^」]+)」/.exec(after)?.[1] ?? (before.split('复制打开抖音，看看').at(-1) || after);
	const title = words
		.replace(/\s+/g, ' ')
		.replace(/^[ ,，.。:：;；–—-]+/, '')
		.replace(/[ ,，:：;；–—(（👉戳-]+$/u, '');
	return [...title].slice(0, maxTitle).join('');
}
