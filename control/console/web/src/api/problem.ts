// Error messages for users.
import { network } from '../app/network.svelte';
import { session } from '../app/session.svelte';
import { common } from '../text/common';
import type { Problem } from './client';

const outcomeUnknown = 'urn:suodi:problem:outcome-unknown';
const slugReserved = 'urn:suodi:problem:slug-kept';
const unconfirmed = 'urn:suodi:problem:needs-confirmation';

/** A message as a sentence of its own. */
export const sentence = (text: string): string => text.replace(/^[a-z]/, (first) => first.toUpperCase());

/** The message for a failed request: for the API's problem, or for what fetch threw. Keep the error and not
 * its message, which changes when the server or the session is back. */
export function errorMessage(error: unknown): string {
	const problem = error as Problem | undefined;
	if (problem?.type === outcomeUnknown) {
		return common().unknownOutcome;
	}
	if (problem?.status === 401) {
		return session.resumed && !session.expired ? common().signedInAgain : common().signedOut;
	}
	if (problem?.status === 403) {
		return session.me?.kind === 'user'
			? sentence(problem.detail ?? common().notYours)
			: `${common().forbidden} ${problem.detail ?? ''}`;
	}
	if (problem?.status === 412) {
		return common().changed;
	}
	return sentence(problem?.detail ?? (network.recovered ? common().reachable : common().unreachable));
}

/** Whether the request may have been applied without a response. Only requests with an idempotency
 * key can then be retried without checking. */
export function unanswered(error: unknown): boolean {
	const problem = error as Problem | undefined;
	return problem?.type === outcomeUnknown || problem?.detail === undefined;
}

/** The problem's message for a field of the body, as a sentence of its own; undefined: it has none. */
export const fieldError = (error: unknown, field: string): string | undefined => {
	const found = (error as Problem | undefined)?.errors?.find((e) => e.location === `body.${field}`)?.message;
	return found && sentence(found);
};

/** Like fieldError, but also for an item or a part of the field. */
export function partError(error: unknown, field: string): string | undefined {
	const isInField = (location = '') => ['.', '['].some((next) => `${location}.`.startsWith(`body.${field}${next}`));
	const found = (error as Problem | undefined)?.errors?.find((e) => isInField(e.location))?.message;
	return found && sentence(found);
}

/** Whether all that is wrong stands at these fields, so that nothing else has to be said. */
export const onlyAt = (error: unknown, fields: string[]): boolean => {
	const errors = (error as Problem | undefined)?.errors ?? [];
	return errors.length > 0 && errors.every((e) => fields.some((field) => e.location === `body.${field}`));
};

/** Whether something is wrong with a field or one of its parts. */
export const hasError = (error: unknown, field: string): boolean =>
	(error as Problem | undefined)?.errors?.some((e) => new RegExp(`^body\\.${field}\\b`).test(e.location ?? '')) ??
	false;

/** The link does not exist, but its slug is reserved: it is in the trash. */
export const isSlugReserved = (error: unknown): boolean => (error as Problem | undefined)?.type === slugReserved;

/** The change is made only when it is requested again with a confirmation. */
export const needsConfirmation = (error: unknown): boolean => (error as Problem | undefined)?.type === unconfirmed;

/** How the change that needs a confirmation would harm many visitors, in sentences. */
export const risksOf = (error: unknown): string[] =>
	((error as Problem | undefined)?.errors ?? [])
		.filter(({ location }) => location === 'visits')
		.map(({ message }) => sentence(message ?? ''));

export const statusOf = (error: unknown): number => (error as Problem | undefined)?.status ?? 0;
