/** What finds all endings that one slip makes from another: the slip leaves the first or the second half as it was, or swaps the letters between them. */
export function searches(typed: string): string[] {
	const middle = Math.floor(typed.length / 2);
	const [first, second] = [typed.slice(0, middle), typed.slice(middle)];
	return [first, second, first.slice(0, -1) + second.slice(0, 1) + first.slice(-1) + second.slice(1)];
}

/** Whether two endings differ by one slip: a letter, or two neighbours that changed places. Different numbers are not a slip. */
export function near(a: string, b: string): boolean {
	const most = Math.min(a.length, b.length);
	let [from, end] = [0, 0];
	while (from < most && a[from] === b[from]) {
		from++;
	}
	while (end < most - from && a.at(-1 - end) === b.at(-1 - end)) {
		end++;
	}
	const [x, y] = [a.slice(from, a.length - end), b.slice(from, b.length - end)];
	return (
		most > 3 &&
		!/\d/.test(x + y) &&
		(Math.max(x.length, y.length) === 1 || (x.length === 2 && x === [...y].reverse().join('')))
	);
}
