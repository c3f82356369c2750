import type { Domain } from '../../api/client';
import { siteFieldsOf, siteFormOf, wrongHeaderLine } from './site';

const fields = {
	origin: 'https://origin.example',
	origins: ['https://origin.example', 'http://10.0.0.6'],
	origin_host: 'www.shop.example',
	origin_health: '/healthz',
	origin_paths: [
		{ path: '/blog', origins: ['http://10.0.0.7', 'http://10.0.0.8'], host: 'blog.example', health: '' },
	],
	origin_name: 'shop.example',
	origin_ca: '-----BEGIN CERTIFICATE-----\n',
	origin_timeout_seconds: 5,
	origin_idle_seconds: 4,
	short_link_habits: true,
	drop_headers: ['Server', 'X-Powered-By'],
	error_page: '<h1>Back soon</h1>',
	headers: { Link: '<https://cdn.example>; rel=preconnect', 'X-A': 'b' },
	https_only: true,
	redirect_to: 'https://www.shop.example',
};
const form = siteFormOf({ name: 'shop.example', revision: '1.1', ...fields } as Domain);

const plain = siteFieldsOf({ ...form, origin: 'http://origin.example' });
const retired = siteFieldsOf({ ...form, origin: ' ' });
const removed = siteFieldsOf({ ...form, origin: ' ', others: '', paths: [] });

for (const [what, got, want] of [
	['an untouched form', siteFieldsOf(form), fields],
	['the certificate of a plain origin', [plain.origin_name, plain.origin_ca], ['', '']],
	['the settings of no origin', [removed.origin_timeout_seconds, removed.short_link_habits], [0, false]],
	['a retired first server', [retired.origins, retired.error_page], [['http://10.0.0.6'], fields.error_page]],
	['its servers', [removed.origins, removed.origin_paths, removed.error_page], [[], [], '']],
	['what needs no origin', [removed.https_only, removed.redirect_to], [true, fields.redirect_to]],
	['seconds that are not a number', siteFieldsOf({ ...form, seconds: '1m' }).origin_timeout_seconds, -1],
	['the wrong line of good headers', wrongHeaderLine('A: b\n\nC: d'), undefined],
	['a line without a colon', wrongHeaderLine('A: b\nDENY'), 'DENY'],
	['a repeated name', wrongHeaderLine('A: b\na: c'), 'a: c'],
] as const) {
	if (JSON.stringify(got) !== JSON.stringify(want)) {
		throw new Error(`${what}: ${JSON.stringify(got)}, want ${JSON.stringify(want)}`);
	}
}
