import { valueName } from './names';

for (const [code, want] of [
	['zh-CN', 'Chinese (China)'],
	['de', 'German'],
	['e', 'e'],
] as const) {
	const got = valueName('language', code);
	if (got !== want) {
		throw new Error(`${code} is called ${got}`);
	}
}
