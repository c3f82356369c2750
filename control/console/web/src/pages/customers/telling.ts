// Finds what says who somebody is: phone numbers, addresses for e-mail and numbers of identity cards, however people write
// them. In doubt a number is one of these.

/** How numbers are read that do not say what they are. */
export interface Reading {
	/** The country's code of phone numbers that have none; empty: not known. */
	country: string;
	/** Long numbers are the shop's own ids. */
	own: boolean;
}

/** What spreadsheets make of long numbers: many have the same. */
export const rounded = /^\d([.,]\d+)?e\+\d+$/i;
/** What stands in tables for nobody; also numbers with an extension, which marketplaces lend to many buyers. */
export const nobody =
	/\*|^([-–—/.]+|无|未知|n\/?a|null|none)$|(?:\d\W*){7}(?:转|轉|分机|分機|ext|x|#|durchwahl)\w*[\s.:]*\d{1,6}$|(?<!\d)1[3-9]\d{9}\s*[-,]\s*\d{1,6}$/i;
/** Keyed hashes, UUIDs and the like, and numbers that are too long for a phone. */
const machine = /^(?=.*\d[a-f]+\d)[\da-f-]{24,}$|^(?!\d{18}$)\d{16,}$/i;
const mail = /[^\s<>()[\]:;,"']+@[^\s<>()[\]:;,"']+\.[^\s<>()[\]:;,"']+/;
/** One or more mobile phones in China. */
const mobile = /^(?:\+?86)?(1[3-9]\d{9})(?:(?:86)?1[3-9]\d{9})*$/;

/** Whether a number without a country's code may be a phone in another country than home, or the shop's own id. */
export const doubtful = (name: string, home: string): boolean => {
	const read = (country: string) => telling(name.normalize('NFKC'), { country, own: false });
	return !nobody.test(name) && read(home) !== read('');
};

/** What has to be hashed of what people call a customer. Undefined: it is an id; empty: a phone number from an unknown country. */
export function telling(name: string, { country, own }: Reading): string | undefined {
	const text = name.replace(/\.0$|\(0\)/g, '');
	if (/@|(?!\d)\p{Nd}/u.test(text)) {
		// also digits of other scripts
		return (mail.exec(text)?.[0] ?? text).toLowerCase();
	}
	const written = [
		...(text.match(/\+?\d(?:[^\p{L}\p{N}+]*\d)*(?:x(?!\p{L}))?/giu) ?? []),
		...(text.match(/\d{11,}/g) ?? []),
	];
	const numbers = machine.test(text)
		? []
		: written.map((n) =>
				n
					.replace(/[^+\dx]/gi, '')
					.replace(/^00(?=[1-9]\d{8})/, '+')
					.replace(/(?<!^\d{17})x$/i, '')
					.toLowerCase(),
			);
	for (const n of numbers) {
		const chinese = country !== '1' || own ? mobile.exec(n)?.[1] : undefined; // Americans write 1 310 555 0123
		if (chinese || /^\+\d{7,}$|^\d{17}[\dx]$/.test(n)) {
			return chinese ? `+86${chinese}` : n;
		}
	}
	const long = numbers.find((n) => !n.startsWith('000') && n.length >= (/^[\w-]*[a-z][\w-]*$/i.test(text) ? 9 : 7)); // ids such as V2036001 are shorter
	if (!long || (own && /^(?!0[1-9])[\w-]+$/.test(text))) {
		return undefined;
	}
	return (
		country && (long.length > 10 && long.startsWith(country) ? `+${long}` : `+${country}${long.replace(/^0/, '')}`)
	);
}
