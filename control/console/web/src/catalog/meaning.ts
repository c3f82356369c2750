// What the text of a QR code, or a pasted address, is to the phone that reads it.
import { language, words } from '../text/language.svelte';

export interface Meaning {
	kind: 'page' | 'group' | 'contact' | 'payment' | 'wifi' | 'text';
	/** The app of a group or contact, if it is known. */
	app?: keyof ReturnType<typeof apps>;
}

const apps = words({
	en: {
		wechat: 'WeChat',
		wecom: 'WeCom',
		qq: 'QQ',
		dingtalk: 'DingTalk',
		feishu: 'Lark',
		whatsapp: 'WhatsApp',
		telegram: 'Telegram',
		line: 'LINE',
		discord: 'Discord',
	},
	zh: {
		wechat: '微信',
		wecom: '企业微信',
		qq: 'QQ',
		dingtalk: '钉钉',
		feishu: '飞书',
		whatsapp: 'WhatsApp',
		telegram: 'Telegram',
		line: 'LINE',
		discord: 'Discord',
	},
});

/** The beginnings of texts, without https://. */
const forms: [RegExp, Meaning][] = [
	[/^weixin\.qq\.com\/g\//i, { kind: 'group', app: 'wechat' }],
	[/^work\.weixin\.qq\.com\/gm\//i, { kind: 'group', app: 'wecom' }],
	[/^(qm|jq|qun)\.qq\.com\//i, { kind: 'group', app: 'qq' }],
	[/^qr\.dingtalk\.com\/action\/joingroup/i, { kind: 'group', app: 'dingtalk' }],
	[/^applink\.(feishu\.cn|larksuite\.com)\/client\/chat\//i, { kind: 'group', app: 'feishu' }],
	[/^chat\.whatsapp\.com\//i, { kind: 'group', app: 'whatsapp' }],
	[/^t\.me\/(\+|joinchat\/)/i, { kind: 'group', app: 'telegram' }],
	[/^line\.me\/(R\/)?ti\/g2?\//i, { kind: 'group', app: 'line' }],
	[/^(discord\.gg|discord\.com\/invite)\//i, { kind: 'group', app: 'discord' }],
	[/^u\.wechat\.com\//i, { kind: 'contact', app: 'wechat' }],
	[/^work\.weixin\.qq\.com\/ca\//i, { kind: 'contact', app: 'wecom' }],
	[
		/^(wxp:|alipays?:|bitcoin:|upi:|BCD\r?\n|SPC\r?\n|(qr\.alipay|payapp\.weixin\.qq|i\.qianbao\.qq|qr\.95516)\.com\/|vac\.qq\.com\/wallet)/i,
		{ kind: 'payment' },
	],
	[/^(BEGIN:VCARD|MECARD:)/i, { kind: 'contact' }],
	[/^WIFI:/i, { kind: 'wifi' }],
];

export function meaningOf(text: string): Meaning {
	const known = forms.find(([form]) => form.test(text.trim().replace(/^https?:\/\//i, '')))?.[1];
	return known ?? { kind: /^https?:\/\//i.test(text.trim()) ? 'page' : 'text' };
}

const names = words({
	en: {
		page: () => 'a link to a web page',
		group: (app: string) => `an invitation to a ${app} group`,
		contact: (app: string) => (app ? `a ${app} contact` : 'a contact card'),
		payment: () => 'a payment code',
		wifi: () => 'a Wi-Fi code',
		text: () => 'plain text',
	},
	zh: {
		page: () => '网页',
		group: (app: string) => `${app}群`,
		contact: (app: string) => (app ? `${app}个人` : '联系人'),
		payment: () => '收款',
		wifi: () => ' Wi-Fi ',
		text: () => '纯文字',
	},
});
const sentence = words({ en: (what: string) => `This is ${what}`, zh: (what: string) => `这是${what}二维码` });

/** Such as "This is an invitation to a WeChat group". */
export const describe = ({ kind, app }: Meaning): string => sentence()(names()[kind](app ? apps()[app] : ''));

const refusals = words({
	en: {
		payment: 'Print the original code: payment apps do not accept any other.',
		contact: 'Print the original code: phones cannot save a contact from a link.',
		wifi: 'Print the original code: a link cannot connect a phone to Wi-Fi.',
		text: 'A short link needs a web address.',
	},
	zh: {
		payment: '请直接印原来的码，支付应用只认它。',
		contact: '请直接印原来的码，手机只能从它保存联系人。',
		wifi: '请直接印原来的码，短链不能让手机连上网络。',
		text: '短链需要网址。',
	},
});

/** Whether a live code can show it: the code of a group, or of a colleague who adds people. */
export const joins = ({ kind, app }: Meaning): boolean => kind === 'group' || (kind === 'contact' && !!app);

/** Why a code cannot become a short link; undefined: it can. */
export function refusalOf(text: string): string | undefined {
	const meaning = meaningOf(text);
	const why =
		meaning.kind === 'page' || meaning.kind === 'group' || joins(meaning) ? undefined : refusals()[meaning.kind];
	return why && `${describe(meaning)}${language.code === 'zh' ? '。' : '. '}${why}`;
}
