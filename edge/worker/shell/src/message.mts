// Visits and answers, as the Go package edge/worker/message describes them.

export type Bytes = Uint8Array<ArrayBuffer>;
export type Header = [name: string, value: string];

export interface Visit {
	isEncrypted: boolean;
	method: string;
	host: string;
	target: string;
	address: string;
	place?: { country?: string; regionCode?: string; asn?: number };
	headers: Iterable<Header>;
	/** Returns the body if it is known to be short. It is kept, and can still be passed to an origin. */
	shortBody(): Promise<Bytes | undefined>;
}

const KINDS = ['send', 'pass', 'try-origin', 'hand-on', 'fetch'] as const;

export interface Answer {
	kind: (typeof KINDS)[number];
	status: number;
	origin: Origin;
	headers: Header[];
	body: Bytes;
}

export interface Origin {
	/** Its servers, in the order in which to try them. */
	urls: string[];
	host: string;
	seconds: number;
	/** What the module needs to adapt the headers of its answer. Older edges send none. */
	passage: string;
	hasErrorPage: boolean;
}

/** The longest body that is handed on, in bytes: a password's form, or an order. */
export const SHORT_BODY = 16 << 10;

/** How many servers may get one request, which may be what makes them fail. */
export const MAX_SENDS = 3;

const IDEMPOTENT = ['GET', 'HEAD', 'OPTIONS', 'PUT', 'DELETE'];
const NEWLINE = 10;
const ANSWER_LINES = 5;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

export function writeVisit(visit: Visit, flags: string, body?: Bytes): Bytes {
	const { country = '', regionCode = '', asn = 0 } = visit.place ?? {};
	let text = `p${flags}${visit.isEncrypted ? 's' : ''}\n${visit.method}\n${visit.host}\n${visit.target}\n`;
	text += `${visit.address}\n${country}\n${regionCode}\n${asn}\n`;
	const head = encoder.encode(text + writeHeaders(visit.headers));
	if (!body) return head;
	const whole = new Uint8Array(head.length + body.length);
	whole.set(head);
	whole.set(body, head.length);
	return whole;
}

function writeHeaders(headers: Iterable<Header>): string {
	let text = '';
	for (const [name, value] of headers) text += `${name}\n${value}\n`;
	return text + '\n';
}

/** Returns the head of an origin's answer as the module adapts it. */
export function writeOriginHead(origin: Origin, status: number, added: Header[], received: Iterable<Header>): Bytes {
	return encoder.encode(`${status}\n${origin.passage}\n${writeHeaders(added)}${writeHeaders(received)}`);
}

export function readHeaders(text: Bytes): Header[] {
	return pairs(decoder.decode(text).split('\n'));
}

/** Reads an answer, and throws if it is none. */
export function readAnswer(text: Bytes): Answer {
	let end = 0;
	// After the first lines, an empty one in place of a header's name ends the head.
	for (let line = 0; line < ANSWER_LINES || (line - ANSWER_LINES) % 2 === 1 || text[end] !== NEWLINE; line++) {
		end = text.indexOf(NEWLINE, end) + 1;
		if (end === 0) throw new Error('the answer is cut off');
	}
	const [name, status, url, host, seconds, ...lines] = decoder.decode(text.subarray(0, end)).split('\n');
	const kind = KINDS.find((known) => known === name);
	if (!kind || (kind === 'send' && !/^[2-5]\d\d$/.test(status))) throw new Error('the answer is malformed');
	const fields = pairs(lines);
	const valuesOf = (wanted: string): string[] =>
		fields.filter(([field]) => field === wanted).map(([, value]) => value);
	const origin = {
		urls: [url, ...valuesOf(':server')],
		host,
		seconds: Number(seconds),
		passage: valuesOf(':passage').join(),
		hasErrorPage: valuesOf(':error-page').length > 0,
	};
	const headers = fields.filter(([field]) => !field.startsWith(':'));
	return { kind, status: Number(status), origin, headers, body: text.subarray(end + 1) };
}

/** Returns the lines of an answer's body. */
export function linesOf(answer: Answer): string[] {
	return decoder.decode(answer.body).split('\n');
}

/** Returns the headers whose names and values are in a list by turns. */
export function pairs(list: string[]): Header[] {
	const headers: Header[] = [];
	for (let i = 0; i + 1 < list.length; i += 2) headers.push([list[i], list[i + 1]]);
	return headers;
}

/** Reports whether a header may sign in the connection that it is sent over, for whoever uses that next. */
export function signsIn([name, value]: Header): boolean {
	return name.toLowerCase() === 'authorization' && /(^|[\s,])(ntlm|negotiate|nego2|kerberos)([\s,]|$)/i.test(value);
}

/** Returns the shell's own answer, for when neither the module nor a native edge has one. */
export function failure(status: number): Answer {
	const isPassing = status >= 500;
	const text = isPassing ? 'Please try again in a moment.\n请稍后再试。\n' : 'This request is refused.\n请求无效。\n';
	const headers: Header[] = [
		['Content-Type', 'text/plain; charset=utf-8'],
		['Cache-Control', 'no-store'],
	];
	const origin = { urls: [], host: '', seconds: 0, passage: '', hasErrorPage: false };
	return { kind: 'send', status, origin, headers, body: encoder.encode(text) };
}

/** Returns how many milliseconds the origin of an answer may take to begin its own. */
export function patienceOf(answer: Answer): number {
	return 1000 * (answer.origin.seconds || 60);
}

/** Reports whether a link may replace what the origin has answered. */
export function mayReplace(answer: Answer, status: number): boolean {
	return answer.kind === 'try-origin' && (status === 404 || status === 410);
}

/** Reports whether a request may be sent to another server after one has received it, and has not answered. */
export function mayRepeat(method: string, hasStreamedBody: boolean): boolean {
	return IDEMPOTENT.includes(method) && !hasStreamedBody;
}
