import { namesOf } from './many';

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
