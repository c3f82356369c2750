// Formats a link's fields for histories and previews.
import type { Schemas } from '../../api/client';
import { catalog } from '../../catalog/catalog.svelte';
import { spaces } from '../../catalog/spaces.svelte';
import { escapeControls, listed, moment, number, percent } from '../../text/format';
import { words } from '../../text/language.svelte';
import { conditions } from './route';
import { fieldNames } from './fields.gen';
import { linksWords } from './listWords';

const names = words<Record<string, string>>(fieldNames);

const plain = words({
	en: { none: 'none', yes: 'yes', edited: (parts: string) => `changed${parts && `: ${parts}`}` },
	zh: { none: '无', yes: '有', edited: (parts: string) => (parts ? `改了${parts}` : '有改动') },
});

export const fieldName = (field: string): string => names()[field === 'password' ? 'has_password' : field] ?? field;

/** Formats a field's value as plain text, whatever its type. */
export function show(field: string, value: unknown): string {
	if (
		value === null ||
		value === undefined ||
		value === '' ||
		value === false ||
		(Array.isArray(value) && value.length === 0)
	) {
		return plain().none;
	}
	if (value === true) {
		return plain().yes;
	}
	if (field === 'space') {
		return spaces.title(String(value));
	}
	if (field === 'state') {
		return linksWords().states[String(value)] ?? String(value);
	}
	if ((field === 'not_before' || field === 'not_after') && typeof value === 'string') {
		return moment(value);
	}
	if ((field === 'guard' || field === 'allow') && Array.isArray(value)) {
		return listed(value.map((id) => catalog.name(String(id))));
	}
	if (field === 'routes' && Array.isArray(value)) {
		return (value as Schemas['LinkRoute'][])
			.map((route) => `${conditions(route.when)} → ${escapeControls(route.to)}`)
			.join('; ');
	}
	if (field === 'quota' && typeof value === 'object' && 'visits' in value) {
		return number(Number(value.visits));
	}
	if (field === 'split' && typeof value === 'object' && 'targets' in value) {
		const targets = (value as Schemas['Split']).targets ?? [];
		const sum = targets.reduce((all, target) => all + (target.weight ?? 0), 0);
		return escapeControls(
			targets.map((target) => `${percent((target.weight ?? 0) / (sum || 1))} → ${target.url}`).join('; '),
		);
	}
	if (field === 'preview' && typeof value === 'object' && 'title' in value) {
		return escapeControls(String(value.title));
	}
	if (field === 'utm' && typeof value === 'object') {
		return escapeControls(Object.values(value).filter(Boolean).join(' · ')) || plain().none;
	}
	if (field === 'deep_links' && typeof value === 'object') {
		const { android, ...others } = value as Schemas['DeepLinks'];
		return (
			escapeControls(
				Object.values({ ...others, ...android })
					.filter(Boolean)
					.join(' · '),
			) || plain().none
		);
	}
	if (field === 'click_parameter' && value === 'sclid') {
		return plain().yes;
	}
	if (field === 'week' && typeof value === 'object' && 'entries' in value) {
		return escapeControls((value as Schemas['Week']).entries?.map((entry) => entry.title).join(', ') ?? '');
	}
	if (field === 'page' && typeof value === 'object' && 'buttons' in value) {
		return escapeControls((value as Schemas['Page']).buttons?.map((button) => button.title).join(', ') ?? '');
	}
	if (field === 'live' && typeof value === 'object' && 'slots' in value) {
		return escapeControls((value as Schemas['Live']).slots?.map((slot) => slot.name).join(', ') ?? '');
	}
	if (Array.isArray(value) && value.every((v) => typeof v === 'string')) {
		return escapeControls(value.join(', '));
	}
	return escapeControls(typeof value === 'object' ? JSON.stringify(value) : String(value as string | number));
}

/** Names what changed within a live code, a week or a page if its values read the same before and after; otherwise, returns an empty text. */
export function editedIn(field: string, before: unknown, after: unknown): string {
	if (show(field, before) !== show(field, after)) {
		return '';
	}
	const parts = (value: unknown) =>
		(Object.values(value ?? {}).find(Array.isArray) ?? []) as { name?: string; title?: string }[];
	const was = parts(before).map((part) => JSON.stringify(part));
	return plain().edited(
		escapeControls(
			listed(
				parts(after)
					.filter((part) => !was.includes(JSON.stringify(part)))
					.flatMap((part) => part.name ?? part.title ?? []),
			),
		),
	);
}
