import { number, percent } from '../../text/format';
import { words } from '../../text/language.svelte';

const lines = (all: number[]): string =>
	all.length < 2 ? `${all[0] ?? 1}` : `${all.slice(0, -1).join(', ')} and ${all.at(-1)}`;

export const rulesWords = words({
	en: {
		choose: 'Choose rules',
		create: 'New rules',
		platforms: 'Platforms',
		history: 'History',
		tidy: 'Format',
		onEdges: (n: number) => (n === 1 ? '1 edge' : `${number(n)} edges`),
		inForce: (v: number, edges: string) => `Version ${v} is active on ${edges}`,
		notLoaded: (v: number) => `Version ${v} is active once edges load it`,
		notInForce: 'No version is active',
		onTrial: (v: number) => `version ${v} is being tried out`,
		waits: (v: number) => `version ${v} is ready to use`,
		draft: (v: number) => `Version ${v}, draft`,
		version: (v: number) => `Version ${v}`,
		kept: 'saved as you type',
		discard: 'Discard the draft',
		marks: (v: number) => `Changes since version ${v}`,
		problems: (n: number, at: number[]) =>
			n === 1
				? `1 problem on line ${at[0]}`
				: `${n} problems on ${at.length === 1 ? 'line' : 'lines'} ${lines(at)}`,
		right: 'No problems',
		usable: 'Ready to use',
		checking: 'Checking',
		atLine: (n: number) => `Line ${n}:`,
		decide: (v: number) => `The trial of version ${v} runs until you decide`,
		same: 'No changes',
		tryOn: () => `Try it on ${percent(0.05)}`,
		useNow: 'Use for everyone',
		tryOut: 'Try it out',
		tryHow: 'Test the draft on one visit or on recent ones.',
		hour: 'Hour',
		country: 'Country',
		link: 'Link',
		from: 'Referrer',
		address: 'IP',
		verdicts: {
			pass: 'No rule applies: the visit continues',
			passedOn: 'The visit continues',
			allow: 'Let through',
			deny: 'Refused with a reason',
			guide: 'Asked to use a browser',
			route: 'Sent elsewhere',
		} as Record<string, string>,
		byRule: (n: number) => `by rule ${n}`,
		broke: 'The rules fail on this visit',
		firstRight: 'Fix the problems first to see what this visitor gets.',
		ofRecent: 'See the effect on recent visits',
		recent: (n: number) => (n === 1 ? 'Out of 1 recent visit, ' : `Out of ${number(n)} recent visits, `),
		differ: (n: number) =>
			n === 0
				? 'none would end differently'
				: n === 1
					? '1 would end differently'
					: `${number(n)} would end differently`,
		noVisits: 'No recent visits.',
		noneSeen: 'none would end differently, as far as can be seen',
		caveat: (note: string) => `Note: ${note}.`,
		show: 'Show examples',
		hide: 'Hide examples',
		trial: (v: number) => `Trial of version ${v}`,
		live: 'live',
		sees: (n: number, of: number) =>
			`${number(n)} of ${number(n + of)} visits. Each visitor always gets the same version.`,
		none: 'No visits yet. Each visitor always gets the same version.',
		shares: {
			passed: 'pass',
			allowed: 'allow',
			guided: 'guide',
			routed: 'route',
			denied: 'deny',
			failed: 'failed',
		},
		ends: (change: number, failures: number) =>
			`The trial ends automatically if any of these shares differs by more than ${Math.round(change * 100)} percentage points between the versions, or if the new version fails on ${percent(failures)} more of its visits.`,
		onWorkers:
			'Workers follow within seconds and are not waited for. Their visits are not counted here, and cannot end the trial.',
		notOnWorkers: 'A trial on named edges does not run on workers.',
		forAll: 'Use for everyone',
		undo: 'Undo',
		promoted: (v: number) => `Version ${v} is now used for everyone`,
		tried: (v: number) => `The trial of version ${v} has started`,
		ended: 'The trial has ended, and everything is back to how it was',
		back: (v: number) => (v ? `Version ${v} is active again` : 'No version is active now'),
		halted: (v: number) => `The trial of version ${v} has ended. See the history for details.`,
		moved: (name: string) =>
			`${name} has changed in the meantime, so nothing was done. Check its state, then try again.`,
		events: {
			pushed: 'pushed',
			promoted: 'used for everyone',
			'canary started': 'trial started',
			'canary changed': 'trial changed',
			'canary ended': 'trial ended',
			'canary halted': 'rolled back automatically',
			'rolled back': 'active again',
		} as Record<string, string>,
		open: 'Open in the editor',
		diverts: (v: number, n: number, of: number) =>
			`Version ${v} would turn away ${number(n)} of ${number(of)} visitors`,
		divertsHow: (v: number) =>
			`Based on recent visits by people, version ${v} would refuse these visitors or send them to another address.`,
		refuses: (v: number, n: number, of: number) =>
			`Version ${v} would refuse ${number(n)} of ${number(of)} known browsers and apps`,
		refusesHow: 'There are too few recent visits to tell how many visitors that would be.',
		outcomes: {
			pass: 'redirected as usual',
			allow: 'let through',
			deny: 'refused',
			guide: 'asked to use a browser',
			route: 'sent elsewhere',
			broken: 'rule error',
		} as Record<string, string>,
		unknownVisitors: 'Unknown',
		otherVisitors: 'Others',
		blamed: 'Most of them by this rule:',
		uncertain: (v: number) => `Version ${v} may be a mistake`,
		runsNowhere: 'These rules decide no visit: they are not in the chain, and no link or domain uses them.',
		wasHalted: (v: number, when: string) => `The trial of version ${v} was ended automatically, ${when}`,
		answer: { status: 'status', added: 'adds' },
		keepVersion: (v: number) => `Keep version ${v}`,
		notNow: 'Do not use it yet',
		typeName: 'To use it anyway, type the name of the rules',
		returnTo: (v: number) => `Return to version ${v}`,
		withdraw: (v: number) => `Stop using version ${v}`,
		module: 'This filter is a compiled module. You can try it out, use it and roll it back here, but you can only change it from the command line.',
		theirs: 'Someone else changed these rules while you were editing. Your draft has been kept. Check the history, then continue.',
		reload: 'Continue with my draft',
		noRules: 'No rules yet',
		noRulesHow: 'Write your first rules',
		matched: {
			never: 'matches no recent visit or known device',
			total: (n: number, beyond: number) =>
				`, ${number(n)} in total${beyond ? `, ${number(beyond)} beyond the limit` : ''}`,
		},
		lists: {
			has: (n: number, kind: string) =>
				`${{ hosts: 'Hosts, with their subdomains', networks: 'Networks', words: 'Words', slugs: 'Links', parts: 'Parts of a text' }[kind] ?? kind}: ${number(n)}. Changes take effect within a second, without a new version of the rules.`,
			none: 'This list does not exist yet. Add an entry to create it.',
			add: 'New entries, one per line',
			addNow: (n: number) => (n === 1 ? 'Add 1 entry' : `Add ${number(n)} entries`),
			find: 'Find an entry',
			remove: (entry: string) => `Remove ${entry}`,
			changed: (name: string, n: number) => `${name} has ${number(n)} ${n === 1 ? 'entry' : 'entries'}`,
		},
		newName: 'campaign',
		firstRule: 'in apps at night',
		firstTest: 'a browser at night',
	},
	zh: {
		choose: '选择规则',
		create: '新建规则',
		platforms: '平台',
		history: '修改记录',
		tidy: '整理格式',
		onEdges: (n: number) => `${number(n)} 个节点`,
		inForce: (v: number, edges: string) => `第 ${v} 版在 ${edges}上生效`,
		notLoaded: (v: number) => `第 ${v} 版在节点加载后生效`,
		notInForce: '还没有版本生效',
		onTrial: (v: number) => `第 ${v} 版正在试用`,
		waits: (v: number) => `第 ${v} 版等待启用`,
		draft: (v: number) => `第 ${v} 版草稿`,
		version: (v: number) => `第 ${v} 版`,
		kept: '边写边存',
		discard: '放弃草稿',
		marks: (v: number) => `对比第 ${v} 版`,
		problems: (n: number, at: number[]) => `${n} 处问题，第 ${at.join('、')} 行`,
		right: '没有问题',
		usable: '可以使用',
		checking: '正在检查',
		atLine: (n: number) => `第 ${n} 行：`,
		decide: (v: number) => `第 ${v} 版试用中，等待决定`,
		same: '没有改动',
		tryOn: () => `灰度试用 ${percent(0.05)}`,
		useNow: '全量生效',
		tryOut: '试一试',
		tryHow: '用草稿判断一次访问，或最近的真实访问。',
		hour: '几点',
		country: '国家',
		link: '短链',
		from: '来源网页',
		address: 'IP',
		verdicts: {
			pass: '没有规则决定，继续访问',
			passedOn: '继续访问',
			allow: '放行',
			deny: '拒绝并说明原因',
			guide: '提示用浏览器打开',
			route: '跳到别处',
		} as Record<string, string>,
		byRule: (n: number) => `第 ${n} 条规则`,
		broke: '规则在这次访问上出错',
		firstRight: '先改好问题，就能看到这位访客看到什么。',
		ofRecent: '看看最近的访问会有什么变化',
		recent: (n: number) => `最近 ${number(n)} 次访问中，`,
		differ: (n: number) => (n === 0 ? '结果都不变' : `${number(n)} 次结果会不同`),
		noVisits: '最近没有访问。',
		noneSeen: '就能看到的部分而言，结果不变',
		caveat: (note: string) => `注意：${note}。`,
		show: '看看',
		hide: '收起',
		trial: (v: number) => `第 ${v} 版试用中`,
		live: '实时',
		sees: (n: number, of: number) => `${number(n + of)} 次访问中的 ${number(n)} 次。同一访客不会变来变去。`,
		none: '还没有访问。同一访客不会变来变去。',
		shares: { passed: '不决定', allowed: '放行', guided: '提示', routed: '跳转', denied: '拒绝', failed: '出错' },
		ends: (change: number, failures: number) =>
			`比例变化超过 ${Math.round(change * 100)} 个百分点，或出错多 ${percent(failures)}，就自动撤回。`,
		onWorkers: 'Worker 会在几秒内跟上，这里不等它。它的访问不计入上面的数字，也不会触发自动撤回。',
		notOnWorkers: '指定了节点的试用不在 Worker 上运行。',
		forAll: '全量生效',
		undo: '撤回',
		promoted: (v: number) => `第 ${v} 版已全量生效`,
		tried: (v: number) => `第 ${v} 版开始试用`,
		ended: '试用结束，恢复原样',
		back: (v: number) => (v ? `第 ${v} 版重新生效` : '没有版本生效了'),
		halted: (v: number) => `第 ${v} 版的试用已结束，详见修改记录`,
		moved: (name: string) => `${name} 期间有变化，没有执行。请先看看现在的状态。`,
		events: {
			pushed: '提交',
			promoted: '全量生效',
			'canary started': '开始试用',
			'canary changed': '调整试用',
			'canary ended': '试用结束',
			'canary halted': '自动撤回',
			'rolled back': '重新生效',
		} as Record<string, string>,
		open: '在编辑器中打开',
		diverts: (v: number, n: number, of: number) => `第 ${v} 版会拦住 ${number(of)} 次访问中的 ${number(n)} 次`,
		divertsHow: (v: number) => `按最近的真人访问推算：第 ${v} 版会拒绝他们，或把他们带到别的网址。`,
		refuses: (v: number, n: number, of: number) =>
			`第 ${v} 版会拒绝 ${number(of)} 种已知浏览器和应用中的 ${number(n)} 种`,
		refusesHow: '最近的访问太少，看不出会影响多少访客。',
		outcomes: {
			pass: '正常打开',
			allow: '放行',
			deny: '被拒绝',
			guide: '提示用浏览器打开',
			route: '跳到别处',
			broken: '规则出错',
		} as Record<string, string>,
		unknownVisitors: '未知',
		otherVisitors: '其他',
		blamed: '主要是这条规则：',
		uncertain: (v: number) => `第 ${v} 版可能有问题`,
		runsNowhere: '这组规则不处理任何访问：它不在规则顺序里，也没有短链或域名使用它。',
		wasHalted: (v: number, when: string) => `第 ${v} 版的试用已自动撤回（${when}）`,
		answer: { status: '状态码', added: '加上' },
		keepVersion: (v: number) => `继续用第 ${v} 版`,
		notNow: '先不启用',
		typeName: '确定要这样，请输入规则的名称',
		returnTo: (v: number) => `回到第 ${v} 版`,
		withdraw: (v: number) => `停用第 ${v} 版`,
		module: '这是编译好的模块，用命令行修改；试用、启用和撤回可以在这里做。',
		theirs: '编辑期间别人改了这些规则。草稿还在；看过修改记录再继续。',
		reload: '继续用我的草稿',
		noRules: '还没有规则',
		noRulesHow: '写第一条',
		matched: {
			never: '从不：没有访问或已知设备符合',
			total: (n: number, beyond: number) =>
				`，累计 ${number(n)}${beyond ? `，其中 ${number(beyond)} 次超限` : ''}`,
		},
		lists: {
			has: (n: number, kind: string) =>
				`${number(n)} 个${{ hosts: '域名，含子域名', networks: '网段', words: '词', slugs: '短链后缀', parts: '片段，出现在文字中即可' }[kind] ?? kind}。改动一秒内生效，规则不用改。`,
			none: '这个名单还不存在，所以里面什么都没有。',
			add: '添加，每行一个',
			addNow: (n: number) => `添加 ${number(n)} 条`,
			find: '查找',
			remove: (entry: string) => `移除 ${entry}`,
			changed: (name: string, n: number) => `${name} 现有 ${number(n)} 条`,
		},
		newName: 'campaign',
		firstRule: '夜间在应用里',
		firstTest: '夜间用浏览器',
	},
});

/** The template for new rules. */
export const beginning = (name: string): string => `name: ${name}

rules:
  - name: ${rulesWords().firstRule}
    when: visit.hour >= 22 && visit.platforms.intersects(["wechat", "qq"])
    then: guide

tests:
  - name: ${rulesWords().firstTest}
    visit: {user_agent: "Mozilla/5.0 (X11; Linux x86_64) Chrome/137.0.0.0", hour: 23}
    expect: pass
`;

/** What a decision such as "deny", "deny 451" or "route to https://…" means for a visitor. */
export function outcome(decision: string): string {
	const [verdict = '', ...details] = decision.replace(/^route to /, 'route ').split(' ');
	return [rulesWords().outcomes[verdict] ?? verdict, ...(verdict === 'broken' ? [] : details)].join(' ');
}
