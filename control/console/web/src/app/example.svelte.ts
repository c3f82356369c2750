// The example: a tea shop with links, groups and visits, on an installation of its own.
import { api } from '../api/client';
import { settle } from '../api/settle';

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
			location.replace(on ? '/today' : '/');
		}
		return error;
	}
}

export const example = new Example();
