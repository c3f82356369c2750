// A guest's last links. Guests have no account, so only this device knows which links are theirs.
import type { Schemas } from '../../../api/client';
import { keep, recall } from '../../../app/draft';

export type GuestLink = Schemas['GuestLink'] & { title: string };

const key = 'guest links';
const maxLinks = 20;

/** The links that still work, newest first. */
export const recallLinks = (): GuestLink[] =>
	recall(key, { links: [] as GuestLink[] }).links.filter((link) => Date.parse(link.ends_at) > Date.now());

/** Stores the first of these links, and returns them. */
export function keepLinks(all: GuestLink[]): GuestLink[] {
	const links = all.slice(0, maxLinks);
	keep(key, links.length ? { links } : undefined);
	return links;
}
