// Drafts, stored in the browser until they are sent: they survive a closed page, an expired
// session and a lost connection.

/** Reads the draft with a name; empty replaces what is missing or cannot be parsed. */
export function recall<T extends object>(name: string, empty: T): T {
	try {
		return { ...empty, ...(JSON.parse(localStorage.getItem(name) ?? '{}') as Partial<T>) };
	} catch {
		return { ...empty };
	}
}

export function keep(name: string, value: object | undefined): void {
	try {
		if (value) {
			localStorage.setItem(name, JSON.stringify(value));
		} else {
			localStorage.removeItem(name);
		}
	} catch {
		// Storage is disabled or full: the page works without drafts.
	}
}

/** What somebody has changed in a form and not sent. */
export interface Unsent {
	/** When it was last changed, in ms. */
	at: number;
	/** The fields that were changed, and what they held before. */
	typed: Record<string, unknown>;
	before: Record<string, unknown>;
}

/** The forms' drafts share one entry, so that old ones are found, and all can go when somebody signs out. */
const formsKey = 'drafts';
/** How long a form's draft is kept, in ms. */
const lifetime = 7 * 86_400_000;
/** Fields with such names are never stored, whatever a form hands in. */
const secretName = /password|secret/i;

function currentDrafts(): Record<string, Unsent> {
	const all = Object.entries(recall<Record<string, Unsent | null>>(formsKey, {}));
	const isCurrent = (entry: [string, Unsent | null]): entry is [string, Unsent] =>
		Date.now() - (entry[1]?.at ?? 0) < lifetime;
	return Object.fromEntries(all.filter(isCurrent));
}

export const readDraft = (form: string): Unsent | undefined => currentDrafts()[form];

/** Stores a form's draft; undefined drops it. */
export function writeDraft(form: string, draft: Unsent | undefined): void {
	keep(formsKey, { ...currentDrafts(), [form]: draft });
}

/** Work that takes many trips to a chat app. Unlike a draft it does not expire: it lasts until it is ended. */
const workKey = 'work';

export const recallWork = <T extends object>(name: string): T | undefined =>
	recall<Record<string, T>>(workKey, {})[name];

/** Stores work; undefined ends it. */
export function keepWork(name: string, work: object | undefined): void {
	keep(workKey, { ...recall(workKey, {}), [name]: work });
}

export function dropDrafts(): void {
	keep(formsKey, undefined);
	keep(workKey, undefined);
}

export const sameValue = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** The draft of a form that began with some values and now has others; undefined: there is nothing to keep. */
export function draftOf(began: object, now: object): Unsent | undefined {
	const before = began as Record<string, unknown>;
	const changed = Object.entries(now).filter(([name, value]) => !sameValue(value, before[name]));
	const withoutSecrets = (name: string, value: unknown) => (secretName.test(name) ? undefined : value);
	const stored = (fields: [string, unknown][]) =>
		JSON.parse(JSON.stringify(Object.fromEntries(fields), withoutSecrets)) as Record<string, unknown>;
	const typed = stored(changed);
	if (!Object.keys(typed).length) {
		return undefined;
	}
	return { at: Date.now(), typed, before: stored(changed.map(([name]) => [name, before[name]])) };
}
