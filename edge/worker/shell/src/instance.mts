// The module's exports as functions of bytes.
import { system } from './wasi.mjs';

type Call = 'answer' | 'adapt' | 'poll' | 'clicks' | 'take_changes' | 'take_shard';
interface Exports extends Record<Call, () => number> {
	memory: WebAssembly.Memory;
	rehearse(): void;
	open(): void;
	room(size: number): number;
}

/** The module's clock showed less than this when its memory was saved. */
const HOUR_IN_NANOSECONDS = 3_600_000_000_000n;
/** A Worker has 128 MB. */
const MAX_MEMORY = 96 << 20;

/** An instance of the module. One that has thrown is broken, and takes no more calls. */
export class Instance {
	hasData = false;
	isBroken = false;
	readonly #exports: Exports;
	#isOpen = false;

	constructor(module: WebAssembly.Module) {
		const imports = system(() => this.#exports.memory, HOUR_IN_NANOSECONDS);
		this.#exports = new WebAssembly.Instance(module, imports).exports as unknown as Exports;
		this.#exports.rehearse();
	}

	/** It never gives memory back. */
	get isFull(): boolean {
		return this.#exports.memory.buffer.byteLength > MAX_MEMORY;
	}

	call(name: Call, input: Uint8Array = new Uint8Array()): Uint8Array<ArrayBuffer> {
		if (this.isBroken) throw new Error('the instance is broken');
		this.isBroken = true; // It stays so if anything below throws.
		const exports = this.#exports;
		if (!this.#isOpen) exports.open(); // A Worker has random numbers only during a request.
		this.#isOpen = true;
		const room = exports.room(input.length);
		new Uint8Array(exports.memory.buffer, room, input.length).set(input);
		const output = exports[name]();
		this.isBroken = false;
		const size = new DataView(exports.memory.buffer).getUint32(output, true);
		return new Uint8Array(exports.memory.buffer, output + 4, size).slice();
	}

	/** Gives it what a native edge has sent, and throws if it refuses that. */
	take(name: 'take_changes' | 'take_shard', sent: Uint8Array): void {
		const refusal = this.call(name, sent);
		if (refusal.length > 0) throw new Error(new TextDecoder().decode(refusal));
		this.hasData ||= name === 'take_changes';
	}
}
