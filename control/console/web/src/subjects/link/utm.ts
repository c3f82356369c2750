// UTM parameters of a link, as the fields of a form.

export const utmParts = ['source', 'medium', 'campaign', 'term', 'content'] as const;
export type UTMValues = Record<(typeof utmParts)[number], string>;

/** The fields that are filled in; undefined: none is. */
export const filled = <T extends Record<string, string>>(fields: T): Partial<T> | undefined => {
	const given = Object.entries(fields).filter(([, value]) => value.trim());
	return given.length ? (Object.fromEntries(given) as Partial<T>) : undefined;
};

/** All fields for a change of a link, which keeps those that are left out; null: none is filled in. */
export const replaced = <T extends Record<string, string>>(fields: T): Record<string, string | null> | null =>
	filled(fields)
		? Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, value.trim() || null]))
		: null;
