// node prestart.mjs IN OUT starts a module, and writes one that begins where that has got to. It also puts the shell
// into the module, so that the two are always of one version.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { system } from '../wasi.mjs';
import { Id, join, list, Reader, readSections, type Section } from './sections.mjs';
import { signed, sized, unsigned, writeSections } from './sections.mjs';

const I32 = 0x7f;
const I32_CONST = 0x41;
const I64_CONST = 0x42;
const END = 0x0b;
const MUTABLE = 1;
const KIND_GLOBAL = 3;
const PAGE = 65_536;
/** So many words of zeros end a segment. Runtimes take at most 100,000 segments. */
const GAP = 64;

interface Export {
	name: string;
	kind: number;
	index: number;
}

const [source, target] = process.argv.slice(2);
const sections = readSections(readFileSync(source));

function readerOf(id: Id): Reader {
	return new Reader(sections.find((section) => section.id === id)?.body ?? new Uint8Array([0]));
}

/** All globals of a Go program are mutable integers. */
function readGlobalTypes(): number[] {
	const reader = readerOf(Id.Global);
	return reader.list(() => {
		const [type, mutability] = reader.take(3); // The third begins the first value.
		reader.number();
		if (mutability !== MUTABLE || reader.byte() !== END) throw new Error('a global is not a mutable integer');
		return type;
	});
}

function readExports(): Export[] {
	const reader = readerOf(Id.Export);
	const readName = (): string => Buffer.from(reader.take(reader.number())).toString();
	return reader.list(() => ({ name: readName(), kind: reader.byte(), index: reader.number() }));
}

function writeExports(exports: Export[]): Uint8Array {
	return list(exports.map(({ name, kind, index }) => join(sized(Buffer.from(name)), [kind], unsigned(index))));
}

/** Returns the module's memory and the values of its globals once it has prepared itself. */
function start(exports: Export[], globals: number): { memory: ArrayBuffer; values: bigint[] } {
	const shown = Array.from({ length: globals }, (_, index) => ({ name: `global${index}`, kind: KIND_GLOBAL, index }));
	const module = writeSections(sections, new Map([[Id.Export, writeExports([...exports, ...shown])]]));
	const memory = (): WebAssembly.Memory => started.memory as WebAssembly.Memory;
	const started = new WebAssembly.Instance(new WebAssembly.Module(module), system(memory, 1n)).exports;
	(started._initialize as () => void)();
	(started.prepare as () => void)();
	const values = shown.map(({ name }) => BigInt((started[name] as WebAssembly.Global).value));
	return { memory: memory().buffer, values };
}

/** Returns data segments for all of a memory that is not zero. */
function segmentsOf(memory: ArrayBuffer): Uint8Array[] {
	const words = new Uint32Array(memory);
	const segments: Uint8Array[] = [];
	for (let start = 0; start < words.length; start++) {
		if (words[start] === 0) continue;
		let end = start + 1;
		for (let at = end; at < words.length && at < end + GAP; at++) {
			if (words[at] !== 0) end = at + 1;
		}
		const bytes = new Uint8Array(memory, 4 * start, 4 * (end - start));
		segments.push(join([0, I32_CONST], signed(BigInt(4 * start)), [END], sized(bytes)));
		start = end;
	}
	return segments;
}

/** The Go package control/protocol/worker reads these. */
function shellSections(): Section[] {
	const folder = new URL('..', import.meta.url);
	const names = readdirSync(folder).filter((name) => name.endsWith('.mjs'));
	return names.sort().map((name) => ({
		id: Id.Custom,
		body: join(sized(Buffer.from(`suodi.shell/${name}`)), readFileSync(new URL(name, folder))),
	}));
}

const types = readGlobalTypes();
const exported = readExports();
const { memory, values } = start(exported, types.length);
const segments = segmentsOf(memory);
const globals = types.map((type, i) => {
	return join([type, MUTABLE, type === I32 ? I32_CONST : I64_CONST], signed(values[i]), [END]);
});
const bodies = new Map([
	[Id.Memory, list([join([0], unsigned(memory.byteLength / PAGE))])],
	[Id.Global, list(globals)],
	[Id.Export, writeExports(exported.filter(({ name }) => name !== '_initialize' && name !== 'prepare'))],
	[Id.Data, list(segments)],
	[Id.DataCount, join(unsigned(segments.length))],
]);
writeFileSync(target, writeSections([...sections, ...shellSections()], bodies));
