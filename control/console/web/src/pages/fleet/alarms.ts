// Problems that an operator should look at, and what to do about them.
import type { Schemas } from '../../api/client';
import { escapeControls, moment, number } from '../../text/format';
import { fleetWords } from './words';

export type Edge = Schemas['EdgeBody'];
export type Node = Schemas['NodeStatus'];

export interface Alarm {
	bad: boolean;
	title: string;
	/** The cause, if known. */
	detail?: string;
	way?: string;
}

export const rate = (n: number): string => (n > 0 && n < 10 ? n.toFixed(1) : number(Math.round(n)));

const broken = (edge: Edge): boolean =>
	!!edge.last_error || edge.duplicate || (edge.filters ?? []).some((f) => f.error) || edge.errors_per_second >= 0.1;

export const stateOf = (edge: Edge): 'live' | 'soon' | 'broken' =>
	broken(edge) ? 'broken' : edge.stale ? 'soon' : 'live';

const isSilent = (node: Node): boolean => node.state === 'Unreachable';

/** A node's condition in words. One with a slow disk or a wrong state is unhealthy, although it responds. */
export function conditionOf(node: Node): string {
	const w = fleetWords();
	if (node.healthy) {
		return w.well;
	}
	if (node.catching_up) {
		return w.catchingUp;
	}
	return isSilent(node) ? w.away : w.unhealthy;
}

/** Unhealthy edges first, then by name. */
export function sorted(edges: Edge[]): Edge[] {
	const order = { broken: 0, soon: 1, live: 2 };
	return [...edges].sort((a, b) => order[stateOf(a)] - order[stateOf(b)] || a.id.localeCompare(b.id));
}

export function alarms(
	edges: Edge[] | undefined,
	cluster: Schemas['ClusterStatus'] | undefined,
	certificates: Schemas['ManagedCertificate'][] = [],
	gone: Schemas['LostEdge'][] = [],
): Alarm[] {
	const w = fleetWords();
	const found: Alarm[] = [];
	if (cluster && !cluster.leader) {
		found.push({ bad: true, title: w.noLeader, way: w.noLeaderDo });
	}
	for (const node of cluster?.nodes ?? []) {
		if (!node.healthy && !node.catching_up) {
			found.push({
				bad: true,
				title: w.nodeAway(node.id),
				way: w.nodeAwayDo,
				...(node.error ? { detail: escapeControls(node.error) } : {}),
			});
		}
	}
	// The edges of a node that does not respond are not listed, but may be connected.
	if (edges && !edges.length && !cluster?.nodes?.some(isSilent)) {
		found.push({ bad: true, title: w.noEdges, way: w.noEdgesDo });
	}
	for (const edge of gone) {
		found.push({
			bad: false,
			title: w.lostEdge(edge.id, moment(edge.since)),
			way: w.lostDo(escapeControls(edge.id)),
		});
	}
	for (const edge of edges ?? []) {
		if (edge.duplicate) {
			found.push({ bad: true, title: w.duplicate(edge.id), way: w.duplicateDo });
		}
		for (const filter of edge.filters ?? []) {
			if (filter.error) {
				found.push({
					bad: true,
					title: w.filter(edge.id, filter.name, filter.version),
					detail: escapeControls(filter.error),
					way: w.filterDo,
				});
			}
		}
		if (edge.last_error) {
			found.push({
				bad: true,
				title: w.failing(edge.id),
				detail: escapeControls(edge.last_error),
				way: w.failingDo,
			});
		} else if (edge.errors_per_second >= 0.1) {
			found.push({ bad: true, title: w.errorsOf(edge.id, rate(edge.errors_per_second)), way: w.failingDo });
		}
		if (edge.stale) {
			found.push({ bad: false, title: w.stale(edge.id, w.seconds(edge.lag_seconds)), way: w.staleDo });
		}
	}
	for (const held of certificates) {
		const why = held.held_up;
		found.push({
			bad: held.state !== 'valid',
			title: held.state === 'valid' ? w.notRenewed(held.name) : w.noCertificate(held.name),
			way: w.certificateDo[why?.problem ?? ''] ?? w.certificateElse,
			...(why ? { detail: escapeControls(why.detail) } : {}),
		});
	}
	return [...found, ...(cluster?.hints ?? []).map((hint) => ({ bad: false, title: escapeControls(hint) }))];
}
