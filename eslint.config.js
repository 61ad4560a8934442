import js from '@eslint/js';
import tseslint from 'typescript-eslint';
import { textsApart } from './scripts/texts/texts-apart.mjs';

/** These idioms only shape lines. A true swap needs a comment that disables the rule. */
const ONE_STATEMENT_A_LINE = [
  {
    selector: 'SpreadElement > :matches(ObjectExpression, ArrayExpression)',
    message: 'Write the items of the literal in place of the spread.',
  },
  {
    selector: [
      "VariableDeclarator[id.type='ArrayPattern'] > ArrayExpression.init",
      "AssignmentExpression[left.type='ArrayPattern'] > ArrayExpression.right",
    ]
      .map((tuple) => `${tuple}:not(:has(> SpreadElement))`)
      .join(', '),
    message: 'Write one assignment a line.',
  },
];

export default tseslint.config(
  {
    ignores: [
      'dist/',
      'lib/',
      'my-raft/',
      '**/node_modules/',
      'examples/*/dist/',
      'src/core/text-encoding.d.ts',
      'test-results/',
      'playwright-report/',
      'tests/fixtures/*/node.js',
    ],
  },
  js.configs.recommended,
  {
    files: ['**/*.{ts,tsx}'],
    extends: [tseslint.configs.strictTypeChecked, tseslint.configs.stylisticTypeChecked],
    languageOptions: {
      parserOptions: { project: './tsconfig.json', tsconfigRootDir: import.meta.dirname },
    },
    rules: {
      '@typescript-eslint/no-explicit-any': 'error',
      '@typescript-eslint/switch-exhaustiveness-check': [
        'error',
        { considerDefaultExhaustiveForUnions: true },
      ],
      '@typescript-eslint/restrict-template-expressions': ['error', { allowNumber: true }],
      '@typescript-eslint/consistent-type-imports': 'error',
      // Otherwise the module is loaded all the same.
      '@typescript-eslint/no-import-type-side-effects': 'error',
      '@typescript-eslint/no-confusing-void-expression': ['error', { ignoreArrowShorthand: true }],
      '@typescript-eslint/no-non-null-assertion': 'error',
      // The compiler has the same rule. An overridable method may not need all its parameters.
      '@typescript-eslint/no-unused-vars': ['error', { argsIgnorePattern: '^_' }],
      'no-restricted-syntax': ['error', ...ONE_STATEMENT_A_LINE],
      'no-console': 'error',
      eqeqeq: 'error',
      'max-lines-per-function': ['error', { max: 80, skipBlankLines: true, skipComments: true }],
    },
  },
  {
    // Rule 3 of the house: in the core, time is ticks and chance is a seed.
    files: ['src/core/**/*.ts'],
    rules: {
      'no-restricted-globals': [
        'error',
        'Date',
        'performance',
        'setTimeout',
        'setInterval',
        'crypto',
        'Promise',
      ],
      'no-restricted-properties': ['error', { object: 'Math', property: 'random' }],
      'no-restricted-syntax': [
        'error',
        ...ONE_STATEMENT_A_LINE,
        { selector: 'AwaitExpression', message: 'The core is synchronous.' },
      ],
    },
  },
  {
    files: ['src/lab/*/**/*.ts'],
    // The messages of a node, of the tests and of the page's start stay English.
    ignores: [
      'src/lab/*/texts/**',
      'src/lab/{node,consistency,site,real,texts-*}/**',
      'src/lab/classroom/page.ts',
    ],
    plugins: { lab: { rules: { 'texts-apart': textsApart } } },
    rules: { 'lab/texts-apart': 'error' },
  },
  {
    files: [
      'signaling/**/*.ts',
      '{src/cli/commands,scripts/tools}/**/*.ts',
      'tools/{bench,exercise,explore,mutate,mutate/coverage}/main.ts',
      'scripts/screenshots/main.ts',
      '{scripts,src/cli/common}/**/*.mjs',
    ],
    languageOptions: { globals: { process: 'readonly', console: 'readonly', URL: 'readonly' } },
    rules: { 'no-console': 'off' },
  },
  {
    // Served as they are.
    files: ['public/**/*.js'],
    languageOptions: { sourceType: 'script', globals: { document: 'readonly', localStorage: 'readonly' } },
  },
  {
    files: ['examples/**/*.js'],
    languageOptions: {
      globals: {
        addEventListener: 'readonly',
        document: 'readonly',
        localStorage: 'readonly',
        location: 'readonly',
      },
    },
  },
  {
    files: ['tests/**/*.ts'],
    rules: {
      'max-lines-per-function': 'off',
      // A fixture without dependencies must still destructure its first argument.
      'no-empty-pattern': ['error', { allowObjectPatternsAsParameters: true }],
    },
  },
);
