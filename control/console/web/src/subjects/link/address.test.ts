import { complete, flaw, isList, isTable, many, withSchemes } from './address';

const wrong: string[] = [];
const expect = (what: string, got: unknown, want: unknown) =>
	JSON.stringify(got) === JSON.stringify(want) ||
	wrong.push(`${what}: ${JSON.stringify(got)}, not ${JSON.stringify(want)}`);

const table =
	'Ending\tAddress\tPrice\tFile\nmenu\texample.org/menu\t1,50\tmenu.pdf\nmap\thttps://example.org/map\t2,50\t';
expect(
	'a pasted table',
	withSchemes(table),
	'Ending\tAddress\tPrice\tFile\nmenu\thttps://example.org/menu\t1,50\tmenu.pdf\nmap\thttps://example.org/map\t2,50\t',
);
for (const [text, want] of [
	['slug\turl\na\thttps://a.example', true],
	['a\thttps://a.example\tTitle\nb\thttps://b.example\t', true],
	['a\thttps://a.example\nb\thttps://b.example', false],
	['https://a.example\nhttps://b.example', false],
	['https://a.example\nmagazine\nradio', false],
] as const) {
	expect(text, isTable(text), want);
}

for (const [text, isPath] of [
	['/new/page?a=1', true],
	['//host.example', false],
	['/\\host.example', false],
	['/old /new', false],
] as const) {
	expect(`${text} as a path`, complete(text) === text && !flaw(text), isPath);
}

const [a, b] = ['https://a.example/tea', 'https://b.example'];
for (const [text, ...want] of [
	// URL, title and slug of each row
	[`${a} Newsletter\nMenu ${b}`, [a, 'Newsletter', ''], [b, 'Menu', '']],
	[`${a} Spring tea sale\n${b}`, [a, 'Spring tea sale', ''], [b, '', '']],
	[`Spring tea ${a} sale\nNode.js ${b}`, [a, 'Spring tea', ''], [b, 'Node.js', '']],
	[`Tea is back: ${a}.\nTry ${b}, now 19.99`, [a, 'Tea is back', ''], [b, 'Try', '']],
	[`Tea ${a}! Only $12.50\nCandle (${b}) only $24.50 /candle`, [a, 'Tea', ''], [b, 'Candle', 'candle']],
	[`${a}\nCandle (${b})`, [a, '', ''], [b, 'Candle', '']],
	[`/tea ${a} Spring tea\n${b} /menu`, [a, 'Spring tea', 'tea'], [b, '', 'menu']],
	[`Tea / coffee ${a}\n${b} Menu /shop/menu`, [a, 'Tea / coffee', ''], [b, 'Menu', 'shop/menu']],
	[`Spring tea: ${a}\n${b} – Menu`, [a, 'Spring tea', ''], [b, 'Menu', '']],
	[`Spring tea\t${a}\n${b}\tMenu`, [a, 'Spring tea', ''], [b, 'Menu', '']],
	[`Spring tea\t${a}\t/tea\n/menu\t${b}\t`, [a, 'Spring tea', 'tea'], [b, '', 'menu']],
	[`【春茶】戳👉${a}，先到先得\n菜单${b}`, [a, '【春茶】', ''], [b, '菜单', '']],
] as const) {
	expect(
		text,
		many(text),
		want.map(([url, title, slug]) => ({ url, slug, title, channel: '' })),
	);
}
for (const [text, url] of [
	['微信小程序', '微信小程序'],
	['htps://a.example/tea', 'https://a.example/tea'],
	['a.example/tea', 'https://a.example/tea'],
	['localhost/tea', 'https://localhost/tea'],
	['a，example', 'https://a，example'],
] as const) {
	expect(text, complete(text), url);
	expect(`whether ${text} is refused`, !!flaw(text), !url.startsWith('https://') || text.includes('，'));
}
expect('a share text of two lines', isList(`【淘宝】${a} 「龙井」\n点击链接直接打开`), false);
expect('a URL and its channels', isList(`${a}\nmagazine\nradio`), true);
expect('two URLs, one without a scheme', isList(`Tea ${a}\nb.example/menu`), true);
if (wrong.length) {
	throw new Error(wrong.join('\n'));
}
