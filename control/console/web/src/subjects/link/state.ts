// A link's state, derived from its fields.
import type { Link } from '../../api/client';
import { day, daysUntil } from '../../text/format';
import { linksWords } from './listWords';

export interface Condition {
	kind: 'live' | 'paused' | 'ended' | 'soon' | 'broken';
	text: string;
}

/** Links that end within this many days are marked. */
const near = 7;

export function condition(link: Link): Condition {
	const w = linksWords();
	if (link.state !== 'active') {
		return { kind: link.state === 'paused' ? 'paused' : 'ended', text: w.states[link.state] ?? link.state };
	}
	if (link.not_after && Date.parse(link.not_after) <= Date.now()) {
		return { kind: 'ended', text: w.ended };
	}
	if (link.dead) {
		return { kind: 'broken', text: w.broken };
	}
	if (link.not_before && Date.parse(link.not_before) > Date.now()) {
		return { kind: 'soon', text: w.opens(day(link.not_before)) };
	}
	if (link.not_after && daysUntil(link.not_after) <= near) {
		return { kind: 'soon', text: w.soon(daysUntil(link.not_after)) };
	}
	return { kind: 'live', text: w.states.active ?? '' };
}
