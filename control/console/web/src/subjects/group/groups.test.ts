import { byName, countDue } from './groups';

const groups = [
	['Zeta', 'a', 1],
	['Mid 10', 'b', 2],
	['Mid 2', 'c', 3],
	['Mid 2', 'c', 4],
	['', 'alpha', 5],
] as const;
const got = byName(groups.map(([title, slug, n]) => ({ title, slug, n })))
	.map((g) => g.n)
	.join();
if (got !== '5,3,4,2,1') {
	throw new Error(`the groups are in the order ${got}`);
}

const counted = countDue([{ slots: [{ due: true }, { due: true, crowded: true }, { due: false }] }, {}]);
if (counted.codes !== 1 || counted.crowded !== 1) {
	throw new Error(`got ${JSON.stringify(counted)}, want one code to replace and one group that is nearly full`);
}
