// Suggestions from the values of existing links, so that a tag or a campaign has one spelling.
import { api, type Schemas } from '../api/client';
import { settle } from '../api/settle';

export type Field = 'tag' | 'utm_source' | 'utm_medium' | 'utm_campaign';

/** The most suggestions at once. */
const limit = 50;

/** The most frequent values that contain a text; none if the request fails. */
export async function suggest(of: Field, part = ''): Promise<string[]> {
	const { data } = await settle(
		api.GET('/v1/links/values', { params: { query: { of, limit, ...(part ? { q: part } : {}) } } }),
	);
	return (data?.values ?? []).map((v: Schemas['LinkValue']) => v.value);
}
