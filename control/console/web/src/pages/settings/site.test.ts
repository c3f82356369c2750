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

test('an untouched form changes nothing', () => {
	expect(siteFieldsOf(form)).toEqual(fields);
});

test('hidden fields are not sent', () => {
	expect(siteFieldsOf({ ...form, origin: 'http://origin.example' })).toMatchObject({
		origin_name: '',
		origin_ca: '',
	});
	expect(siteFieldsOf({ ...form, origin: ' ' })).toMatchObject({
		origin_timeout_seconds: 0,
		short_link_habits: false,
	});
});

test('no line and no number is dropped silently', () => {
	expect(wrongHeaderLine('A: b\n\nC: d')).toBeUndefined();
	expect(wrongHeaderLine('A: b\nDENY')).toBe('DENY');
	expect(wrongHeaderLine('A: b\na: c')).toBe('a: c');
	expect(siteFieldsOf({ ...form, seconds: '1m' }).origin_timeout_seconds).toBe(-1);
});
