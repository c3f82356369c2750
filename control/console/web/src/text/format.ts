// Numbers and times in the format of each language.
import { language } from './language.svelte';
import { toField } from './local';

const locale = () => (language.code === 'zh' ? 'zh-CN' : 'en-GB');

export const number = (n: number): string => n.toLocaleString(locale());

/** Such as Title, Tags; or 标题、标签. */
export const listed = (texts: string[]): string => texts.join(language.code === 'zh' ? '、' : ', ');

/** Such as "Title: Spring", or 标题：春茶. */
export const labelled = (name: string, value: string): string =>
	`${name}${language.code === 'zh' ? '：' : ': '}${value}`;

/** Sentences one after the other: Chinese has no space between them. */
export const sentences = (...texts: (string | false)[]): string =>
	texts.filter(Boolean).join(language.code === 'zh' ? '' : ' ');

/** In whole percents; what is less than half of one is not zero. */
export const percent = (share: number): string =>
	share > 0 && share < 0.005
		? '< 1%'
		: `${(Math.round(share * 100) || 0).toLocaleString(locale()).replace('-', '−')}%`;
/** The change of a number, as a share of what it was, in whole percents; undefined: it was zero. */
export const change = (now: number, before: number): number | undefined =>
	before ? Math.round((100 * (now - before)) / before) / 100 : undefined;

/** Prevents line breaks within a text: Chinese may break after every character. */
const noBreak = (text: string): string =>
	[...text.replaceAll(' ', '\u00a0')].join(language.code === 'zh' ? '\u2060' : '');

/** 24 March, or 3月24日; with the year unless it is the current one. */
export function day(time: string | Date, withYear = false): string {
	const date = typeof time === 'string' && time.length === 10; // the same everywhere
	const year =
		!withYear && (date ? time : toField(time)).slice(0, 4) === toField(new Date()).slice(0, 4)
			? {}
			: { year: 'numeric' as const };
	return noBreak(
		new Date(time).toLocaleDateString(locale(), {
			day: 'numeric',
			month: 'long',
			...year,
			timeZone: date ? 'UTC' : language.zone,
		}),
	);
}

/** A name within a Chinese sentence, with spaces where it begins or ends with a Latin letter or a digit. */
export const spaced = (name: string): string => name.replace(/^[!-~]/, ' $&').replace(/[!-~]$/, '$& ');

/** From one date to another, either of which may be missing. Both have the year if it changes. */
export const dayRange = (from = '', to = ''): string =>
	[from, to].map((date) => date && day(date, !!from && !!to && from.slice(0, 4) !== to.slice(0, 4))).join(' – ');

/** The last day of what ends at a time, such as midnight. */
export const lastDay = (end: string): string => day(new Date(Date.parse(end) - 1));

/** Such as Wednesday, or 周三. */
export const weekday = (time: Date): string =>
	time.toLocaleDateString(locale(), { weekday: language.code === 'zh' ? 'short' : 'long', timeZone: language.zone });

/** Such as 14:02:09. */
export const clock = (time: string): string =>
	new Date(time).toLocaleTimeString(locale(), {
		hour: '2-digit',
		minute: '2-digit',
		second: '2-digit',
		timeZone: language.zone,
	});

export function moment(time: string | Date): string {
	const clock = new Date(time).toLocaleTimeString(locale(), {
		hour: '2-digit',
		minute: '2-digit',
		timeZone: language.zone,
	});
	return `${day(time)}\u00a0${clock}`;
}

/** Whole days until a time, at least 0. */
export const daysUntil = (time: string): number => Math.max(0, Math.ceil((Date.parse(time) - Date.now()) / 86_400_000));

/** Replaces control characters and bidirectional marks with their code points, so that stored text
 * cannot be disguised as other text. */
export function escapeControls(text: string): string {
	return text.replace(
		/[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g,
		(c) => {
			const code = c.codePointAt(0) ?? 0;
			return `⟨${code.toString(16).toUpperCase().padStart(4, '0')}⟩`;
		},
	);
}
