// The native edges that supply a worker.
import type { Bytes } from './message.mjs';

/** An edge has understood a request and refused it, as any other would. */
export class Refusal extends Error {
	constructor(
		readonly status: number,
		reason: string,
	) {
		super(reason);
	}
}

export const UNKNOWN_TOKEN = 401;
const REFUSALS = [400, UNKNOWN_TOKEN, 413, 421];

/** Milliseconds, more than an edge that hangs takes to fail again while visits come. */
const AWAY_FOR = 10_000;

export interface Question<T> {
	path: string;
	body?: Bytes;
	milliseconds: number;
	/** Reads the answer, and throws if it is garbage. */
	read(answer: Bytes): T;
}

/** One of the edges is asked until it fails, and then the next. */
export class Edges {
	readonly #urls: string[];
	readonly #token: string;
	#current = 0;
	#failures = 0;
	#failedAt = 0;

	constructor(urls: string[], token: string) {
		this.#urls = urls.map((url) => url.trim().replace(/\/$/, ''));
		this.#token = token.trim();
	}

	/** Each edge has failed since one last answered, and that is no old news. */
	get areAway(): boolean {
		return this.#failures >= this.#urls.length && Date.now() - this.#failedAt < AWAY_FOR;
	}

	/** Asks the edges in turn. That is only for what may be asked twice. */
	async askAny<T>(question: Question<T>): Promise<T> {
		for (let left = this.#urls.length - 1; left > 0; left--) {
			try {
				return await this.askOnce(question);
			} catch (error) {
				if (error instanceof Refusal) throw error;
			}
		}
		return this.askOnce(question);
	}

	async askOnce<T>(question: Question<T>): Promise<T> {
		const asked = this.#current;
		try {
			const answer = question.read(await this.#fetch(this.#urls[asked], question));
			this.#failures = 0;
			return answer;
		} catch (error) {
			if (error instanceof Refusal) throw error;
			if (asked === this.#current) {
				this.#current = (asked + 1) % this.#urls.length;
				this.#failures++;
				this.#failedAt = Date.now();
			}
			throw new Error(`the edge at ${this.#urls[asked]} has failed: ${error}`);
		}
	}

	async #fetch(url: string, { path, body, milliseconds }: Question<unknown>): Promise<Bytes> {
		const response = await fetch(url + path, {
			method: body ? 'POST' : 'GET',
			headers: { Authorization: `Bearer ${this.#token}` },
			body,
			redirect: 'manual',
			signal: AbortSignal.timeout(milliseconds),
		});
		const answer = new Uint8Array(await response.arrayBuffer());
		if (response.status === 200) return answer;
		const reason = `${response.status} ${new TextDecoder().decode(answer.subarray(0, 100)).split('\n')[0]}`;
		throw REFUSALS.includes(response.status) ? new Refusal(response.status, reason) : new Error(reason);
	}
}
