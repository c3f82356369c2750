// Where a role applies: everywhere, for a domain, in a space or for a live code. A role in a space can be
// limited to one domain as well.
import { api, onceKey } from '../../../api/client';
import { settle } from '../../../api/settle';
import { session } from '../../../app/session.svelte';
import { catalog } from '../../../catalog/catalog.svelte';
import { spaces } from '../../../catalog/spaces.svelte';
import { nameOf, spaceOf, type LiveCode } from '../../../subjects/group/groups';
import { peopleWords as w } from './words';
import { roleWords, type Role } from '../../../subjects/access/roles';

/** The place as the value of an option; empty: everywhere. The domain of a role in a space is a choice of its own. */
export function placeOf(role: Role): string {
	if (role.space) {
		return `space/${role.space}`;
	}
	return role.domain ? `domain/${role.domain}` : '';
}

const managesAll = (): boolean => session.me?.scopes?.includes('admin') ?? false;
const ownerRoles = (): Role[] => (session.me?.roles ?? []).filter((one) => one.role === 'owner');

/** The role on a domain; empty: on any. */
export function onDomain(role: Role, domain: string): Role {
	const { domain: _, ...rest } = role;
	return domain ? { ...rest, domain } : rest;
}

/** The domains for which the user can give a role at its place, without those that somebody's other roles have there.
 * An empty one means any domain. */
export function freeDomains(role: Role, others: Role[] = []): string[] {
	let domains = [role.domain ?? ''];
	if (role.space) {
		const owned = ownerRoles()
			.filter((one) => one.space === role.space)
			.map((one) => one.domain ?? '');
		const choices = catalog.domains.length > 1 ? catalog.domains.map(({ name }) => name) : [];
		domains = managesAll() || owned.includes('') ? ['', ...choices] : owned;
	}
	const taken = others.filter((one) => placeOf(one) === placeOf(role)).map((one) => one.domain ?? '');
	return domains.filter((domain) => !taken.includes(domain));
}

/** The role at another place; in a space, on the first domain that is free. */
export function moved(role: Role, place: string, others: Role[] = []): Role {
	const { domain: _, space: __, ...rest } = role;
	const [, kind, name] = /^(domain|space)\/(.+)$/.exec(place) ?? [];
	const there: Role = kind ? { ...rest, [kind]: name } : rest;
	return there.space ? onDomain(there, freeDomains(there, others)[0] ?? '') : there;
}

/** The places whose people the user manages, as options for a role. */
export function places({ role }: Role, codes: LiveCode[]): [string, string][] {
	const all: [string, string][] = [
		['', ['member', 'creator'].includes(role) ? roleWords().own : roleWords().everywhere],
		...codes
			.filter((code) => !code.space)
			.map((code): [string, string] => [`space/${spaceOf(code)}`, w().roles.code(nameOf(code))]),
		...spaces.options.map(([name, title]): [string, string] => [`space/${name}`, title]),
		...catalog.domains.map(({ name }): [string, string] => [`domain/${name}`, name]),
	];
	const owned = ownerRoles().map(placeOf);
	return managesAll() ? all : all.filter(([place]) => owned.includes(place));
}

/** The role as it is stored: a live code that it is for gets a space of its own. */
export async function shared(role: Role, codes: LiveCode[]): Promise<{ role: Role; error?: unknown }> {
	const code = codes.find((one) => !one.space && role.space === spaceOf(one));
	if (!code) {
		return { role };
	}
	const { name = '', error } = await spaces.put(nameOf(code));
	const path = { domain: code.domain, slug: code.slug };
	const answer = error
		? { error }
		: await settle(
				api.PATCH('/v1/links/{domain}/{slug}', {
					params: { path, header: { 'Idempotency-Key': onceKey() } },
					body: { space: name },
				}),
			);
	return answer.error ? { role, error: answer.error } : { role: { ...role, space: name } };
}
