/** The id in the API for something that somebody named: marketing-chat for Marketing chat. Empty: the name has no Latin letters. */
export const idOf = (name: string): string =>
	name
		.toLowerCase()
		.normalize('NFKD')
		.replace(/\p{M}+/gu, '')
		.replace(/[^a-z0-9_]+/g, '-')
		.replace(/^[^a-z]+|-+$/g, '')
		.slice(0, 60);
