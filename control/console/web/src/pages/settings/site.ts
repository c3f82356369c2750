import type { Domain } from '../../api/client';

/** The servers of one path as they are typed. */
export interface PathForm {
	path: string;
	/** One on each line. */
	origins: string;
	host: string;
	health: string;
}

/** A domain's origin and headers as they are typed. */
export interface SiteForm {
	origin: string;
	/** The servers besides the first, one on each line. */
	others: string;
	host: string;
	health: string;
	paths: PathForm[];
	name: string;
	ca: string;
	seconds: string;
	idleSeconds: string;
	habits: boolean;
	/** One on each line, as "Name: value". */
	headers: string;
	/** Names of headers, with commas between them. */
	dropped: string;
	errorPage: string;
	httpsOnly: boolean;
	redirectTo: string;
}

export function siteFormOf(domain: Domain | null): SiteForm {
	const given: Partial<Domain> = domain ?? {};
	const { origin = '', origin_host: host = '', origin_health: health = '' } = given;
	return {
		origin,
		others: (given.origins ?? []).slice(1).join('\n'),
		host,
		health,
		paths: (given.origin_paths ?? []).map(pathFormOf),
		name: given.origin_name ?? '',
		ca: given.origin_ca ?? '',
		seconds: String(given.origin_timeout_seconds ?? ''),
		idleSeconds: String(given.origin_idle_seconds ?? ''),
		habits: !!given.short_link_habits,
		headers: Object.entries(given.headers ?? {})
			.map(([name, value]) => `${name}: ${value}`)
			.join('\n'),
		dropped: (given.drop_headers ?? []).join(', '),
		errorPage: given.error_page ?? '',
		httpsOnly: !!given.https_only,
		redirectTo: given.redirect_to ?? '',
	};
}

function pathFormOf({ path, origins, host = '', health = '' }: NonNullable<Domain['origin_paths']>[number]): PathForm {
	return { path, origins: (origins ?? []).join('\n'), host, health };
}

const itemsOf = (text: string): string[] => text.match(/[^\s,，、]+/g) ?? [];

/** The URLs of all servers. Whoever empties the first retires only that one. */
export function serversOf(form: SiteForm): string[] {
	return [form.origin, form.others, ...form.paths.map((pool) => pool.origins)].flatMap(itemsOf);
}

export const hasServers = (form: SiteForm): boolean => serversOf(form).length > 0;

/** Whether any server is reached over TLS, so that its certificate matters. */
export const isSecure = (form: SiteForm): boolean => serversOf(form).some((url) => /^https:/i.test(url));

/** The domain's fields. What the form hides is sent empty, because the API keeps what is not named. */
export function siteFieldsOf(form: SiteForm) {
	return {
		...originFieldsOf(hasServers(form) ? form : siteFormOf(null)),
		headers: Object.fromEntries(linesOf(form.headers).map(headerOf)),
		https_only: form.httpsOnly,
		redirect_to: form.redirectTo.trim(),
	};
}

function originFieldsOf(form: SiteForm) {
	const origins = [form.origin, form.others].flatMap(itemsOf);
	return {
		origin: origins[0] ?? '',
		origins,
		origin_host: form.host.trim(),
		origin_health: form.health.trim(),
		origin_paths: form.paths.map((pool) => ({
			path: pool.path.trim(),
			origins: itemsOf(pool.origins),
			host: pool.host.trim(),
			health: pool.health.trim(),
		})),
		origin_name: isSecure(form) ? form.name.trim() : '',
		origin_ca: isSecure(form) && form.ca.trim() ? form.ca : '',
		// The API says what is wrong with a number that is out of range.
		origin_timeout_seconds: wholeOr(Number(form.seconds), -1),
		origin_idle_seconds: wholeOr(Number(form.idleSeconds), -1),
		short_link_habits: form.habits,
		drop_headers: itemsOf(form.dropped),
		error_page: form.errorPage,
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
