import { number, percent } from '../../text/format';
import { words } from '../../text/language.svelte';

export const replayWords = words({
	en: {
		title: 'Try it on an access log',
		how: (megabytes: number) =>
			`Drop a log of an edge, nginx or Apache here, up to ${megabytes} MB, gzipped or not. It is not stored.`,
		choose: 'Choose a log',
		working: 'Running the log through both versions',
		tooLarge: (megabytes: number) =>
			`This log is larger than ${megabytes} MB. Gzip it, or run suodi filter try where it is.`,
		unreadable: 'This file cannot be read.',
		same: (lines: number) => `None of ${number(lines)} requests would be answered differently`,
		differ: (changed: number, lines: number) =>
			`${number(changed)} of ${number(lines)} requests (${percent(changed / lines)}) would be answered differently`,
		stale: 'The rules have changed since.',
		again: 'Try the log again',
		lacks: (facts: string) => `The log lacks ${facts}, so decisions by these may be wrong.`,
		skipped: (lines: number, first: number) =>
			`Lines in no known format were skipped: ${number(lines)}, the first at line ${first}.`,
		sampled: (visits: number) =>
			`The lines stand for ${number(visits)} visits, so limits are reached later here than on edges.`,
		byRule: 'By rule',
		ofRule: (decided: number, fuel: number | undefined) =>
			`decides ${number(decided)}${fuel === undefined ? '' : `, costs ${number(fuel)} units of fuel a visit`}`,
		byApp: 'By app',
		byLink: 'By link',
		examples: 'Examples',
		atLine: (line: number) => `line ${line}`,
	},
	zh: {
		title: '用访问日志试一试',
		how: (megabytes: number) =>
			`把节点、nginx 或 Apache 的访问日志拖到这里，最大 ${megabytes} MB，可以是 gzip 压缩的。日志不会保存。`,
		choose: '选择日志',
		working: '正在用两个版本重放日志',
		tooLarge: (megabytes: number) =>
			`日志超过 ${megabytes} MB。请先用 gzip 压缩，或在日志所在的机器上运行 suodi filter try。`,
		unreadable: '读不了这个文件。',
		same: (lines: number) => `${number(lines)} 个请求的结果都不变`,
		differ: (changed: number, lines: number) =>
			`${number(lines)} 个请求中，${number(changed)} 个（${percent(changed / lines)}）的结果会不同`,
		stale: '之后规则又改过了。',
		again: '再试一次',
		lacks: (facts: string) => `日志里没有：${facts}。取决于它们的结果不准。`,
		skipped: (lines: number, first: number) => `跳过了 ${number(lines)} 行格式不明的内容，最早在第 ${first} 行。`,
		sampled: (visits: number) => `这些行是 ${number(visits)} 次访问的抽样，所以这里比节点上更晚达到限额。`,
		byRule: '按规则',
		ofRule: (decided: number, fuel: number | undefined) =>
			`决定 ${number(decided)} 次${fuel === undefined ? '' : `，每次访问消耗 ${number(fuel)} 燃料`}`,
		byApp: '按应用',
		byLink: '按链接',
		examples: '例子',
		atLine: (line: number) => `第 ${line} 行`,
	},
});
