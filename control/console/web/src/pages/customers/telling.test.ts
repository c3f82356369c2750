import people from '../../../../../cli/orders/testdata/people.json';
import { doubtful, nobody, telling } from './telling';

const id = undefined;
const [china, germany, america, unknown] = ['86', '49', '1', ''];
const cases: [name: string, country: string, want: string | undefined, own?: boolean][] = [
	// The command line is tested with the same file, so that both give a customer the same id.
	...people.map(({ cell, country, secret, own }): (typeof cases)[number] => [cell, country, secret, own ?? false]),
	// however it is written, and whatever stands beside it
	...[
		'+49 170 1234567',
		'+49 170 1234567 Anna',
		'Anna +49 170 1234567',
		'Anna+491701234567',
		'+491701234567Anna',
		'Anna Müller (+49 170 / 123-45.67)',
		'+49 (0) 170 1234567',
		'0049 170 1234567, Anna',
		'+49\u00a0170\u00a01234567',
		'+491701234567.0',
		'Tel. +49-170-1234567 (Anna)',
	].map((name): [string, string, string] => [name, unknown, '+491701234567']),
	...[
		'0170 1234567 Anna',
		'(0170) 1234567',
		'Anna, 0170/1234567',
		'491701234567',
		'1701234567',
		'Anna01701234567',
		'(0)170 1234567',
	].map((name): [string, string, string] => [name, germany, '+491701234567']),
	...[
		'13800138000',
		'+86 138-0013-8000',
		'8613800138000',
		'王13800138000',
		'13800138000 5号楼',
		'V2036 13800138000',
		'13800138000/13900139000',
		'Wang 138 0013 8000',
	].map((name): [string, string, string] => [name, china, '+8613800138000']),
	...['(310) 555-0123', '1 310 555 0123', '13105550123', '310.555.0123 Ann', '+1 310 555 0123'].map(
		(name): [string, string, string] => [name, america, '+13105550123'],
	),
	['110101 19900307 123X', unknown, '11010119900307123x'],
	['张三110101199003071234', china, '110101199003071234'],
	['Anna <Anna@Example.com>', unknown, 'anna@example.com'],
	['anna @ example.com', unknown, 'anna @ example.com'],
	['٠١٧٠١٢٣٤٥٦٧', germany, '٠١٧٠١٢٣٤٥٦٧'],
	// in doubt
	['0170 1234567', unknown, ''],
	['6940095564123', unknown, ''],
	['10023456', unknown, ''],
	['10023456', unknown, id, true],
	['6940095564123', germany, id, true],
	['0170 1234567', germany, '+491701234567', true],
	['0170-1234567', germany, '+491701234567', true],
	['13800138000', america, '+8613800138000', true],
	// ids
	...[
		'V2036',
		'V2036001',
		'C-100234',
		'100234',
		'0001234567',
		'cus_9s6XKzkNRiz8i3',
		'3f2504e0-4f89-11d3-9a0c-0305e82c3301',
		'1234567890123456789',
		`${'0123456789'.repeat(6)}ab1c`,
		'王女士',
		'',
	].map((name): [string, string, undefined] => [name, unknown, id]),
];
const wrong = cases
	.map(([name, country, want, own = false]) => [name, country, telling(name, { country, own }), want])
	.filter(([, , got, want]) => got !== want);
for (const name of [
	'138****8000',
	'无',
	'13800138000转1234',
	'13800138000-1234',
	'+49 30 1234567 ext. 12',
	'0301234567x12',
]) {
	if (!nobody.test(name)) {
		wrong.push([name, 'is taken for somebody']);
	}
}
for (const name of ['13800138000', '+49 30 1234-5678', 'V2036-12', 'Max 10']) {
	if (nobody.test(name)) {
		wrong.push([name, 'is taken for nobody']);
	}
}
for (const [name, home, want] of [
	['13800138000', '86', false],
	['V2036', '86', false],
	['138****8000', '86', false],
	['0170 1234567', '86', true],
	['10023456', '86', true],
	['13105550123', '1', true],
	['+49 170 1234567', '1', false],
] as const) {
	if (doubtful(name, home) !== want) {
		wrong.push([name, 'is doubtful', String(!want)]);
	}
}
if (wrong.length) {
	throw new Error(wrong.map((one) => one.join(' | ')).join('\n'));
}
