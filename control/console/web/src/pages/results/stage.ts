import type { Schemas } from '../../api/client';

export type Stage = 'soon' | 'live' | 'ended';

/** Where a campaign stands, in the time zone of its figures. */
export function stageOf(r: Schemas['Results']): Stage {
	const today = new Date(r.as_of).toLocaleDateString('sv', { timeZone: r.time_zone });
	return r.starts ? 'soon' : r.ends && today > r.ends ? 'ended' : 'live';
}
