// Highlighting and completion for rule sets: YAML, with conditions in CEL after "when".
import {
	snippetCompletion,
	type Completion,
	type CompletionContext,
	type CompletionResult,
} from '@codemirror/autocomplete';
import { HighlightStyle, StreamLanguage, syntaxHighlighting } from '@codemirror/language';
import { tags } from '@lezer/highlight';
import { words } from '../../text/language.svelte';

interface State {
	/** The key whose value is being read. */
	key: string;
}

const verdicts = /^(allow|deny|guide|route|log|pass|open|closed)\b/;

export const ruleSet = StreamLanguage.define<State>({
	name: 'rule set',
	startState: () => ({ key: '' }),
	token(stream, state) {
		if (stream.sol()) {
			stream.eatSpace();
			stream.match(/^-\s+/);
			state.key = /^[ \t]/.test(stream.string) ? state.key : '';
		}
		if (stream.eatSpace()) {
			return null;
		}
		if (stream.match(/^#.*/)) {
			return 'comment';
		}
		const key = stream.match(/^([A-Za-z_][\w-]*)(?=:(\s|$))/) as RegExpMatchArray | null;
		if (key) {
			state.key = key[1] ?? '';
			return 'propertyName';
		}
		if (state.key !== 'when' && state.key !== 'name' && stream.match(verdicts)) {
			return state.key === 'then' || state.key === 'expect' || state.key === 'fail' ? 'keyword' : null;
		}
		if (stream.match(/^"(?:[^"\\]|\\.)*"?/) || (state.key === 'when' && stream.match(/^'[^']*'?/))) {
			return 'string';
		}
		if (state.key === 'when' && stream.match(/^(visit|link|lists|params)\b/)) {
			return 'variableName';
		}
		if (stream.match(/^-?\d+(?![\w.])/)) {
			return 'number';
		}
		if (!stream.match(/^[^\s"'#:,[\]{}()&|!=<>]+/)) {
			stream.next();
		}
		return null;
	},
	languageData: { commentTokens: { line: '#' }, closeBrackets: { brackets: ['(', '[', '{', '"'] } },
});

/** Highlighting with the page's colours. */
export const colours = syntaxHighlighting(
	HighlightStyle.define([
		{ tag: tags.propertyName, color: 'var(--accent)' },
		{ tag: tags.keyword, fontWeight: '650' },
		{ tag: tags.string, color: 'var(--warn)' },
		{ tag: [tags.number, tags.variableName], color: 'var(--route)' },
		{ tag: tags.comment, color: 'var(--soft)' },
	]),
);

const w = words({
	en: {
		deny: 'refuse and say why',
		guide: 'ask visitors to use a browser',
		route: 'send elsewhere',
		allow: 'skip the remaining filters',
		log: 'only count',
		pass: 'go on to the link',
		open: 'visits continue if it fails',
		closed: 'visits are refused if it fails',
		rule: 'a new rule',
		test: 'a new test',
		platforms: 'all matching platforms',
		platform: 'the most specific platform',
		os: 'the operating system',
		device: 'mobile, tablet or desktop',
		bot: 'a bot',
		hour: 'in the domain’s time zone',
		weekday: '1 Monday to 7 Sunday',
		date: 'such as 20270324',
		time: 'Unix seconds',
		hash: 'constant per visitor and link',
		visitor: 'constant per address and browser',
		country: 'two letters',
		region: 'province or state',
		browser: 'name of the browser',
		browser_major: 'version of the browser',
		os_major: 'version of the system',
		browser_family: 'name of the browser on any device',
		app_version: 'compares as a version: < "8.0.30"',
		os_version: 'compares as a version: <= "16.3"',
		browser_version: 'compares as a version: < "100"',
		minute: '0 to 59',
		language: 'the visitor’s preferred language',
		host: 'the short link’s domain',
		slug: 'the custom ending',
		path: 'including the leading slash',
		query: 'after the question mark',
		referrer: 'page that the visitor came from',
		referrer_host: 'without www.',
		asn: 'network number',
		user_agent: 'as sent by the browser',
		requested_with: 'package name of the Android app',
		ip: 'use it with inCIDR',
		link: {
			allow: 'only these apps can open the link',
			guard: 'ask visitors to use a browser',
			tags: 'as in "spring" in link.tags',
			campaign: 'name of the campaign',
			missing: 'the path has no link',
		} as Record<string, string>,
	},
	zh: {
		deny: '显示原因页',
		guide: '提示用浏览器打开',
		route: '跳到别处',
		allow: '不再问后面的规则',
		log: '只计数',
		pass: '继续访问短链',
		open: '出错时放行',
		closed: '出错时拒绝',
		rule: '新规则',
		test: '新测试',
		platforms: '识别出的全部平台',
		platform: '最具体的平台',
		os: '操作系统',
		device: '手机、平板或电脑',
		bot: '机器人',
		hour: '按域名的时区',
		weekday: '1 周一到 7 周日',
		date: '如 20270324',
		time: 'Unix 秒',
		hash: '同一访客在同一短链上不变',
		visitor: '同一地址和浏览器不变',
		country: '两个字母',
		region: '省或州',
		browser: '名称',
		browser_major: '版本',
		os_major: '版本',
		browser_family: '浏览器名称，不分设备',
		app_version: '按版本比较：< "8.0.30"',
		os_version: '按版本比较：<= "16.3"',
		browser_version: '按版本比较：< "100"',
		minute: '0 到 59',
		language: '首选语言',
		host: '短链的域名',
		slug: '短链后缀',
		path: '带斜杠',
		query: '问号后面',
		referrer: '来源',
		referrer_host: '来源域名，不含 www.',
		asn: '网络编号 (ASN)',
		user_agent: '原样',
		requested_with: '安卓应用包名',
		ip: '用于 inCIDR',
		link: {
			allow: '允许访问的平台',
			guard: '防红平台',
			tags: '如 "spring" in link.tags',
			campaign: '活动名称',
			missing: '这个路径没有链接',
		} as Record<string, string>,
	},
});

const facts = [
	'platform',
	'platforms',
	'os',
	'device',
	'bot',
	'hour',
	'minute',
	'weekday',
	'date',
	'time',
	'country',
	'region',
	'language',
	'host',
	'slug',
	'path',
	'query',
	'referrer',
	'referrer_host',
	'user_agent',
	'requested_with',
	'asn',
	'visitor',
	'app_version',
	'os_version',
	'browser_family',
	'browser_version',
	'browser',
	'browser_major',
	'os_major',
	'hash',
	'ip',
] as const;
const fields = {
	top: ['name', 'fail', 'paths', 'params', 'rules', 'tests'],
	rule: ['name', 'when', 'then', 'limit', 'by', 'exact', 'to', 'reason', 'page', 'status', 'headers', 'add'],
	test: ['name', 'visit', 'link', 'params', 'expect', 'reason', 'status'],
};
const offered = (labels: readonly string[], detail: (label: string) => string = () => '', type = ''): Completion[] =>
	labels.map((label) => ({ label, detail: detail(label), type }));

/** Completes verdicts, facts, platforms or fields, depending on the position. */
export function completer(platforms: () => { id: string; name: string }[]) {
	return (context: CompletionContext): CompletionResult | null => {
		const line = context.state.doc.lineAt(context.pos);
		const before = line.text.slice(0, context.pos - line.from);
		const found = (length: number, options: Completion[]): CompletionResult => ({
			from: context.pos - length,
			options,
			validFor: /^[\w-]*$/,
		});

		const verdict = /(?:^|[\s{-])(then|expect|fail):\s*(\w*)$/.exec(before);
		if (verdict) {
			const choices = {
				then: ['deny', 'guide', 'route', 'allow', 'pass', 'log'],
				expect: ['pass', 'deny', 'guide', 'route', 'allow'],
				fail: ['open', 'closed'],
			}[verdict[1] as 'then'];
			return found(
				verdict[2]?.length ?? 0,
				offered(choices, (label) => w()[label as 'deny']),
			);
		}
		const fact = /\b(visit|link)\.(\w*)$/.exec(before);
		if (fact) {
			const options =
				fact[1] === 'link'
					? offered(['tags', 'campaign', 'allow', 'guard'], (label) => w().link[label] ?? '')
					: offered(facts, (label) => w()[label as 'ip']);
			return found(fact[2]?.length ?? 0, options);
		}
		const quoted = /(?:platforms?|os|allow|guard|intersects)\b[^"]*(?:"[^"]*"[^"]*)*"([\w-]*)$/.exec(before);
		if (quoted) {
			return found(
				quoted[1]?.length ?? 0,
				platforms().map((p) => ({ label: p.id, detail: p.name })),
			);
		}
		if (/\bwhen:.*$/.test(before)) {
			const word = /\b[a-z]\w*$/.exec(before);
			return word || context.explicit
				? found(word?.[0].length ?? 0, offered(['visit', 'link', 'lists', 'params']))
				: null;
		}
		const field = /^(\s*(?:- )?)(\w*)$/.exec(before);
		if (!field || (!field[2] && !context.explicit)) {
			return null;
		}
		const typed = field[2]?.length ?? 0;
		if (!field[1]) {
			return found(typed, offered(fields.top));
		}
		const above = context.state.doc.sliceString(0, line.from);
		const inTests = above.lastIndexOf('\ntests:') > above.lastIndexOf('\nrules:');
		const whole = inTests
			? snippetCompletion('name: ${name}\n  visit: {user_agent: "${}", hour: 12}\n  expect: pass', {
					label: 'name',
					detail: w().test,
				})
			: snippetCompletion('name: ${name}\n  when: ${visit.platform == "wechat"}\n  then: ${guide}', {
					label: 'name',
					detail: w().rule,
				});
		const options = offered(inTests ? fields.test : fields.rule);
		return found(typed, field[1].includes('-') ? [whole, ...options.slice(1)] : options);
	};
}
