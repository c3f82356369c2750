import { catalog } from '../../catalog/catalog.svelte';
import { escapeControls } from '../../text/format';
import { language } from '../../text/language.svelte';
import { countryName, regionName } from '../../text/region';
import { resultsWords as w } from './words';

/** Stands for the clicks that have no value for a property. */
export const noValue = '-';

/** The value as it was recorded, without the prefix that marks a source as a QR code. */
const plainName = (value: string): string => escapeControls(value.replace(/^qr:/, ''));

/** The name of a language, from its code such as zh-CN. */
const languageName = (code: string): string =>
	/^[a-z]{2,3}(-[A-Z]{2})?$/.test(code)
		? (new Intl.DisplayNames([language.code], { type: 'language' }).of(code) ?? code)
		: escapeControls(code);

/** What a value of a property is called, such as a country. */
export function valueName(property: string, value: string): string {
	if (value === noValue) {
		return w().none[property] ?? w().unknown;
	}
	switch (property) {
		case 'os':
		case 'platform':
		case 'device':
			return catalog.name(value);
		case 'country':
			return countryName(value);
		case 'region':
			return regionName(value);
		case 'language':
			return languageName(value);
		case 'browser':
			return value.endsWith('WKWebView') ? catalog.name('webview') : plainName(value);
		case 'weekday':
			return w().weekday(value);
		case 'route':
			return w().route(value);
		case 'hour':
			return `${value}:00`;
		default:
			return plainName(value);
	}
}
