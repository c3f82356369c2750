import type { Schemas } from '../api/client';
import { language } from './language.svelte';

/** An amount in its currency; without one just a number. */
export const money = ({ amount, currency }: Schemas['Value'], exact = false): string =>
	amount.toLocaleString(language.code === 'zh' ? 'zh-CN' : 'en-GB', {
		...(currency ? { style: 'currency', currency, currencyDisplay: 'narrowSymbol' } : {}),
		maximumFractionDigits: exact ? 2 : 0,
		minimumFractionDigits: exact ? 2 : 0,
	});

/** Several currencies are never added up. */
export const all = (values: Schemas['Value'][] | null | undefined, exact = false): string =>
	(values ?? []).map((v) => money(v, exact)).join(' + ') || '–';
