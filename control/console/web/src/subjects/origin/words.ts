import { escapeControls, labelled, listed, moment, number } from '../../text/format';
import { words } from '../../text/language.svelte';
import type { Server } from './servers';

export const originWords = words({
	en: {
		failing: (since: string, where: string) => `Left out since ${since} by ${where}`,
		allEdges: 'all edges',
		someEdges: (failing: number, all: number) => `${number(failing)} of ${number(all)} edges`,
		failingServers: (site: string, n: number) =>
			n === 1 ? `A server of ${site} is failing` : `${number(n)} servers of ${site} are failing`,
		failingDo: 'Edges send visitors to the site’s other servers, if there are any, and try again by themselves.',
		toSite: 'Open the site',
	},
	zh: {
		failing: (since: string, where: string) => `从 ${since} 起被跳过（${where}）`,
		allEdges: '所有节点',
		someEdges: (failing: number, all: number) => `${number(all)} 个节点中有 ${number(failing)} 个`,
		failingServers: (site: string, n: number) => `${site} 有 ${number(n)} 台源站服务器出了故障`,
		failingDo: '节点会把访客转给这个网站的其他服务器（如果有），并会自动重试。',
		toSite: '查看网站',
	},
});

/** Why a server is left out, since when, and by which edges. */
export function failureOf({ failure = '', since = '', failingAt, edges }: Server): string {
	const w = originWords();
	const maxNamed = 3;
	let where = listed(failingAt.map(escapeControls));
	if (failingAt.length > maxNamed) {
		where = failingAt.length === edges ? w.allEdges : w.someEdges(failingAt.length, edges);
	}
	return labelled(w.failing(moment(since), where), escapeControls(failure));
}
