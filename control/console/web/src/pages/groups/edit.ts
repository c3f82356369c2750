// The form for a live code. Saving keeps codes and member counts that staff changed meanwhile.
import type { Link, Schemas } from '../../api/client';
import type { Preset } from '../../subjects/group/groups';

type Slot = Schemas['Slot'];

/** A group in the form. */
export interface FormSlot {
	/** The group's id; negative for a new one. */
	id: number;
	name: string;
	topic: string;
	/** The unit of limit: size for members in total, daily for visitors per day. */
	by: string;
	limit: string;
}

export interface Form {
	title: string;
	notice: string;
	rules: string;
	welcome: string;
	url: string;
	kind: string;
	next: string;
	slots: FormSlot[];
}

/** Whether it leads to its bare domain, by any scheme and port. */
function isHome(link: Link): boolean {
	const [to, here] = [new URL(link.url, link.short_url), new URL(link.short_url)];
	return to.hostname === here.hostname && to.pathname === '/';
}

export const toForm = (link: Link): Form => ({
	title: link.title,
	notice: link.live?.notice ?? '',
	rules: link.live?.rules ?? '',
	welcome: link.live?.welcome ?? '',
	url: isHome(link) ? '' : link.url, // which stands for none
	kind: link.live?.kind ?? '',
	next: link.live?.next ?? '',
	slots: (link.live?.slots ?? []).map((s) => ({
		id: s.id ?? 0,
		name: s.name ?? '',
		topic: s.topic ?? '',
		by: s.daily ? 'daily' : 'size',
		limit: String(s.daily || s.size || ''),
	})),
});

/** The stored group with the form's values. */
function slot(t: FormSlot, stored: Slot | undefined): Slot {
	const limit = Number(t.limit) || 0;
	const limits = t.by === 'daily' && limit ? { daily: limit, size: 0, members: 0 } : { daily: 0, size: limit };
	return { ...stored, name: t.name, topic: t.topic, ...limits };
}

/** The patch that applies the form to a live code. Groups that others added meanwhile are kept, and
 * those that they removed stay removed. */
export function toPatch(t: Form, link: Link, presets: Preset[]): Schemas['LinkPatch'] {
	const stored = link.live?.slots ?? [];
	const slots = t.slots
		.filter((s) => s.id < 0 || stored.some((one) => one.id === s.id))
		.map((s) =>
			slot(
				s,
				stored.find((one) => one.id === s.id),
			),
		);
	const added = stored.filter((one) => !t.slots.some((s) => s.id === one.id));
	const preset = presets.find((p) => p.name === t.kind);
	const kind =
		t.kind === (link.live?.kind ?? '')
			? {}
			: { kind: t.kind, lasts: preset?.lasts ?? 0, pass: preset?.pass ?? false };
	return {
		title: t.title,
		url: t.url.trim(),
		live: {
			notice: t.notice,
			rules: t.rules,
			welcome: t.welcome,
			next: t.next,
			...kind,
			slots: [...slots, ...added],
		},
	};
}
