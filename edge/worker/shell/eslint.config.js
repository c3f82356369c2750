// ESLint reads for what Prettier cannot repair: width, nesting and complexity.
import typescript from 'typescript-eslint';

export default [
	...typescript.configs.recommended,
	{
		rules: {
			'max-len': ['error', { code: 120, tabWidth: 4 }],
			'no-nested-ternary': 'error',
			'no-cond-assign': ['error', 'always'],
			'max-depth': ['error', 3],
			complexity: ['error', 15],
			'@typescript-eslint/explicit-function-return-type': ['error', { allowExpressions: true }],
		},
	},
];
