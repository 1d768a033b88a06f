import js from '@eslint/js';
import globals from 'globals';

// Patterns are relative to the repository's root, where .ci/lint runs.
const browserFiles = '**/wwwroot/**';

export default [
  js.configs.recommended,
  { rules: { eqeqeq: ['error', 'smart'], 'no-nested-ternary': 'error', 'no-var': 'error', 'prefer-const': 'error' } },
  { ignores: [browserFiles], languageOptions: { globals: globals.node } },
  // The console's tests pass functions to the browser.
  { files: [browserFiles, 'tests/console/**'], languageOptions: { globals: globals.browser } },
];
