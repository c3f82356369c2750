// Passes requests to origins in Node, whose fetch can neither set Host nor leave a body as it is.
import http from 'node:http';
import https from 'node:https';
import { type Duplex, pipeline } from 'node:stream';
import { type Answer, type Bytes, type Header, linesOf, mayRepeat, pairs, patienceOf } from './message.mjs';
import { MAX_SENDS, signsIn } from './message.mjs';

export class Impatience extends Error {}
/** No connection was made, so the server has not seen the request. */
class Unreachable extends Error {}

/** Returns headers as Node writes them: names and values by turns, with a character for each byte. */
export function raw(headers: Header[]): string[] {
	return headers.flatMap(([name, value]) => [name, Buffer.from(value).toString('latin1')]);
}

/**
 * A connection that is being signed in waits here for the visitor's response to the origin's challenge. It is closed
 * after any other answer, because a proxy may send the next visitor's request over the same socket.
 */
const challenged = new WeakMap<Duplex, { origin: string; agent: http.Agent }>();
const CHALLENGE_TIMEOUT = 30_000;

/** Returns an agent whose connection no other request has. */
function takeAgent(visitor: Duplex, url: URL): http.Agent {
	const waiting = challenged.get(visitor);
	challenged.delete(visitor);
	if (waiting?.origin === url.origin) return waiting.agent;
	return new (url.protocol === 'https:' ? https : http).Agent({ keepAlive: true, timeout: CHALLENGE_TIMEOUT });
}

function settleAgent(visitor: Duplex, url: URL, agent: http.Agent, answered: http.IncomingMessage): void {
	const hasToken = /\b(ntlm|negotiate|nego2|kerberos) [^\s,]/i.test(answered.headers['www-authenticate'] ?? '');
	if (answered.statusCode === 401 && hasToken) challenged.set(visitor, { origin: url.origin, agent });
	else answered.on('close', () => agent.destroy());
}

type Message = http.IncomingMessage;

/** Returns the beginning of the first answer that a server has. The body is the request's, if that has been read. */
export async function askOrigin(request: Message, answer: Answer, body?: Bytes): Promise<Message> {
	const hasBody = Number(request.headers['content-length']) > 0 || 'transfer-encoding' in request.headers;
	let sendsLeft = mayRepeat(request.method ?? '', hasBody && !body) ? MAX_SENDS : 1;
	let failure: unknown;
	for (const server of answer.origin.urls) {
		try {
			return await askServer(new URL(server), request, answer, hasBody ? body : new Uint8Array());
		} catch (error) {
			if (!(error instanceof Unreachable)) sendsLeft--;
			if (sendsLeft === 0 || error instanceof Impatience) throw error;
			failure = error;
		}
	}
	throw failure;
}

function askServer(url: URL, request: Message, answer: Answer, body?: Bytes): Promise<Message> {
	const headers = pairs(['Host', answer.origin.host, ...linesOf(answer)]);
	if (request.headers['transfer-encoding']) headers.push(['Transfer-Encoding', 'chunked']);
	const options = { method: request.method, path: request.url, headers: raw(headers), timeout: patienceOf(answer) };
	const protocol = url.protocol === 'https:' ? https : http;
	const agent = headers.some(signsIn) ? takeAgent(request.socket, url) : undefined;
	const passed = protocol.request(url, { ...options, agent });
	if (agent) passed.on('response', (answered) => settleAgent(request.socket, url, agent, answered));
	return new Promise((resolve, reject) => {
		passed.on('timeout', () => passed.destroy(new Impatience('it has taken too long')));
		let isSent = false;
		passed.on('error', (error) => reject(isSent ? error : new Unreachable(error.message)));
		passed.on('response', (answered) => {
			passed.setTimeout(0);
			resolve(answered);
		});
		passed.on('upgrade', (answered, tunnel, head) => {
			tunnel.setTimeout(0).unshift(head);
			resolve(answered);
		});
		request.on('error', (error) => passed.destroy(error));
		const send = (): void => {
			isSent = true;
			if (body) passed.end(body);
			else request.pipe(passed);
		};
		passed.on('socket', (socket) => (socket.connecting ? socket.once('connect', send) : send()));
	});
}

/** Sends the origin's answer to the visitor, with other headers. */
export function relay(answered: Message, headers: Header[], response: http.ServerResponse): void {
	const status = answered.statusCode ?? 502;
	response.writeHead(status, headers.flat());
	if (status !== 101 || !response.socket) {
		pipeline(answered, response, ignore);
		return;
	}
	response.flushHeaders();
	const visitor: Duplex = response.socket;
	pipeline(visitor, answered.socket, ignore);
	pipeline(answered.socket, visitor, ignore);
}

/** A pipeline that fails closes both its ends, and there is nobody left to tell. */
function ignore(): void {}
