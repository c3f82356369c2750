// Idempotency keys. A change that is retried because its response was lost is applied once: the
// retry reuses the key of the first request. Once something else has changed the same thing, the same
// request is a new change, and gets a new key: the server would only repeat its first response.
import type { Middleware } from 'openapi-fetch';

const header = 'Idempotency-Key';
/** How long a retry reuses the key, in ms. */
const lifetime = 5 * 60_000;

/** A key for a new change. The middleware replaces it when the same request is still unanswered. */
export const onceKey = (): string =>
	Array.from(crypto.getRandomValues(new Uint8Array(16)), (b) => b.toString(16).padStart(2, '0')).join('');

/** What a request changes. */
interface Change {
	method: string;
	/** The first part of the path, such as webhooks. */
	kind: string;
	/** Empty: something new, or several at once. */
	name: string;
}

/** Paths that change links. */
const ofLinks = ['links', 'live-codes', 'weeks', 'edits', 'trash'];

function changeOf({ method, url }: Request): Change {
	const [, , kind = '', ...names] = new URL(url).pathname.split('/');
	if (!ofLinks.includes(kind)) {
		return { method, kind, name: names[0] ?? '' };
	}
	return {
		method,
		kind: kind === 'edits' ? kind : 'links',
		name: kind !== 'edits' && names.length > 1 ? names.slice(0, 2).join('/') : '',
	};
}

/** Whether a change can have altered the result of an earlier one. */
function affects(later: Change, earlier: Change): boolean {
	if (later.kind === 'edits') {
		return earlier.kind === 'links';
	}
	return later.kind === earlier.kind && (earlier.name ? later.name === earlier.name : later.method === 'DELETE');
}

/** A request that may have been applied. */
interface Unanswered {
	key: string;
	change: Change;
	at: number;
}
/** By method, URL, If-Match and body. */
const unanswered = new Map<string, Unanswered>();
const asked = new WeakMap<Request, string>();
/** Requests that repeat an unanswered one. */
const repetitions = new WeakSet<Request>();

/** Whether a response says that nothing was changed, although an earlier request with its key may still change it. */
async function overtakes(request: Request, response: Response): Promise<boolean> {
	if (!repetitions.has(request) || response.status !== 409 || response.headers.has('Suodi-Recorded')) {
		return false;
	}
	return (await response.clone().text()).includes('urn:suodi:problem:needs-confirmation');
}

const unknownOutcome = (): Response =>
	new Response(JSON.stringify({ type: 'urn:suodi:problem:outcome-unknown', status: 503 }), {
		status: 503,
		headers: { 'Content-Type': 'application/problem+json' },
	});

export const once: Middleware = {
	async onRequest({ request }) {
		const key = request.headers.get(header);
		if (!key) {
			return;
		}
		const what = [request.method, request.url, request.headers.get('If-Match'), await request.clone().text()].join(
			'\n',
		);
		const first = unanswered.get(what);
		const now =
			first && Date.now() - first.at < lifetime ? first : { key, change: changeOf(request), at: Date.now() };
		request.headers.set(header, now.key);
		unanswered.set(what, now);
		asked.set(request, what);
		if (now === first) {
			repetitions.add(request);
		}
	},
	async onResponse({ request, response }) {
		const what = asked.get(request);
		if (what === undefined || response.status >= 500) {
			return;
		}
		unanswered.delete(what);
		if (!response.ok) {
			return (await overtakes(request, response)) ? unknownOutcome() : undefined;
		}
		const change = changeOf(request);
		for (const [other, { change: earlier }] of unanswered) {
			if (affects(change, earlier)) {
				unanswered.delete(other);
			}
		}
	},
};
