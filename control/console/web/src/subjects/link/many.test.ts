import type { Link } from '../../api/client';
import { namesOf, rowsOf } from './many';

const names = namesOf([
	{ title: 'Museum: north gate', slug: 'DrnrRaZ' },
	{ title: '', slug: 'menu' },
	{ title: '', slug: 'Menu' },
	{ title: '茶馆', slug: 'a/b' },
	{ title: '', slug: 'con' },
	{ title: '../é?', slug: '.x' },
	{ title: 'x'.repeat(200), slug: 'long' },
]).join(' ');
const want = `Museum-north-gate-DrnrRaZ.png menu.png Menu-2.png 茶馆-a-b.png code-con.png é-x.png ${'x'.repeat(40)}-long.png`;
if (names !== want) {
	throw new Error(`${names}, not ${want}`);
}

const links = [
	{ domain: 'go.example', slug: 'a', url: 'https://shop.example/?utm_medium=print', utm: { source: 'poster' } },
	{ domain: 'go.example', slug: 'b', url: 'https://shop.example/', utm: {} },
].map((link) => ({ ...link, state: 'active' }) as Link);
const values = [
	{ currency: 'USD', amount: 5 },
	{ currency: 'EUR', amount: 12.5 },
];
const added = rowsOf(links, new Map([['go.example/a', { orders: 3, values }]])).map((row) => row.slice(8).join('|'));
if (!added[0]?.endsWith('(USD)') || added[1] !== 'poster|print||||3|12.5|5' || added[2] !== '|||||0|0|0') {
	throw new Error(`UTM parameters and orders: ${added.join(' / ')}`);
}
