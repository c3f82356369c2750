// Reads and writes as much of WebAssembly's binary format as saving a module's state needs.

export enum Id {
	Custom = 0,
	Memory = 5,
	Global = 6,
	Export = 7,
	Data = 11,
	DataCount = 12,
}

export interface Section {
	id: Id;
	body: Uint8Array;
}

const HEADER = Buffer.from('\0asm\x01\0\0\0', 'latin1');

export class Reader {
	#at = 0;

	constructor(readonly bytes: Uint8Array) {}

	get isDone(): boolean {
		return this.#at >= this.bytes.length;
	}

	take(size: number): Uint8Array {
		this.#at += size;
		return this.bytes.subarray(this.#at - size, this.#at);
	}

	byte(): number {
		return this.take(1)[0];
	}

	/** Reads an unsigned number, or skips a signed one. */
	number(): number {
		const low = this.byte();
		return low < 0x80 ? low : low - 0x80 + 0x80 * this.number();
	}

	list<T>(item: () => T): T[] {
		return Array.from({ length: this.number() }, item);
	}
}

export function join(...parts: (Uint8Array | number[])[]): Uint8Array {
	return Buffer.concat(parts.map((part) => (Array.isArray(part) ? Uint8Array.from(part) : part)));
}

export function unsigned(number: number): number[] {
	return number < 0x80 ? [number] : [0x80 + (number % 0x80), ...unsigned(Math.floor(number / 0x80))];
}

export function signed(number: bigint): number[] {
	const low = Number(number & 0x7fn);
	return number >= -0x40n && number < 0x40n ? [low] : [0x80 + low, ...signed(number >> 7n)];
}

export function sized(bytes: Uint8Array): Uint8Array {
	return join(unsigned(bytes.length), bytes);
}

export function list(items: Uint8Array[]): Uint8Array {
	return join(unsigned(items.length), Buffer.concat(items));
}

export function readSections(module: Uint8Array): Section[] {
	const reader = new Reader(module.subarray(HEADER.length));
	const sections: Section[] = [];
	while (!reader.isDone) sections.push({ id: reader.byte(), body: reader.take(reader.number()) });
	return sections;
}

/** Writes a module, in which some sections have new bodies. */
export function writeSections(sections: Section[], bodies: Map<Id, Uint8Array>): Uint8Array<ArrayBuffer> {
	return Buffer.concat([HEADER, ...sections.map(({ id, body }) => join([id], sized(bodies.get(id) ?? body)))]);
}
