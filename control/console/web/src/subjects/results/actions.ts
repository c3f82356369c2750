// The changes that results offer to make.
import { api, onceKey, type Link, type Schemas } from '../../api/client';
import { settle } from '../../api/settle';

type Path = { domain: string; slug: string };

export const readLink = (path: Path) => settle(api.GET('/v1/links/{domain}/{slug}', { params: { path } }));

const headerFor = (link: Link) => ({ 'If-Match': `"${link.revision}"`, 'Idempotency-Key': onceKey() });

/** Ends a link's split, and sends its visitors to one destination. */
export const endSplit = (link: Link, url: string) =>
	settle(
		api.PATCH('/v1/links/{domain}/{slug}', {
			params: { path: { domain: link.domain, slug: link.slug }, header: headerFor(link) },
			body: { url, split: null },
		}),
	);

/** Takes back the change that made a link what it is, unless it has changed again. */
export const undoChange = (link: Link) =>
	settle(
		api.POST('/v1/links/{domain}/{slug}/undo', {
			params: { path: { domain: link.domain, slug: link.slug }, header: headerFor(link) },
		}),
	);

/** The names of the links that can get no orders, because the shop does not learn that a visitor came through them. */
export const untracked = (links: Schemas['Place'][]): string[] =>
	links.filter((link) => link.unlinked && link.state !== 'ended').map((link) => `${link.domain}/${link.slug}`);

/** Makes the destinations of some links get the id of each click. Returns the error, if any. */
export async function trackOrders(names: string[]): Promise<unknown> {
	const { data, error } = await settle(
		api.POST('/v1/edits', {
			params: { header: { 'Idempotency-Key': onceKey() } },
			body: { only: names, set: { click_parameter: 'sclid' } },
		}),
	);
	return error ?? (data?.failed ? { detail: data.problems?.[0]?.text } : undefined);
}
