import { settle } from './settle';

const wrong: string[] = [];
const problem = { status: 409 };
for (const [what, status, error, want] of [
	['an empty error', 502, undefined, {}],
	['a proxy’s page', 502, '<h1>Bad gateway</h1>', {}],
	['a problem', 409, problem, problem],
	['a response without content', 204, undefined, undefined],
] as const) {
	const got = (await settle(Promise.resolve({ error, response: new Response(null, { status }) }))).error;
	if (JSON.stringify(got) !== JSON.stringify(want)) {
		wrong.push(`${what} is ${JSON.stringify(got)}`);
	}
}
if (wrong.length) {
	throw new Error(wrong.join('\n'));
}
