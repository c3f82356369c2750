import { idOf } from './id';

for (const [name, want] of [
	['Marketing chat', 'marketing-chat'],
	['  Büro München! ', 'buro-munchen'],
	['team_1', 'team_1'],
	['2027 Spring', 'spring'],
	['市场群', ''],
] as const) {
	if (idOf(name) !== want) {
		throw new Error(`${name}: ${idOf(name)}, not ${want}`);
	}
}
