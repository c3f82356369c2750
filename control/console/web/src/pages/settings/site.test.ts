import type { Domain } from '../../api/client';
import { siteFieldsOf, siteFormOf, wrongHeaderLine } from './site';

const fields = {
	origin: 'https://origin.example',
	origin_name: 'shop.example',
	origin_ca: '-----BEGIN CERTIFICATE-----\n',
	origin_timeout_seconds: 5,
	short_link_habits: true,
	headers: { Link: '<https://cdn.example>; rel=preconnect', 'X-A': 'b' },
};
const form = siteFormOf({ name: 'shop.example', revision: '1.1', ...fields } as Domain);

const plain = siteFieldsOf({ ...form, origin: 'http://origin.example' });
const removed = siteFieldsOf({ ...form, origin: ' ' });

for (const [what, got, want] of [
	['an untouched form', siteFieldsOf(form), fields],
	['the certificate of a plain origin', [plain.origin_name, plain.origin_ca], ['', '']],
	['the settings of no origin', [removed.origin_timeout_seconds, removed.short_link_habits], [0, false]],
	['seconds that are not a number', siteFieldsOf({ ...form, seconds: '1m' }).origin_timeout_seconds, -1],
	['the wrong line of good headers', wrongHeaderLine('A: b\n\nC: d'), undefined],
	['a line without a colon', wrongHeaderLine('A: b\nDENY'), 'DENY'],
	['a repeated name', wrongHeaderLine('A: b\na: c'), 'a: c'],
] as const) {
	if (JSON.stringify(got) !== JSON.stringify(want)) {
		throw new Error(`${what}: ${JSON.stringify(got)}, want ${JSON.stringify(want)}`);
	}
}
