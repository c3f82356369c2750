// ESLint reads for what Prettier cannot repair: width, nesting and complexity.
import { readFileSync } from 'node:fs';
import svelte from 'eslint-plugin-svelte';
import typescript from 'typescript-eslint';

/** Every file is linted unless it is listed, so that nobody has to remember new ones. */
const exempt = readFileSync(new URL('eslint.exempt', import.meta.url), 'utf8')
	.split('\n')
	.filter((line) => line && !line.startsWith('#'));

const width = { code: 120, tabWidth: 4 };

export default [
	{ ignores: ['src/generated/', '**/*.gen.ts', ...exempt] },
	...typescript.configs.recommended,
	...svelte.configs.base,
	{
		files: ['**/*.svelte', '**/*.svelte.ts'],
		languageOptions: { parserOptions: { parser: typescript.parser } },
	},
	{
		rules: {
			'max-len': ['error', width],
			'no-nested-ternary': 'error',
			'no-cond-assign': ['error', 'always'],
			'max-depth': ['error', 3],
			'max-params': ['error', 4],
			// Each `?.`, `??` and default counts as a branch here, and a switch counts once.
			complexity: ['error', { max: 20, variant: 'modified' }],
		},
	},
	{
		// A message's text may run over, so that it can be searched for.
		files: ['**/words.ts', '**/*Words.ts'],
		rules: { 'max-len': ['error', { ...width, ignoreStrings: true, ignoreTemplateLiterals: true }] },
	},
];
