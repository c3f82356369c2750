// The entry for Cloudflare Workers and workerd.
import { Edges } from './edges.mjs';
import { type Answer, type Bytes, failure, linesOf, mayRepeat, mayReplace, pairs, patienceOf } from './message.mjs';
import { MAX_SENDS, SHORT_BODY, signsIn, type Visit } from './message.mjs';
import { Shell } from './shell.mjs';
import module from './suodi-edge.wasm';

interface Bindings {
	SUODI_EDGES?: string;
	SUODI_TOKEN?: string;
}

type Incoming = Request & { cf?: Visit['place'] & { clientIp?: string } };

const shell = new Shell(module);
let edges: Edges | undefined;

export default {
	async fetch(request: Incoming, bindings: Bindings, context: { waitUntil(work: Promise<unknown>): void }) {
		if (!bindings.SUODI_EDGES || !bindings.SUODI_TOKEN) {
			console.error('suodi: set SUODI_EDGES, and the token by `npx wrangler secret put SUODI_TOKEN < token`');
			return respond(failure(503));
		}
		edges ??= new Edges(bindings.SUODI_EDGES.split(','), bindings.SUODI_TOKEN);
		const keep = (work: Promise<unknown>): void => context.waitUntil(work);
		const visit = new WorkerVisit(request);
		const answer = await shell.answer(visit, edges, keep);
		if (answer.kind === 'send') return respond(answer);

		const passed = await pass(visit, answer);
		if (typeof passed === 'number') {
			return respond(await shell.answerFailed(visit, answer.origin, passed, edges, keep));
		}
		if (!mayReplace(answer, passed.status)) return passed;
		const replacement = await shell.answer(visit, edges, keep, true);
		if (replacement.kind !== 'send') return passed;
		await passed.body?.cancel();
		return respond(replacement);
	},
};

class WorkerVisit implements Visit {
	readonly isEncrypted: boolean;
	readonly method: string;
	readonly host: string;
	readonly target: string;
	readonly address: string;
	readonly place: Visit['place'];
	readonly headers: Headers;
	/** The body, once it has been read. */
	body?: Bytes;

	constructor(readonly request: Incoming) {
		const { url, cf, headers } = request;
		const hostStart = url.indexOf('//') + 2;
		const hostEnd = url.indexOf('/', hostStart);
		this.isEncrypted = url.startsWith('https:');
		this.method = request.method;
		this.host = url.slice(hostStart, hostEnd);
		this.target = url.slice(hostEnd);
		// workerd knows its peer, with the port. On Cloudflare's network no visitor can send this header.
		this.address = cf?.clientIp?.replace(/^\[|\]?:\d+$/g, '') ?? headers.get('CF-Connecting-IP') ?? '0.0.0.0';
		this.place = cf;
		this.headers = headers;
	}

	async shortBody(): Promise<Bytes | undefined> {
		const size = Number(this.headers.get('Content-Length'));
		if (size > 0 && size <= SHORT_BODY) this.body ??= new Uint8Array(await this.request.arrayBuffer());
		return this.body;
	}
}

function respond({ status, headers, body }: Answer): Response {
	return new Response(body.length > 0 ? body : null, { status, headers });
}

/** Returns the answer of the first server that has one, or the status that says why there is none. */
async function pass(visit: WorkerVisit, answer: Answer): Promise<Response | number> {
	// This fetch does not tell whether a request has been sent.
	const isRepeatable = mayRepeat(visit.method, !visit.body && visit.request.body !== null);
	for (const server of answer.origin.urls.slice(0, isRepeatable ? MAX_SENDS : 1)) {
		const answered = await askServer(server, visit, answer);
		if (answered === 502) continue;
		if (answered === 504 || answered.status === 101) return answered;
		const { status, statusText, headers, body } = answered;
		const adapted = shell.adapt(answer.origin, status, answer.headers, headers);
		return new Response(body, { status, statusText, headers: adapted });
	}
	return 502;
}

async function askServer(server: string, visit: WorkerVisit, answer: Answer): Promise<Response | 502 | 504> {
	const impatience = new AbortController();
	const body = visit.body ?? visit.request.body;
	// The time of an upload is the visitor's, and the runtime does not tell when it has ended.
	const timer = visit.request.body ? undefined : setTimeout(() => impatience.abort(), patienceOf(answer));
	try {
		// This fetch lets nobody choose the Host, nor keep a connection from other visitors.
		const headers = pairs(linesOf(answer)).filter((header) => !signsIn(header));
		const options = { method: visit.method, headers, body, signal: impatience.signal };
		return await fetch(new URL(server).origin + visit.target, { ...options, redirect: 'manual' });
	} catch (error) {
		console.error(`suodi: the server ${server} of ${visit.host} has failed: ${error}`);
		return impatience.signal.aborted ? 504 : 502;
	} finally {
		clearTimeout(timer);
	}
}
