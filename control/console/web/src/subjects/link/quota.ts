// Parses click limits such as 1,000 or １０００.
import type { Schemas } from '../../api/client';
import { common } from '../../text/common';

const plain = (text: string): string => text.normalize('NFKC').replace(/[\s,'’]/g, '');

/** The link's quota; undefined: no limit. Invalid text is sent as it is, and the API rejects it. */
export function quotaOf(text: string): Schemas['Quota'] | undefined {
	const visits = wrongQuota(text) ? text : Number(plain(text));
	return visits ? { visits: visits as number } : undefined;
}

/** The error for an invalid limit; undefined: it is valid. */
export const wrongQuota = (text: string): string | undefined =>
	/^\d*$/.test(plain(text)) ? undefined : common().notNumber;
