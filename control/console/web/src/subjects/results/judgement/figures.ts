// How the figures of a judgement are written.
import type { Schemas } from '../../../api/client';
import { change, number } from '../../../text/format';
import { all, money } from '../../../text/money';
import type { Figure } from '../lists';
import { resultsWords as w } from '../words';

/** What was counted for a link, for a value of a property, or for everything. */
type Counts = Pick<Schemas['Portion'], 'people' | 'orders' | 'values' | 'minutes_to_order'>;

/** Stands where there is no figure. */
export const dash = '–';

/** The name of the period that the results are compared with. */
export function earlierPeriod(results: Schemas['Results']): string {
	const days = results.days?.length ?? 0;
	return results.compared || (days === 1 && results.up_to_hour ? w().yesterdaySoFar : w().daysBefore(days));
}

/** The relative change. It is undefined where the periods are too different to compare: nobody says 2,720%. */
export function growth(now: number, before: number): number | undefined {
	return now < 10 * before ? change(now, before) : undefined;
}

/** The orders for every hundred clicks. */
export function orderRate(orders: number, clicks: number): string {
	return clicks ? ((100 * orders) / clicks).toFixed(1) : dash;
}

/** What a click was worth. It is undefined without clicks, and unless all orders are in one currency. */
export function valuePerClick({ values, people }: Pick<Counts, 'values' | 'people'>): string | undefined {
	const value = values?.length === 1 ? values[0] : undefined;
	if (!value || !people) {
		return undefined;
	}
	return money({ ...value, amount: value.amount / people }, true);
}

/** One figure of a row as text. All figures but the clicks need orders. */
export function figureText(counts: Counts, figure: Figure): string {
	if (figure === 'people') {
		return number(counts.people);
	}
	if (!counts.orders) {
		return dash;
	}
	switch (figure) {
		case 'orders':
			return number(counts.orders);
		case 'value':
			return all(counts.values);
		case 'delay':
			return counts.minutes_to_order === undefined ? dash : w().minutes(counts.minutes_to_order);
		case 'rate':
			return orderRate(counts.orders, counts.people);
		case 'perClick':
			return valuePerClick(counts) ?? dash;
	}
}
