import { editedIn } from './fields';

const groups = (notice: string, ...slots: [string, string][]) => ({
	notice,
	slots: slots.map(([name, url]) => ({ name, url })),
});
const before = groups('', ['One', 'a'], ['Two', 'b']);
for (const [after, want] of [
	[groups('', ['One', 'a'], ['Two', 'c']), 'changed: Two'],
	[groups('Hello', ['One', 'a'], ['Two', 'b']), 'changed'],
	[groups('', ['One', 'a']), ''],
] as const) {
	const got = editedIn('live', before, after);
	if (got !== want) {
		throw new Error(`${JSON.stringify(after)} reads "${got}" instead of "${want}"`);
	}
}
