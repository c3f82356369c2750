// What a worker does with a visit, in any runtime. It knows nothing of links: the module says what it needs.
import { type Edges, Refusal, UNKNOWN_TOKEN } from './edges.mjs';
import { Instance } from './instance.mjs';
import { type Answer, type Bytes, failure, type Header, linesOf, type Origin, readAnswer } from './message.mjs';
import { readHeaders, type Visit, writeOriginHead, writeVisit } from './message.mjs';

// These are milliseconds.
const POLL_EVERY = 1000;
/** A visit waits for changes if the last ones are older than this, but not longer than SHORT_WAIT if there are data. */
const FRESH_FOR = 1900;
const SHORT_WAIT = 1000;
const SHARD_TIME = 2000;
const EDGE_TIME = 5000;

/** How often a visit may ask for shards. The last time it takes old ones. */
const ROUNDS = 3;
const MAX_FETCHING = 16;

/** Lets work go on after the answer. */
export type Keep = (work: Promise<unknown>) => void;

export class Shell {
	readonly #module: WebAssembly.Module;
	#instance: Instance;
	#polled = { at: 0, done: Promise.resolve() };
	#freshAt = 0;
	#tidiesAt = 0;
	readonly #fetching = new Map<string, { at: number; done: Promise<void> }>();
	#lastComplaint = 0;

	constructor(module: WebAssembly.Module) {
		this.#module = module;
		this.#instance = new Instance(module);
	}

	/** Returns what to send or where to pass. The visit isMissing if it comes again after an origin's 404 or 410. */
	answer(visit: Visit, edges: Edges, keep: Keep, isMissing = false): Promise<Answer> {
		return this.#answer(visit, isMissing ? 'm' : '', edges, keep);
	}

	/** Returns the page for a visit that no server of its origin has answered. */
	async answerFailed(visit: Visit, origin: Origin, status: number, edges: Edges, keep: Keep): Promise<Answer> {
		if (!origin.hasErrorPage) return failure(status);
		// Its body has gone to the origin, and the page needs none.
		const again = await this.#answer({ ...visit, shortBody: async () => undefined }, 'f', edges, keep);
		return again.kind === 'send' && again.status === 502 ? { ...again, status } : failure(status);
	}

	/** Returns the headers that a visitor gets with an origin's answer. */
	adapt(origin: Origin, status: number, added: Header[], received: Iterable<Header>): Header[] {
		this.#renewIfBroken();
		return readHeaders(this.#instance.call('adapt', writeOriginHead(origin, status, added, received)));
	}

	#renewIfBroken(): void {
		if (!this.#instance.isBroken) return;
		this.#instance = new Instance(this.#module);
		this.#polled.at = 0;
	}

	async #answer(visit: Visit, flags: string, edges: Edges, keep: Keep): Promise<Answer> {
		const own = await this.#answerItself(visit, flags, edges, keep).catch(this.#complain);
		this.#tidyLater(edges, keep);
		if (own) return own;
		try {
			if (!edges.areAway) return await handOn(visit, flags, edges);
		} catch (error) {
			this.#complain(error);
			if (error instanceof Refusal && error.status !== UNKNOWN_TOKEN) return failure(error.status);
		}
		return (await this.#answerAlone(visit, flags).catch(this.#complain)) ?? failure(503);
	}

	async #answerItself(visit: Visit, flags: string, edges: Edges, keep: Keep): Promise<Answer | undefined> {
		await this.#follow(edges, keep);
		if (edges.areAway) return undefined;
		for (let round = 1; round <= ROUNDS; round++) {
			const answer = this.#ask(visit, round < ROUNDS ? flags : flags + 'o');
			if (answer.kind === 'hand-on') break;
			if (answer.kind !== 'fetch') return answer;
			if (round === ROUNDS || edges.areAway || this.#fetchesTooMany()) break;
			await Promise.all(linesOf(answer).map((path) => this.#fetchShard(path, edges, keep)));
		}
		return undefined;
	}

	async #answerAlone(visit: Visit, flags: string): Promise<Answer | undefined> {
		const answer = this.#ask(visit, flags + 'oa');
		return answer.kind === 'hand-on' ? undefined : answer;
	}

	#ask(visit: Visit, flags: string): Answer {
		return readAnswer(this.#instance.call('answer', writeVisit(visit, flags)));
	}

	/** Asks for changes if that is due, and waits for them if the data are old. */
	async #follow(edges: Edges, keep: Keep): Promise<void> {
		const now = Date.now();
		this.#renewIfBroken();
		const { hasData } = this.#instance;
		if (hasData && now - this.#freshAt < FRESH_FOR) return; // Tidying keeps them fresh while visits come.
		keep(this.#pollIfDue(edges));
		if (!edges.areAway) await within(this.#polled.done, this.#polled.at + (hasData ? SHORT_WAIT : EDGE_TIME) - now);
	}

	#pollIfDue(edges: Edges): Promise<void> {
		const at = Date.now();
		if (at - this.#polled.at < POLL_EVERY) return Promise.resolve();
		this.#polled = { at, done: this.#poll(edges, at) };
		return this.#polled.done;
	}

	async #poll(edges: Edges, at: number): Promise<void> {
		const instance = this.#instance;
		try {
			const body = instance.call('poll');
			const read = (changes: Bytes): void => {
				if (this.#freshAt > at) return; // A later poll has overtaken this one.
				instance.take('take_changes', changes);
				this.#freshAt = at;
			};
			await edges.askAny({ path: '/.worker/changes', body, milliseconds: EDGE_TIME, read });
		} catch (error) {
			this.#complain(error);
			const isRevoked = error instanceof Refusal && error.status === UNKNOWN_TOKEN;
			instance.isBroken ||= isRevoked && instance.hasData; // It forgets all that it had.
		}
	}

	/** A scanner needs another shard for each visit. An edge answers a visit with less work, and nothing is evicted. */
	#fetchesTooMany(): boolean {
		for (const [path, { at }] of this.#fetching) {
			if (Date.now() - at > EDGE_TIME) this.#fetching.delete(path); // Its request may have been ended.
		}
		return this.#fetching.size >= MAX_FETCHING;
	}

	/** Fetches a shard once for all visits that want it. A visit finds out for itself whether that has worked. */
	#fetchShard(path: string, edges: Edges, keep: Keep): Promise<void> {
		let fetching = this.#fetching.get(path);
		if (!fetching) {
			const read = (shard: Bytes): void => this.#instance.take('take_shard', shard);
			const asked = edges.askAny({ path, milliseconds: SHARD_TIME, read }).catch(this.#complain);
			fetching = { at: Date.now(), done: asked.finally(() => this.#fetching.delete(path)) };
			this.#fetching.set(path, fetching);
			keep(fetching.done);
		}
		return within(fetching.done, EDGE_TIME);
	}

	/** A second after a visit, asks for changes and sends the clicks. */
	#tidyLater(edges: Edges, keep: Keep): void {
		if (Date.now() < this.#tidiesAt) return;
		this.#tidiesAt = Date.now() + POLL_EVERY;
		const due = new Promise((resolve) => setTimeout(resolve, POLL_EVERY));
		const tidied = due.then(() => this.#pollIfDue(edges)).then(() => this.#sendClicks(edges));
		keep(tidied.catch(this.#complain));
	}

	/** No batch is sent twice, since one that seems lost may have been counted. */
	async #sendClicks(edges: Edges): Promise<void> {
		const instance = this.#instance;
		while (!edges.areAway && !instance.isBroken) {
			const body = instance.call('clicks');
			if (body.length === 0) break;
			await edges.askOnce({ path: '/.worker/clicks', body, milliseconds: EDGE_TIME, read: () => undefined });
		}
		instance.isBroken ||= instance.isFull && !edges.areAway;
	}

	/** Logs at most one error a second. */
	readonly #complain = (error: unknown): undefined => {
		if (Date.now() - this.#lastComplaint < 1000) return;
		this.#lastComplaint = Date.now();
		console.error(`suodi: ${error}`);
	};
}

/** It is not repeated at another edge: the first may have counted it. */
async function handOn(visit: Visit, flags: string, edges: Edges): Promise<Answer> {
	const body = writeVisit(visit, flags, await visit.shortBody());
	return edges.askOnce({ path: '/.worker/visit', body, milliseconds: EDGE_TIME, read: readAnswer });
}

/** Waits for work, but not longer. A Worker's request that only waits for another one is taken to hang. */
async function within(work: Promise<unknown>, milliseconds: number): Promise<void> {
	if (milliseconds <= 0) return;
	let timer: ReturnType<typeof setTimeout> | undefined;
	await Promise.race([work, new Promise((resolve) => (timer = setTimeout(resolve, milliseconds)))]);
	clearTimeout(timer);
}
