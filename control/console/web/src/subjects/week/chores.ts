// What Today asks somebody who runs groups to do. Results ask too, before they say that nothing needs attention.
import { api, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import { session } from '../../app/session.svelte';
import { accessOf, byName, dueOf, type LiveCode } from '../group/groups';
import { groupsOf, postIn, type Group, type Shown, type Week } from './week';

/** What the chores follow from. */
export interface Agenda {
	weeks: Week[];
	groups: Group[];
	codes: LiveCode[];
	/** Partners with orders that wait for a decision. */
	undecided: Schemas['OwedBody'][];
}

export const emptyAgenda: Agenda = { weeks: [], groups: [], codes: [], undecided: [] };

/** Reads the agenda. What cannot be read stays as it was; complete says that everything about groups could be. */
export async function readAgenda(old: Agenda): Promise<{ agenda: Agenda; complete: boolean; error: unknown }> {
	const judges = session.may('list-commissions') && session.may('judge-commission');
	const [care, programme, live, owed] = await Promise.all([
		settle(api.GET('/v1/care')),
		settle(api.GET('/v1/weeks')),
		settle(api.GET('/v1/live-codes')),
		judges ? settle(api.GET('/v1/commissions')) : undefined,
	]);
	const groupsError = care.error ?? programme.error ?? live.error;
	const agenda = {
		weeks: programme.data?.weeks ?? old.weeks,
		groups: byName(care.data?.groups ?? old.groups),
		codes: live.data?.live_codes ?? old.codes,
		undecided: owed?.data?.partners?.filter((partner) => partner.undecided) ?? old.undecided,
	};
	return { agenda, complete: !groupsError, error: groupsError ?? owed?.error };
}

/** Tells the post of an entry in a group from all others. */
export const postKey = (entry: Shown, group: Group): string => `${entry.post} ${group.from}`;

/** Today's chores: how many there are in all, how many are left, and those of each kind. */
export function choresOf({ weeks, groups, codes, undecided }: Agenda) {
	const entries = weeks
		.filter((week) => week.open)
		.flatMap((week) =>
			(week.entries ?? [])
				.filter((entry) => entry.today)
				.map((entry) => ({ week, entry, ...groupsOf(week, groups) })),
		);
	const posts = entries.flatMap(({ entry, groups: receivers }) =>
		receivers.map((group) => ({
			key: postKey(entry, group),
			done: postIn(entry, group) ?? !session.may('record-week-post'),
		})),
	);
	const isOpen = (group: Group) =>
		codes.some((code) => code.domain === group.domain && code.slug === group.slug && accessOf(code) === 'open');
	const quiet = groups.filter((group) => group.suggest && isOpen(group));
	const due = dueOf(codes);
	const all = posts.length + due.length + quiet.length + undecided.length;
	return { entries, posts, due, quiet, all, left: all - posts.filter((post) => post.done).length };
}
