// The axis of a chart: from 0, with at most four steps of round numbers.

export function steps(highest: number): number[] {
	const rough = Math.max(highest, 4) / 4;
	const power = 10 ** Math.floor(Math.log10(rough));
	const step = [1, 2, 2.5, 5, 10].map((n) => n * power).find((n) => n >= rough && Number.isInteger(n)) ?? 10 * power;
	return Array.from({ length: Math.ceil(Math.max(highest, 1) / step) + 1 }, (_, i) => i * step);
}

/** 8k for 8000. */
export const short = (n: number): string =>
	n >= 1e6 ? `${n / 1e6}M` : n >= 1e4 || (n >= 1000 && n % 500 === 0) ? `${n / 1000}k` : String(n);
