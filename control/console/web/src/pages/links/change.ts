// Bulk changes of links, with preview and undo.
import { api, onceKey, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';
import { fromField } from '../../text/local';
import { complete } from '../../subjects/link/address';
import type { Filter } from './list.svelte';

export type Verb = 'tag' | 'pause' | 'resume' | 'end' | 'move' | 'orders' | 'delete';
export type Edit = Schemas['EditBody'];
export type Job = Schemas['EditJob'];

/** The links to change: named ones, or all that match a filter. */
export interface Target {
	named: string[];
	/** Used instead of named; empty: all links. */
	filter?: Filter;
}

export interface Inputs {
	add: string[];
	remove: string[];
	end: string;
	/** The beginning of destinations that is replaced by to; empty: to is the whole destination. */
	from: string;
	to: string;
}

export function body(target: Target, verb: Verb, inputs: Inputs): Edit {
	const filter = Object.fromEntries(Object.entries(target.filter ?? {}).filter(([, value]) => value)) as Filter;
	const which: Edit = target.filter
		? Object.keys(filter).length
			? { links: filter }
			: { all: true }
		: { only: target.named };
	switch (verb) {
		case 'tag':
			return {
				...which,
				...(inputs.add.length ? { add: { tags: inputs.add } } : {}),
				...(inputs.remove.length ? { remove: { tags: inputs.remove } } : {}),
			};
		case 'pause':
			return { ...which, set: { state: 'paused' } };
		case 'resume':
			return { ...which, set: { state: 'active' } };
		case 'end':
			return { ...which, set: { not_after: fromField(inputs.end) ?? null } };
		case 'move':
			return inputs.from.trim()
				? { ...which, move: { from: inputs.from.trim(), to: inputs.to.trim() } }
				: { ...which, set: { url: complete(inputs.to) } };
		case 'orders':
			return { ...which, set: { click_parameter: 'sclid' } };
		case 'delete':
			return { ...which, delete: true };
	}
}

/** Whether the time in a field is in the past, which a date without its year does not show. */
export function hasPassed(local: string): boolean {
	const time = fromField(local);
	return time !== undefined && Date.parse(time) <= Date.now();
}

async function send(edit: Edit, dry: boolean): Promise<Job> {
	const { data, error } = await settle(
		api.POST('/v1/edits', {
			params: { query: dry ? { dry_run: true } : {}, header: dry ? {} : { 'Idempotency-Key': onceKey() } },
			body: edit,
		}),
	);
	if (!data) {
		throw error;
	}
	return data;
}

export const preview = (edit: Edit): Promise<Job> => send(edit, true);

/** Applies a preview. Links that have changed since are skipped. */
export const carryOut = (edit: Edit, shown: Job): Promise<Job> =>
	send(shown.as_of ? { ...edit, as_of: shown.as_of } : edit, false);

/** Undoes a change. Links whose same fields were changed again since are skipped. */
export async function undo(job: { id: string }): Promise<Job> {
	const { data, error } = await settle(
		api.POST('/v1/edits/{id}/undo', { params: { path: { id: job.id }, header: { 'Idempotency-Key': onceKey() } } }),
	);
	if (!data) {
		throw error;
	}
	return data;
}
