import { hereDocument } from './quote';

for (const [text, end] of [
	['name: a', 'EOF'],
	['a\nEOF\nb', 'EOF2'],
	['EOF\nEOF2\n', 'EOF3'],
] as const) {
	if (hereDocument(text) !== `<<'${end}'\n${text}\n${end}\n`) {
		throw new Error(`${text}: ${hereDocument(text)} does not end with ${end}`);
	}
}
