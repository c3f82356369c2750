import { number } from '../../text/format';
import { words } from '../../text/language.svelte';

const minute = 60;
const hour = 60 * minute;
const day = 24 * hour;

/** A time in the largest of some units, from seconds to days, of which it has two. */
function span(seconds: number, units: [string, string, string, string]): string {
	const sizes = [1, minute, hour, day];
	const at = sizes.filter((size) => size > 1 && seconds >= 2 * size).length;
	return `${number(Math.round(seconds / (sizes[at] ?? 1)))} ${units[at]}`;
}

export const workerWords = words({
	en: {
		title: 'Workers',
		how: 'Workers follow changes within seconds while they have visits, and nothing waits for them. Visits are counted since the edges were started.',
		worker: 'Worker',
		visits: 'Visits',
		handedOn: 'Handed on',
		age: 'Age of data',
		version: 'Version',
		span: (seconds: number) => span(seconds, ['s', 'min', 'h', 'days']),
		neverAsked: 'never asked',
		oldEdges: (ids: string) => `These edges or their relays are too old to supply workers: ${ids}. Upgrade them.`,
		revoke: 'Revoke',
		revokeAsk: (name: string) => `Revoke the worker ${name}?`,
		revokeHow:
			'Edges will refuse its token from now on. The worker itself stays deployed, so first send its visitors back to your own edges.',
		revoked: (name: string) => `Revoked ${name}`,
	},
	zh: {
		title: 'Worker',
		how: 'Worker 有访问时会在几秒内同步改动，保存时不会等它。访问次数从边缘节点启动时算起。',
		worker: '名称',
		visits: '访问',
		handedOn: '转交节点',
		age: '距上次同步',
		version: '程序版本',
		span: (seconds: number) => span(seconds, ['秒', '分钟', '小时', '天']),
		neverAsked: '还没有同步过',
		oldEdges: (ids: string) => `这些边缘节点或其中继版本太旧，不能给 Worker 提供数据：${ids}。请先升级。`,
		revoke: '撤销',
		revokeAsk: (name: string) => `撤销 Worker ${name}？`,
		revokeHow: '边缘节点从此不再接受它的令牌。Worker 本身不会下线，请先把访客切回您自己的边缘节点。',
		revoked: (name: string) => `已撤销 ${name}`,
	},
});
