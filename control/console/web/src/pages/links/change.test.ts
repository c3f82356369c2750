import { api } from '../../api/client';
import { carryOut, undo } from './change';

// A proxy's empty response is not a success, and has nothing that could be shown.
const proxy = { onRequest: () => new Response(null, { status: 502, headers: { 'Content-Length': '0' } }) };
api.use(proxy);
const job = { id: 'spring' } as Parameters<typeof carryOut>[1];
for (const [what, asked] of [
	['a change', () => carryOut({ all: true }, job)],
	['undoing it', () => undo(job)],
] as const) {
	const got = await asked().then(
		() => 'success',
		(error: unknown) => JSON.stringify(error),
	);
	if (got !== '{}') {
		throw new Error(`${what} behind a proxy is ${got}`);
	}
}
api.eject(proxy);
