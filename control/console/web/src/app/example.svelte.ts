// The example: a tea shop with links, groups and visits, on an installation of its own.
import { api } from '../api/client';
import { settle } from '../api/settle';
import { language } from '../text/language.svelte';

/** Chat groups are how shops sell in China. Elsewhere, people come to see a campaign. */
const firstPage = (): string => (language.code === 'zh' ? '/today' : '/results/spring');

class Example {
	/** What this browser shows comes from the example. */
	shown: boolean = $state(false);

	/** Shows it, or ends it, and returns the error, if any. All pages are loaded anew. */
	async show(on: boolean): Promise<unknown> {
		const { error } = await settle(
			on
				? api.POST('/v1/example', {
						params: { query: { time_zone: Intl.DateTimeFormat().resolvedOptions().timeZone } },
					})
				: api.DELETE('/v1/example'),
		);
		if (!error) {
			localStorage.removeItem('groups'); // what is there is something else now
			location.replace(on ? firstPage() : '/');
		}
		return error;
	}
}

export const example = new Example();
