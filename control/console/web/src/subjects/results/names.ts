import { catalog } from '../../catalog/catalog.svelte';
import { escapeControls } from '../../text/format';
import { language } from '../../text/language.svelte';
import { countryName, regionName } from '../../text/region';
import { resultsWords as w } from './words';

/** The name of a language, from its code such as zh-CN. */
const languageName = (code: string): string =>
	/^[a-z]{2,3}(-[A-Z]{2})?$/.test(code)
		? (new Intl.DisplayNames([language.code], { type: 'language' }).of(code) ?? code)
		: escapeControls(code);

/** What a value of a property is called, such as a country. */
export const valueName = (by: string, value: string): string =>
	value === '-'
		? (w().none[by] ?? w().unknown)
		: by === 'os' || by === 'platform' || by === 'device'
			? catalog.name(value)
			: by === 'country'
				? countryName(value)
				: by === 'region'
					? regionName(value)
					: by === 'language'
						? languageName(value)
						: by === 'browser' && value.endsWith('WKWebView')
							? catalog.name('webview')
							: by === 'weekday'
								? w().weekday(value)
								: by === 'route'
									? w().route(value)
									: by === 'hour'
										? `${value}:00`
										: escapeControls(value.replace(/^qr:/, ''));
