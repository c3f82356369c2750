// Editing a link: finds differences from the version that was loaded, and merges them with what
// someone else saved meanwhile.
import type { Link, Schemas } from '../../api/client';
import { fromField, toField } from '../../text/local';
import { complete } from './address';
import { freeTexts } from './fields.gen';
import { quotaOf } from './quota';
import { replaced, type UTMValues } from './utm';

export type Route = Schemas['LinkRoute'];
export type Share = Required<Schemas['Share']>;
export type Card = Record<'title' | 'text' | 'image', string>;
/** The iOS app's link, and the Android app's package, link and fallback. */
type AppLinks = Record<'ios' | 'package' | 'url' | 'fallback', string>;
type Texts = Record<(typeof freeTexts)[number]['name'], string>;

export interface Values extends Texts {
	url: string;
	routes: Route[];
	tags: string[];
	guard: string[];
	allow: string[];
	not_before: string;
	not_after: string;
	quota: string;
	fallback_url: string;
	aliases: string[];
	if_missing: boolean;
	split: Share[];
	deep_links: AppLinks;
	preview: Card;
	utm: UTMValues;
	/** The stored one is never sent: dots stand for it. */
	password: string;
}
export type Field = keyof Values;

/** A split as it begins: half of the visitors stay with the link's URL. */
export const firstShares = (url: string): Share[] => [
	{ url, weight: 1 },
	{ url: '', weight: 1 },
];

export const emptyRoute = (): Route => ({ when: { platforms: [] }, to: '' });

const dots = '••••••••';

export const valuesOf = (link: Link): Values => ({
	url: link.url,
	routes: structuredClone(link.routes ?? []),
	tags: [...(link.tags ?? [])],
	guard: [...(link.guard ?? [])],
	allow: [...(link.allow ?? [])],
	not_before: toField(link.not_before),
	not_after: toField(link.not_after),
	quota: link.quota?.visits ? String(link.quota.visits) : '',
	fallback_url: link.fallback_url,
	aliases: [...(link.aliases ?? [])],
	if_missing: link.if_missing,
	split: (link.split?.targets ?? []).map((share) => ({ ...share })),
	deep_links: { ios: link.deep_links?.ios ?? '', package: '', url: '', fallback: '', ...link.deep_links?.android },
	preview: { title: link.preview?.title ?? '', text: link.preview?.text ?? '', image: link.preview?.image ?? '' },
	utm: { source: '', medium: '', campaign: '', term: '', content: '', ...link.utm },
	password: link.has_password ? dots : '',
	...(Object.fromEntries(freeTexts.map(({ name }) => [name, link[name]])) as Texts),
});

const same = (a: unknown, b: unknown): boolean =>
	JSON.stringify(Array.isArray(a) ? [...a].sort() : a) === JSON.stringify(Array.isArray(b) ? [...b].sort() : b);

/** The fields in which two versions differ. */
export const differing = (a: Values, b: Values): Field[] =>
	(Object.keys(a) as Field[]).filter((field) => !same(a[field], b[field]));

/** The request body: only the fields that changed. */
export function patch(from: Values, to: Values): Schemas['LinkPatch'] {
	const { ios, ...android } = to.deep_links;
	const all: Record<Field, unknown> = {
		...to,
		url: complete(to.url),
		deep_links: { ios: ios.trim() || null, android: replaced(android) },
		not_before: fromField(to.not_before) ?? null,
		not_after: fromField(to.not_after) ?? null,
		quota: quotaOf(to.quota) ?? null,
		split: to.split.length ? { targets: to.split } : null,
		preview: replaced(to.preview),
		utm: replaced(to.utm),
		password: to.password || null,
	};
	return Object.fromEntries(differing(from, to).map((field) => [field, all[field]]));
}

/** Changes by two people to the same version. */
export interface Conflict {
	theirs: Values;
	/** Fields that both changed, to different values. */
	both: Field[];
	/** Fields that only one of them changed. */
	mine: Field[];
	their: Field[];
}

export function compare(base: Values, mine: Values, theirs: Values): Conflict {
	const changed = differing(base, mine);
	const their = differing(base, theirs);
	const both = changed.filter((field) => their.includes(field) && !same(mine[field], theirs[field]));
	return {
		theirs,
		both,
		mine: changed.filter((f) => !their.includes(f)),
		their: their.filter((f) => !changed.includes(f)),
	};
}

/** Their version, with the fields that only I changed and those in keep. */
export const merge = (conflict: Conflict, mine: Values, keep: Field[]): Values =>
	({
		...conflict.theirs,
		...Object.fromEntries([...conflict.mine, ...keep].map((field) => [field, mine[field]])),
	}) as Values;
