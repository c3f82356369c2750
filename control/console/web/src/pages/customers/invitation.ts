// An invitation that is put aside while a group is created for it.
import { keep, recall } from '../../app/draft';
import type { Tier } from './words';

interface Invitation {
	tier: Tier;
	/** Undefined: the suggested one. */
	text?: string | undefined;
}

export const recallInvitation = (): Invitation => recall<Invitation>('invitation', { tier: 'key' });
export const keepInvitation = (invitation: Invitation | undefined): void => keep('invitation', invitation);
