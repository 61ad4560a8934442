import { defineConfig } from 'vitest/config';

// Stryker runs the tests in threads, which do not accept the heap options of the checkout's own projects.
export default defineConfig({
  test: {
    include: JSON.parse(process.env['MUTATE_TESTS'] ?? '[]') as string[],
    exclude: ['**/*.full.test.ts', 'tests/{browser,ui}/**'],
    setupFiles: ['tests/support/equal-bytes.ts', 'tests/support/seed-properties.ts'],
    provide: { testSeed: 1 },
    testTimeout: 900_000,
  },
});
