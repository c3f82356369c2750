import { isMiniProgram, shareText } from './shareText';

const wrong: string[] = [];
for (const [text, url, title] of [
	['春茶礼盒 https://tea.example/p/7', 'https://tea.example/p/7', '春茶礼盒'],
	[
		'【茶馆】新茶🍵，戳👉https://tea.example/p?from=wx，先到先得！',
		'https://tea.example/p?from=wx',
		'【茶馆】新茶🍵',
	],
	[
		'2.58 复制打开抖音，看看【作品】采茶 https://v.example/aB3/ k@c.Nw Ab:/',
		'https://v.example/aB3/',
		'【作品】采茶',
	],
	['【淘宝】https://m.example/h.9?tk=Qr MF12 「龙井」\n点击链接直接打开', 'https://m.example/h.9?tk=Qr', '龙井'],
	['下单https://tea.example/p/7今天有效', 'https://tea.example/p/7', '下单'],
	['百科 https://wiki.example/wiki/绿茶。', 'https://wiki.example/wiki/绿茶', '百科'],
	['Spring teas (https://tea.example/spring).', 'https://tea.example/spring', 'Spring teas'],
	['Spring teas\nhttps://tea.example/spring', 'https://tea.example/spring', 'Spring teas'],
	['https://tea.example/spring Spring teas', 'https://tea.example/spring', 'Spring teas'],
	['https://tea.example/p/7，先到先得', 'https://tea.example/p/7', '先到先得'],
	['https://tea.example/price list.pdf'],
	['https://wiki.example/wiki/绿茶（饮料）'],
	['https://tea.example/?next=https://b.example/'],
	['tea.example/?next=https://b.example/'],
	['One https://a.example/ two https://b.example/'],
	['no address'],
]) {
	const got = shareText(text ?? '');
	if (got?.url !== url || got?.title !== title) {
		wrong.push(`${text}: ${JSON.stringify(got)}`);
	}
}
if (!isMiniProgram('#小程序://茶馆/点单/Ab12')) {
	wrong.push('the code of a mini program is not recognized');
}

// Whatever stands around an address, what is taken is part of the text and has no space.
const pieces = ['https://a.example/x', ' ', '\n', '，', '茶', 'tea', '「', '」', '👉', '(', ')', '.', 'http://'];
for (let seed = 1, round = 0; round < 2000; round++) {
	const text = Array.from({ length: 6 }, () => pieces[(seed = (seed * 48271) % 2147483647) % pieces.length]).join('');
	const got = shareText(text);
	if (got && (!text.includes(got.url) || /\s/.test(got.url) || got.title.includes('\n'))) {
		wrong.push(`${JSON.stringify(text)}: ${JSON.stringify(got)}`);
	}
}
if (wrong.length) {
	throw new Error(wrong.join('\n'));
}
