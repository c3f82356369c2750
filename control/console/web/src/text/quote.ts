/** Quotes a text as one shell argument. */
export const quote = (text: string): string =>
	/^[\w./:@=-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`;

/** Quotes a text as a command's standard input. The word that ends it is one that the text does not contain. */
export function hereDocument(text: string): string {
	// A terminal may drop control characters from what is pasted, which would join what is around them.
	const letters = text.replace(/\W/g, '');
	let end = 'EOF';
	for (let n = 2; letters.includes(end); n++) {
		end = `EOF${n}`;
	}
	return `<<'${end}'\n${text}\n${end}\n`;
}
