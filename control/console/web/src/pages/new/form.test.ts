import { Form } from './form.svelte';

const told: string[] = [];
const expect = (what: string, got: unknown, want: unknown) =>
	JSON.stringify(got) === JSON.stringify(want) ||
	told.push(`${what}: ${JSON.stringify(got)}, not ${JSON.stringify(want)}`);

// A campaign's tag is for all links that are made from there, and not for those from other pages.
localStorage.setItem('next link', JSON.stringify({ domain: 'usual.example', tags: ['mine'], open: ['tags'] }));
const form = new Form(new URLSearchParams({ tag: 'spring', domain: 'shop.example', template: 'poster' }));
expect(
	'the form',
	[form.more.domain, form.more.tags, form.more.open],
	['shop.example', ['spring'], ['tags', 'template']],
);
form.next('', '');
expect(
	'the next link',
	[form.more.domain, form.more.tags, form.more.template, form.more.open],
	['usual.example', ['spring'], '', ['tags']],
);
expect('a link from elsewhere', new Form(new URLSearchParams()).more.tags, ['mine']);
expect(
	'a link that sells',
	new Form(new URLSearchParams({ orders: '1' })).body('https://shop.example/').click_parameter,
	'sclid',
);
expect('what is kept', form.kept, ['domain', 'tags']);
form.drop('tags');
expect('a tag that was dropped', [form.kept, form.body('https://shop.example/').tags], [['domain'], undefined]);
form.toggle('tags');
form.more.tags = ['spring', 'chosen'];
form.next('', '');
expect('a tag that was chosen', form.more.tags, ['spring', 'chosen']);

// A title that was taken from a share text belongs to its URL, also after a reload.
localStorage.setItem('next link', JSON.stringify({ title: 'Tea', open: ['title'] }));
localStorage.setItem('new link, typed', JSON.stringify({ url: 'https://shop.example/tea', takenTitle: 'Tea' }));
const reloaded = new Form(new URLSearchParams());
expect('a taken title', [reloaded.title, reloaded.takenTitle, reloaded.kept], ['Tea', 'Tea', []]);
expect('the title of another URL', new Form(new URLSearchParams({ url: 'https://shop.example/cups' })).title, '');

if (told.length) {
	throw new Error(told.join('\n'));
}
