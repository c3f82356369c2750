import { day } from './format';
import { language } from './language.svelte';
import { fromField, toField } from './local';

const wrong: string[] = [];
const expect = (what: string, got: unknown, want: unknown) =>
	got === want || wrong.push(`${what}: ${got}, not ${want}`);

for (const [zone, field, time] of [
	['Europe/Berlin', '2027-07-01T12:00', '2027-07-01T10:00:00.000Z'],
	['Europe/Berlin', '2027-03-28T09:00', '2027-03-28T07:00:00.000Z'], // summer time began that night
	['America/New_York', '2027-11-07T12:00', '2027-11-07T17:00:00.000Z'],
	['Asia/Shanghai', '2027-01-01T00:30', '2026-12-31T16:30:00.000Z'],
] as const) {
	language.follow({ time_zone: zone });
	expect(`${field} in ${zone}`, fromField(field), time);
	expect(`${time} in ${zone}`, toField(time), field);
	expect(`a date in ${zone}`, day('2099-03-24').replaceAll('\u00a0', ' '), '24 March 2099');
}
language.follow({ time_zone: 'Nowhere/Yet' });
expect('an unknown zone', language.zone, undefined);
language.follow({ language: 'zh' });
expect('the user’s language', language.code, 'zh');
language.choose('en');
language.follow({ language: 'zh' });
expect('the language chosen on this device', language.code, 'en');
if (wrong.length) {
	throw new Error(wrong.join('\n'));
}
