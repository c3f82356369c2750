// Passes requests to origins in Node, whose fetch can neither set Host nor leave a body as it is.
import http from 'node:http';
import https from 'node:https';
import { type Duplex, pipeline } from 'node:stream';
import { type Answer, type Bytes, type Header, linesOf, LISTS, pairs, patienceOf, signsIn } from './message.mjs';

export class Impatience extends Error {}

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

/** Returns the beginning of the origin's answer. The body is the request's, if that has been read. */
export function askOrigin(request: http.IncomingMessage, answer: Answer, body?: Bytes): Promise<http.IncomingMessage> {
	const url = new URL(answer.origin.url);
	const headers = pairs(['Host', answer.origin.host, ...linesOf(answer)]);
	if (request.headers['transfer-encoding']) headers.push(['Transfer-Encoding', 'chunked']);
	const options = { method: request.method, path: request.url, headers: raw(headers), timeout: patienceOf(answer) };
	const protocol = url.protocol === 'https:' ? https : http;
	const agent = headers.some(signsIn) ? takeAgent(request.socket, url) : undefined;
	const passed = protocol.request(url, { ...options, agent });
	if (agent) passed.on('response', (answered) => settleAgent(request.socket, url, agent, answered));
	return new Promise((resolve, reject) => {
		passed.on('timeout', () => passed.destroy(new Impatience('it has taken too long')));
		passed.on('error', reject);
		passed.on('response', (answered) => {
			passed.setTimeout(0);
			resolve(answered);
		});
		passed.on('upgrade', (answered, tunnel, head) => {
			tunnel.setTimeout(0).unshift(head);
			resolve(answered);
		});
		request.on('error', (error) => passed.destroy(error));
		if (body) passed.end(body);
		else request.pipe(passed);
	});
}

/** Sends the origin's answer to the visitor, with the headers of the domain and its rules. */
export function relay(answered: http.IncomingMessage, answer: Answer, response: http.ServerResponse): void {
	const status = answered.statusCode ?? 502;
	const replaced = answer.headers.filter(([name]) => !LISTS.includes(name)).map(([name]) => name.toLowerCase());
	if (status !== 101) replaced.push('connection', 'keep-alive', 'transfer-encoding', 'upgrade');
	const kept = pairs(answered.rawHeaders).filter(([name]) => !replaced.includes(name.toLowerCase()));
	response.writeHead(status, [...kept.flat(), ...raw(answer.headers)]);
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
