// The console's language, and its message tables.

export type Code = 'en' | 'zh';

const kept = 'language';

function first(): Code {
	const chosen = localStorage.getItem(kept);
	if (chosen === 'en' || chosen === 'zh') {
		return chosen;
	}
	const spoken = navigator.languages.map((l) => l.slice(0, 2).toLowerCase());
	return spoken.find((l) => l === 'zh' || l === 'en') ?? 'en';
}

class Language {
	code: Code = $state(first());
	/** The time zone that the user has set; undefined: the browser's. */
	zone: string | undefined = $state();

	choose(code: Code): void {
		this.code = code;
		localStorage.setItem(kept, code);
	}

	/** Takes on what a user has set. A language that was chosen on this device stays, unless the user has just set another. */
	follow(
		{ language: code = '', time_zone: zone = '' }: { language?: string; time_zone?: string },
		anew = false,
	): void {
		if (anew) {
			localStorage.removeItem(kept);
		}
		this.code = (code === 'en' || code === 'zh') && !localStorage.getItem(kept) ? code : first();
		try {
			this.zone = new Intl.DateTimeFormat('en', { timeZone: zone }).resolvedOptions().timeZone;
		} catch {
			this.zone = undefined; // none is set, or the browser does not know it yet
		}
	}
}

export const language = new Language();

/** The messages in the current language. A message that one language lacks is a type error. */
export function words<T>(table: { en: T; zh: NoInfer<T> }): () => T {
	return () => table[language.code];
}
