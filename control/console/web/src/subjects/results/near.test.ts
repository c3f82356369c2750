import { near, searches } from './near';

const wrong: string[] = [];
const expect = (what: string, got: unknown, want: unknown) =>
	JSON.stringify(got) === JSON.stringify(want) ||
	wrong.push(`${what}: ${JSON.stringify(got)}, not ${JSON.stringify(want)}`);

for (const [a, b, want] of [
	['spring', 'sprign', true],
	['spring', 'sprng', true],
	['spring', 'springg', true],
	['spring', 'sprinh', true],
	['spring', 'spirng', true],
	['teapots', 'tepaots', true],
	['新茶上市', '新茶上巿', true],
	['spring', 'spring', false],
	['spring', 'summer', false],
	['spring', 'srping2', false],
	['poster-1', 'poster-2', false],
	['tea', 'ten', false],
	['menu', 'live', false],
] as const) {
	expect(`${a} and ${b}`, near(a, b), want);
	expect(`${b} and ${a}`, near(b, a), want);
	expect(`${a} found for ${b}`, searches(b).some((q) => a.includes(q)) || !want, true);
	expect(`${b} found for ${a}`, searches(a).some((q) => b.includes(q)) || !want, true);
}
if (wrong.length) {
	throw new Error(wrong.join('\n'));
}
