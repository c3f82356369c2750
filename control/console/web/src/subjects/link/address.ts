// Parses text that is pasted into the URL field.
import { shareText } from './shareText';

/** Whether a destination is a path on the link's own domain. */
const isPath = (text: string): boolean => /^\/(?![/\\])\S*$/.test(text);

/** Adds https:// to a URL without a scheme, and mends slips in one: htps://, https//, https:/ and https：//. A single word, such as the
 * name of an app, is no URL and stays as it is, and so does a path. */
export function complete(text: string): string {
	const trimmed = text
		.trim()
		.replace(/^(?:htps|ttps|htttps|hhttps|httpss|htpps|httsp):\/\//i, 'https://')
		.replace(/^(https?)(?::\/(?!\/)|;\/\/|：\/\/|\/\/)/i, '$1://');
	if (isPath(trimmed) || /^(?!localhost\b)[^.,，;；。、:\s"'<>|\\/?#]+([/?#]|$)/i.test(trimmed)) {
		return trimmed;
	}
	return /^[a-z][a-z0-9+.-]*:/i.test(trimmed) && !/^[^/]+\.[^/]+:\d/.test(trimmed) ? trimmed : `https://${trimmed}`;
}

/** The lines of a pasted text, without empty ones and list markers. */
export const rows = (text: string): string[] =>
	text
		.split(/[\r\n]+/)
		.map((row) => row.replace(/^\s*(?:[-*•]|\d+[.)、])\s+/, '').trim())
		.filter(Boolean);

/** An alternative to a slug that is taken: menu-2 for menu. */
export function another(slug: string): string {
	const end = /-(\d+)$/.exec(slug);
	return end ? slug.slice(0, end.index + 1) + String(Number(end[1]) + 1) : `${slug}-2`;
}

/** One of several pasted links. */
export interface Row {
	url: string;
	slug: string;
	title?: string;
	/** The link's channel, if a list of channels was pasted. */
	channel: string;
}

/** Finds what is wrong with a URL: an invalid character in its host, and the text before it. Both are
 * empty for other errors. */
export function flaw(text: string): { mark: string; after: string } | undefined {
	const url = complete(text);
	if (isPath(url)) {
		return undefined;
	}
	const authority = /^[a-z][a-z0-9+.-]*:\/\/([^/?#]*)/i.exec(url)?.[1] ?? '';
	const mark = /[,，;；。、\s"'<>|\\]/.exec(authority);
	if (mark) {
		return { mark: mark[0], after: authority.slice(0, mark.index) };
	}
	return !URL.canParse(url) || (/^https?:/i.test(url) && !/[.:]|^localhost/.test(authority))
		? { mark: '', after: '' }
		: undefined;
}

const hasScheme = (text: string): boolean => /^[a-z][a-z0-9+.-]*:\/\//i.test(text);
const looksLikeURL = (text: string): boolean => hasScheme(text) || /^[^\s/]+[.,][^\s/.]{2,}(\/|\?|#|:|$)/.test(text);

/** Whether a pasted text asks for several links, and is not one share text that has several lines. */
export function isList(text: string): boolean {
	const lines = rows(text);
	const beginsWithURL = looksLikeURL(lines[0] ?? '') && !shareText(lines[0] ?? '');
	const hasOneURL = !!shareText(text) && lines.every((line) => line.includes('://') || !looksLikeURL(line));
	return lines.length > 1 && (beginsWithURL || text.includes('\t') || !hasOneURL);
}

/** Whether pasted cells say more than URLs and a title or ending of each, or have a heading. */
export const isTable = (text: string): boolean => {
	const cells = text.split(/[\r\n]/)[0]?.split('\t') ?? [];
	return cells.length > 2 || (cells.length > 1 && !cells.some((cell) => looksLikeURL(cell.trim())));
};

/** Adds https:// to URLs in a pasted table: in columns that have nothing else, apart from a heading. */
export function withSchemes(table: string): string {
	const rows = table.split(/\r?\n/).map((row) => row.split('\t'));
	const hasURLs = rows[0]?.map((_, column) => {
		const cells = rows.slice(1).flatMap((row) => row[column]?.trim() || []);
		return cells.some((cell) => cell.includes('/')) && cells.every(looksLikeURL);
	});
	return rows
		.map((row) =>
			row
				.map((cell, column) => (hasURLs?.[column] && looksLikeURL(cell.trim()) ? complete(cell) : cell))
				.join('\t'),
		)
		.join('\n');
}

/** Parses several lines: URLs, each optionally with a title beside it, and with an ending such as /menu; or one URL,
 * followed by channels that each get a link. */
export function many(text: string): Row[] {
	const lines = rows(text);
	const [first, ...others] = lines;
	if (
		first &&
		others.length &&
		looksLikeURL(first) &&
		!others.some((line) => looksLikeURL(line) || line.includes('://'))
	) {
		return others.map((channel) => ({ url: first, slug: '', channel }));
	}
	return lines.map((line) => {
		const cells = line
			.split(line.includes('\t') ? '\t' : /\s+/)
			.map((c) => c.trim())
			.filter(Boolean);
		const ending = cells.find((cell) => /^\/[^\s/]\S*$/.test(cell)) ?? '';
		const shared = !line.includes('\t') && shareText(cells.filter((cell) => cell !== ending).join(' '));
		if (shared) {
			return { url: shared.url, slug: ending.slice(1), title: shared.title, channel: '' };
		}
		const url = cells.find(hasScheme) ?? cells.find(looksLikeURL);
		if (!url) {
			return { url: line, slug: '', channel: '' };
		}
		const title = cells.filter((cell) => cell !== url && cell !== ending).join(' ');
		return {
			url,
			slug: ending.slice(1),
			title: title.replace(/^[\s:：,，;；|–—-]+|[\s:：,，;；|–—-]+$/g, ''),
			channel: '',
		};
	});
}
