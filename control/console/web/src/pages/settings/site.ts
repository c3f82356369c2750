import type { Domain } from '../../api/client';

/** A domain's origin and headers as they are typed. */
export interface SiteForm {
	origin: string;
	name: string;
	ca: string;
	seconds: string;
	habits: boolean;
	/** One on each line, as "Name: value". */
	headers: string;
}

export function siteFormOf(domain: Domain | null): SiteForm {
	const headers = Object.entries(domain?.headers ?? {});
	return {
		origin: domain?.origin ?? '',
		name: domain?.origin_name ?? '',
		ca: domain?.origin_ca ?? '',
		seconds: String(domain?.origin_timeout_seconds ?? ''),
		habits: domain?.short_link_habits ?? false,
		headers: headers.map(([name, value]) => `${name}: ${value}`).join('\n'),
	};
}

/** Whether the origin is reached over TLS, so that its certificate matters. */
export const isSecure = (form: SiteForm): boolean => /^https:/i.test(form.origin.trim());

/** The domain's fields. What the form hides, because it does not apply, is left out. */
export function siteFieldsOf(form: SiteForm) {
	const origin = form.origin.trim();
	const seconds = Number(form.seconds);
	return {
		origin,
		origin_name: isSecure(form) ? form.name.trim() : '',
		origin_ca: isSecure(form) && form.ca.trim() ? form.ca : '',
		// The API says what is wrong with a number that is out of range.
		origin_timeout_seconds: origin ? wholeOr(seconds, -1) : 0,
		short_link_habits: origin !== '' && form.habits,
		headers: Object.fromEntries(linesOf(form.headers).map(headerOf)),
	};
}

const wholeOr = (number: number, otherwise: number): number => (Number.isInteger(number) ? number : otherwise);

const linesOf = (text: string): string[] => text.split('\n').filter((line) => line.trim() !== '');

function headerOf(line: string): [name: string, value: string] {
	const colon = line.indexOf(':');
	return [line.slice(0, colon).trim(), line.slice(colon + 1).trim()];
}

/** The first line that would be lost on its way to the API: it has no colon, or repeats a name. */
export function wrongHeaderLine(text: string): string | undefined {
	const lines = linesOf(text);
	const names = lines.map((line) => headerOf(line)[0].toLowerCase());
	return lines.find((line, i) => !line.includes(':') || names.indexOf(names[i] ?? '') < i);
}
