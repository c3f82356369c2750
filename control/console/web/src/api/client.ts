// The API client, with types generated from the OpenAPI document. The session cookie authenticates it.
import createClient, { type Middleware } from 'openapi-fetch';
import type { components, paths } from '../generated/api';
import { example } from '../app/example.svelte';
import { network } from '../app/network.svelte';
import { session } from '../app/session.svelte';
import { language } from '../text/language.svelte';
import { once } from './once';

export { onceKey } from './once';

export type Schemas = components['schemas'];
export type Link = Schemas['LinkBody'];
export type Platform = Schemas['PlatformBody'];
export type Domain = Schemas['DomainBody'];
export type Problem = Schemas['ErrorModel'];

const watch: Middleware = {
	onRequest({ request }) {
		request.headers.set('Accept-Language', language.code === 'zh' ? 'zh-CN' : 'en');
	},
	onResponse({ response, request }) {
		if (response.status >= 502 && !response.headers.get('Content-Type')?.includes('json')) {
			network.failed(); // Only a proxy has answered.
			return;
		}
		network.answered();
		const shown =
			response.headers.has('Suodi-Example') ||
			(example.shown && (!response.ok || /\/v1\/(example|sessions)/.test(request.url)));
		if (example.shown && !shown) {
			// it has ended, but the page still has its links
			location.replace('/');
		}
		example.shown = shown;
		// 401 may mean that a password in the request was wrong: the old one beside a new one, or that of a shared page.
		const proves =
			(request.method === 'PATCH' && request.url.endsWith('/v1/me')) || request.url.endsWith('/v1/shares/read');
		if (response.status === 401 && !request.headers.has('Authorization') && !proves) {
			session.ended();
		}
	},
	onError() {
		network.failed();
	},
};

export const api = createClient<paths>({ baseUrl: location.origin });
api.use(once, watch);
