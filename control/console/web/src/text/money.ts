import type { Schemas } from '../api/client';
import { language } from './language.svelte';

/**
 * An amount with a sign that only its currency has, such as US$ or JP¥; without a currency just a number. It is
 * rounded to whole units unless it is exact, which has the currency's own decimals.
 */
export function money({ amount, currency }: Schemas['Value'], exact = false): string {
	const locale = language.code === 'zh' ? 'zh-CN' : 'en-GB';
	const style: Intl.NumberFormatOptions = currency ? { style: 'currency', currency } : {};
	if (!exact) {
		return amount.toLocaleString(locale, { ...style, minimumFractionDigits: 0, maximumFractionDigits: 0 });
	}
	const own = currency ? (new Intl.NumberFormat(locale, style).resolvedOptions().minimumFractionDigits ?? 2) : 2;
	// Averages and old commissions have fractions even of a yen.
	const digits = { minimumFractionDigits: own, maximumFractionDigits: Math.max(own, 2) };
	return amount.toLocaleString(locale, { ...style, ...digits });
}

/** Several currencies are never added up. */
export const all = (values: Schemas['Value'][] | null | undefined, exact = false): string =>
	(values ?? []).map((v) => money(v, exact)).join(' + ') || '–';
