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
import { factDetails } from './facts.gen';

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
	},
});

const details = words(factDetails);

/** Returns the facts of the visit or the link. */
function factsOf(owner: string): Completion[] {
	return Object.entries(details())
		.filter(([name]) => name.startsWith(`${owner}.`))
		.map(([name, detail]) => ({ label: name.slice(owner.length + 1), detail }));
}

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
			return found(fact[2]?.length ?? 0, factsOf(fact[1] ?? ''));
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
