// Shared by the pages for groups.
import { api, onceKey, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import { groupWords as w } from './words';

export type LiveCode = Schemas['LiveCodeBody'];
export type Slot = Schemas['SlotBody'];
export type Preset = Schemas['PresetBody'];

/** The name of a kind of group: a preset's title, the built-in name, or the kind itself. */
export function kindName(kind: string, presets: Preset[]): string {
	const preset = presets.find((p) => p.name === kind);
	return preset?.title || w().kinds[kind] || kind;
}

/** Whether its end date has passed. */
export const isOver = (code: LiveCode): boolean => !!code.not_after && Date.parse(code.not_after) <= Date.now();

/** Whether visitors can join its groups, and if not, why. */
export function accessOf(code: LiveCode): 'open' | 'paused' | 'closed' | 'banned' {
	if (code.state === 'banned') {
		return 'banned';
	}
	return code.state === 'archived' || isOver(code) ? 'closed' : code.state === 'paused' ? 'paused' : 'open';
}

/** Whether visitors cannot join its groups anymore. */
export const isClosed = (code: LiveCode): boolean => ['closed', 'banned'].includes(accessOf(code));

export const nameOf = (code: Pick<LiveCode, 'title' | 'slug'>): string => code.title || code.slug;

/** The space of a role for a live code. For a code in no space it is the code's address, until the role is saved. */
export const spaceOf = (code: Pick<LiveCode, 'domain' | 'slug' | 'space'>): string =>
	code.space || `${code.domain}/${code.slug}`;

/** Live codes, or their groups, by the codes' names; the groups of one code stay in their order. */
export const byName = <T extends Pick<LiveCode, 'title' | 'slug'>>(all: T[]): T[] =>
	[...all].sort((a, b) => nameOf(a).localeCompare(nameOf(b), undefined, { numeric: true }));

/** The address of the page that replaces a group's code. */
export const slotPath = (code: Pick<LiveCode, 'domain' | 'slug'>, slot: Pick<Slot, 'id'>): string =>
	`/groups/${code.domain}/${encodeURIComponent(code.slug)}/${slot.id}`;

/** The address of the form in which groups are added to a live code. */
export const editPath = (code: Pick<LiveCode, 'domain' | 'slug'>): string =>
	`/groups?${new URLSearchParams({ edit: `${code.domain}/${code.slug}` })}`;

/** The groups that need a code, or a new one. */
export const dueOf = (codes: LiveCode[]): { code: LiveCode; slot: Slot }[] =>
	byName(codes)
		.filter((code) => accessOf(code) === 'open')
		.flatMap((code) => (code.slots ?? []).filter((slot) => slot.due).map((slot) => ({ code, slot })));

/** How many groups need a new code, and how many are nearly full: for those, a new code would not help. */
export function countDue(codes: { slots?: Pick<Slot, 'due' | 'crowded'>[] | null }[]) {
	const due = codes.flatMap((code) => code.slots ?? []).filter((slot) => slot.due);
	const crowded = due.filter((slot) => slot.crowded).length;
	return { codes: due.length - crowded, crowded };
}

/** Undoes the change of a live code that produced an ETag, unless it has changed since. Returns the
 * error, if any. */
export async function takeBack({ domain, slug }: LiveCode, etag: string): Promise<unknown> {
	const { error } = await settle(
		api.POST('/v1/links/{domain}/{slug}/undo', {
			params: { path: { domain, slug }, header: { 'If-Match': etag, 'Idempotency-Key': onceKey() } },
		}),
	);
	return error;
}
