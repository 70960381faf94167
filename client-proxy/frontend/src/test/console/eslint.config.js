import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {
    languageOptions: { globals: { ...globals.browser, ...globals.node } },
    rules: {
      eqeqeq: 'error', 'no-var': 'error', 'prefer-const': 'error', 'no-eval': 'error', 'no-implied-eval': 'error',
      'max-len': ['error', { code: 160 }], quotes: ['error', 'single', { avoidEscape: true }], semi: 'error', indent: 'off',
    },
  },
];
