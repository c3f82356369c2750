// Roles as sentences: people never read words such as member.
import type { Schemas } from '../../api/client';
import { spaces } from '../../catalog/spaces.svelte';
import { templates } from '../../catalog/templates.svelte';
import { escapeControls } from '../../text/format';
import { words } from '../../text/language.svelte';

export type Role = Schemas['RoleFields'];
export type Kind = Role['role'];

export const kinds: Kind[] = ['owner', 'editor', 'member', 'creator', 'viewer'];

export const roleWords = words({
	en: {
		does: {
			owner: 'Can manage everything',
			editor: 'Can edit all links',
			member: 'Can edit their own and shared links',
			creator: 'Can only create links',
			viewer: 'Can only view links',
		} as Record<Kind, string>,
		from: (template: string) => `, from “${template}”`,
		everywhere: 'Everywhere',
		own: 'Only their own links',
		nothing: 'No role yet',
		domain: 'On which domain?',
		anyDomain: 'All domains',
		spaceOn: (space: string, domain: string) => `${space} on ${domain}`,
	},
	zh: {
		does: {
			owner: '全部管理',
			editor: '可改所有短链',
			member: '可改自己和共享的',
			creator: '只能新建',
			viewer: '只能查看',
		} as Record<Kind, string>,
		from: (template: string) => `，用常用设置“${template}”`,
		everywhere: '全部短链',
		own: '只有自己建的短链',
		nothing: '还没有权限',
		domain: '限定域名',
		anyDomain: '所有域名',
		spaceOn: (space: string, domain: string) => `${domain} 上的${space}`,
	},
});

/** What a role allows, as "Can edit their own and shared links". */
export const does = (role: Role): string =>
	roleWords().does[role.role] +
	(role.template
		? roleWords().from(
				escapeControls(templates.options.find(([name]) => name === role.template)?.[1] ?? role.template),
			)
		: '');

/** Where a role applies. */
export function where(role: Role): string {
	if (role.space) {
		const space = spaces.title(role.space);
		return role.domain ? roleWords().spaceOn(space, role.domain) : space;
	}
	return role.domain || (['member', 'creator'].includes(role.role) ? roleWords().own : roleWords().everywhere);
}
