// Descriptions of routes.
import type { Schemas } from '../../api/client';
import { catalog } from '../../catalog/catalog.svelte';
import { escapeControls, moment } from '../../text/format';
import { language } from '../../text/language.svelte';

type When = Schemas['When'];

/** The conditions of a route, as "WeChat, QQ · 09:00-18:00". */
export function conditions(when: When | undefined): string {
	const platforms = [...(when?.platforms ?? []), ...(when?.os ?? []), ...(when?.devices ?? [])].map((id) =>
		catalog.name(id),
	);
	const weekday = (day: string) =>
		new Date(
			`2024-01-0${['mon', 'tue', 'wed', 'thu', 'fri', 'sat', 'sun'].indexOf(day) + 1}T12:00`,
		).toLocaleDateString(language.code === 'zh' ? 'zh-CN' : 'en-GB', { weekday: 'short' });
	const lists = [platforms, when?.countries ?? [], when?.languages ?? [], (when?.weekdays ?? []).map(weekday)];
	const single = [
		when?.hours,
		when?.from && `≥ ${moment(when.from)}`,
		when?.until && `< ${moment(when.until)}`,
		when?.visit && `#${when.visit}`,
	];
	return escapeControls([...lists.map((list) => list.join(', ')), ...single].filter(Boolean).join(' · '));
}
