import type { Schemas } from '../../api/client';
import { partnerWords as w } from './partnerWords';

/** What a line of a statement is. A refund of less than nothing gives back one whose import was undone. */
export function kindOf({ refund, value }: Schemas['Line']): string {
	if (!refund) {
		return w().order;
	}
	return value < 0 ? w().refundUndone : w().refund;
}
