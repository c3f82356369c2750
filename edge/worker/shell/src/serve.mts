// The entry for Node: node serve.mjs [--behind-proxy]. It reads settings.json and token from its own folder.
import { readFileSync } from 'node:fs';
import http from 'node:http';
import type { Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { Edges } from './edges.mjs';
import { type Answer, type Bytes, failure, type Header, mayReplace, pairs, SHORT_BODY } from './message.mjs';
import type { Visit } from './message.mjs';
import { askOrigin, Impatience, raw, relay } from './nodeorigin.mjs';
import { Shell } from './shell.mjs';

interface Settings {
	edges: string[];
	listen: string;
}

const read = (name: string): Bytes => readFileSync(new URL(name, import.meta.url));
const settings: Settings = JSON.parse(read('settings.json').toString());
/** Only a proxy can connect, and it sets X-Forwarded-For and X-Forwarded-Proto. */
const isBehindProxy = process.argv.includes('--behind-proxy');
const edges = new Edges(settings.edges, read('token').toString());
const shell = new Shell(new WebAssembly.Module(read('suodi-edge.wasm')));

/** Work goes on by itself here. */
function keep(): void {}

/** Node has a character for each byte of a request's head. */
function decode(text = ''): string {
	return /[\x80-\xff]/.test(text) ? Buffer.from(text, 'latin1').toString() : text;
}

class NodeVisit implements Visit {
	readonly isEncrypted: boolean;
	readonly method: string;
	readonly host: string;
	readonly target: string;
	readonly address: string;
	readonly headers: Header[];
	/** The body, once it has been read. */
	body?: Bytes;

	constructor(readonly request: http.IncomingMessage) {
		const told = isBehindProxy ? request.headers : {};
		const forwarded = told['x-forwarded-for']?.toString().split(',').at(-1)?.trim();
		this.isEncrypted = told['x-forwarded-proto'] === 'https';
		this.method = request.method ?? '';
		this.host = decode(request.headers.host);
		this.target = decode(request.url);
		this.address = forwarded ?? request.socket.remoteAddress ?? '0.0.0.0';
		this.headers = Object.entries(request.headers).map(([name, value]) => [name, decode(value?.toString())]);
	}

	async shortBody(): Promise<Bytes | undefined> {
		const size = Number(this.request.headers['content-length']);
		if (size > 0 && size <= SHORT_BODY) this.body ??= new Uint8Array(await buffer(this.request));
		return this.body;
	}
}

function send({ status, headers, body }: Answer, response: http.ServerResponse): void {
	const length = status === 204 || status === 304 ? [] : ['Content-Length', String(body.length)];
	response.writeHead(status, [...raw(headers), ...length]).end(body);
}

async function serve(request: http.IncomingMessage, response: http.ServerResponse): Promise<void> {
	const visit = new NodeVisit(request);
	const answer = await shell.answer(visit, edges, keep);
	if (answer.kind === 'send') return send(answer, response);

	const answered = await askOrigin(request, answer, visit.body).catch((error: unknown) => {
		console.error(`suodi: the origin of ${visit.host} has failed: ${error}`);
		return error instanceof Impatience ? 504 : 502;
	});
	if (typeof answered === 'number') {
		return send(await shell.answerFailed(visit, answer.origin, answered, edges, keep), response);
	}
	const status = answered.statusCode ?? 502;
	if (mayReplace(answer, status)) {
		const replacement = await shell.answer(visit, edges, keep, true);
		if (replacement.kind === 'send') {
			answered.destroy();
			return send(replacement, response);
		}
	}
	const added = pairs(raw(answer.headers));
	relay(answered, shell.adapt(answer.origin, status, added, pairs(answered.rawHeaders)), response);
}

function handle(request: http.IncomingMessage, response: http.ServerResponse): void {
	serve(request, response).catch((error: unknown) => {
		console.error(`suodi: cannot answer for ${request.headers.host}: ${error}`);
		if (response.headersSent) response.destroy();
		else send(failure(502), response);
	});
}

/** Node gives up the connection of a request that asks for another protocol. */
function handleUpgrade(request: http.IncomingMessage, socket: Socket, head: Buffer): void {
	socket.on('error', () => socket.destroy()).unshift(head);
	const response = new http.ServerResponse(request);
	response.shouldKeepAlive = false;
	response.assignSocket(socket);
	response.on('finish', () => socket.end());
	// It has not read the body either, which an origin would then wait for.
	if (Number(request.headers['content-length']) > 0 || request.headers['transfer-encoding']) {
		send(failure(400), response);
		return;
	}
	handle(request, response);
}

const { hostname, port } = new URL(`listen://${settings.listen.replace(/^:/, '[::]:')}`);
http.createServer(handle)
	.on('upgrade', handleUpgrade)
	.listen(Number(port), hostname.replace(/[[\]]/g, ''), () => console.log(`listening on ${settings.listen}`));
