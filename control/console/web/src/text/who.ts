// Who did something, as people read it. Records hold ids, the API adds the names.
import { escapeControls } from './format';
import { words } from './language.svelte';

const whoWords = words({
	en: { forgotten: 'a former user', system: 'Suodi', guest: 'a guest', staff: 'a colleague with a staff link' },
	zh: { forgotten: '已抹去名字的人', system: '系统', guest: '访客', staff: '用换码链接的同事' },
});

/** A user's or service's name; empty: it is not known, as for tokens that ended before names were kept. */
export function who(id: string, name: string | undefined): string {
	if (id.startsWith('signed-link-')) {
		return whoWords().staff;
	}
	if (name || !/^u?[0-9a-f]{12}$/.test(id)) {
		return id === 'system' || id === 'guest' ? whoWords()[id] : escapeControls(name || id);
	}
	return id.startsWith('u') ? whoWords().forgotten : '';
}
