// What is slow or runs out, and where.
import { moment, number } from '../../text/format';
import type { Edge, Node } from './alarms';
import { fleetWords } from './words';

const short = (n: number): string => number(Number(n.toPrecision(2)));

export function measured(edges: Edge[], nodes: Node[]): { name: string; text: string; value: number; where: string }[] {
	const w = fleetWords();
	const slowest = [...edges].sort((a, b) => b.redirect_ms - a.redirect_ms)[0];
	const leader = nodes.find((n) => n.leader);
	const fullest = nodes.filter((n) => n.disk_free).sort((a, b) => (a.disk_free ?? 0) - (b.disk_free ?? 0))[0];
	const keeper = [...nodes].sort((a, b) => (b.backed_up_until ?? '').localeCompare(a.backed_up_until ?? ''))[0];
	const time = (ms = 0) => (ms ? `${short(ms)} ms` : '—');
	return [
		{
			name: w.redirects,
			text: time(slowest?.redirect_ms),
			value: slowest?.redirect_ms ?? 0,
			where: slowest?.redirect_ms ? slowest.id : '',
		},
		{ name: w.commits, text: time(leader?.commit_ms), value: leader?.commit_ms ?? 0, where: leader?.id ?? '' },
		{
			name: w.disk,
			text: fullest ? `${short((fullest.disk_free ?? 0) / 1e9)} GB` : '—',
			value: fullest?.disk_free ?? 0,
			where: fullest?.id ?? '',
		},
		{ name: w.waiting, text: number(leader?.waiting_events ?? 0), value: leader?.waiting_events ?? 0, where: '' },
		{
			name: w.backup,
			text: keeper?.backed_up_until ? moment(keeper.backed_up_until) : w.noBackup,
			value: 0,
			where: keeper?.backed_up_until ? keeper.id : '',
		},
	];
}
