// The system that the module finds: clocks, random numbers and a log, and no files, sockets or sleep.

const BAD_DESCRIPTOR = 8;
const NOT_SUPPORTED = 52;
const WALL_CLOCK = 0;
const NANOSECONDS = 1_000_000n; // of a millisecond

type Call = (...parameters: number[]) => number;

/**
 * Returns the imports of a module. Its monotonic clock begins at `since` nanoseconds, which must be later than all that
 * its memory has seen.
 */
export function system(memory: () => WebAssembly.Memory, since: bigint): WebAssembly.Imports {
	const view = (): DataView => new DataView(memory().buffer);
	const bytes = (at: number, size: number): Uint8Array => new Uint8Array(memory().buffer, at, size);
	let monotonic = since;
	let lastRead = 0;
	let unlogged = '';

	const nothing: Call = (count, size) => {
		view().setUint32(count, 0, true);
		view().setUint32(size, 0, true);
		return 0;
	};
	const calls: Record<string, Call> = {
		args_sizes_get: nothing,
		environ_sizes_get: nothing,
		args_get: () => 0,
		environ_get: () => 0,
		sched_yield: () => 0,
		fd_prestat_get: () => BAD_DESCRIPTOR,
		// A Worker's clock stands still while it computes, and Go's must move.
		clock_time_get(clock, _precision, result) {
			const now = Date.now();
			monotonic += 100n + BigInt(Math.max(0, now - (lastRead || now))) * NANOSECONDS;
			lastRead = now;
			view().setBigUint64(result, clock === WALL_CLOCK ? BigInt(now) * NANOSECONDS : monotonic, true);
			return 0;
		},
		// A call cannot sleep, so the clock jumps.
		poll_oneoff(subscriptions, _events, _count, happened) {
			const timeoutOffset = 24;
			monotonic += view().getBigUint64(subscriptions + timeoutOffset, true);
			view().setUint32(happened, 0, true);
			return 0;
		},
		random_get(at, size) {
			const most = 65_536; // that the runtime gives at once
			for (let done = 0; done < size; done += most) {
				crypto.getRandomValues(bytes(at + done, Math.min(most, size - done)));
			}
			return 0;
		},
		fd_write(_descriptor, vectors, count, written) {
			let total = 0;
			for (let vector = vectors; vector < vectors + 8 * count; vector += 8) {
				const text = bytes(view().getUint32(vector, true), view().getUint32(vector + 4, true));
				unlogged += new TextDecoder().decode(text);
				total += text.length;
			}
			if (unlogged.endsWith('\n')) {
				console.error(unlogged.trimEnd());
				unlogged = '';
			}
			view().setUint32(written, total, true);
			return 0;
		},
		proc_exit(code) {
			throw new Error(`the module has exited with code ${code}`);
		},
	};
	const get = (known: typeof calls, name: string): Call => known[name] ?? (() => NOT_SUPPORTED);
	return { wasi_snapshot_preview1: new Proxy(calls, { get }) };
}
