// An invitation that is put aside while a group is created for it.
import { keep, recall } from '../../app/draft';
import type { Tier } from './words';

interface Invitation {
	tier: Tier;
	/** Undefined: the suggested one. */
	text?: string | undefined;
}

export const recallInvitation = (): Invitation => recall<Invitation>('invitation', { tier: 'key' });
export const keepInvitation = (invitation: Invitation): void => keep('invitation', invitation);

/** Returns the text that was put aside for a tier, once. */
export function takeInvitation(tier: Tier): string | undefined {
	const kept = recallInvitation();
	keep('invitation', undefined);
	return kept.tier === tier ? kept.text : undefined;
}
