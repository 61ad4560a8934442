import { defineConfig } from '@playwright/test';
import fc from 'fast-check';
import { LAUNCH } from './tests/e2e/support/launch.ts';
import { LEAN_LAUNCH } from './tests/e2e/support/lean-launch.ts';
import { pinFonts } from './tests/support/pin-fonts.ts';
import { testSeed } from './tests/support/test-seed.ts';
import { leftOutTests } from './tests/support/test-tier.ts';

pinFonts();
// Each worker loads this file before its tests.
fc.configureGlobal({ seed: testSeed() });

// Playwright sets FORCE_COLOR in its workers. Beside NO_COLOR, each Node that a test starts would print a warning.
delete process.env['NO_COLOR'];

/** These tests mostly wait for the timers of a cluster or of the browser, and use little CPU. */
const WAITING = '**/*.waiting{,.full}.e2e.ts';

export default defineConfig({
  testDir: 'tests/e2e',
  globalSetup: './tests/e2e/support/global-setup.ts',
  forbidOnly: process.env['CI'] !== undefined,
  // Two busy tests and one that waits leave a machine with two cores enough.
  workers: 3,
  projects: [
    { name: 'waiting', workers: 1, testMatch: WAITING, testIgnore: leftOutTests() },
    { name: 'busy', workers: 2, testMatch: '**/*.{e2e,spec}.ts', testIgnore: [WAITING, ...leftOutTests()] },
  ],
  // A retry would hide a race; machines are slow and shared, so limits are generous.
  retries: 0,
  timeout: 180_000,
  expect: { timeout: 30_000 },
  // Without a limit of its own, a click on what never comes takes the whole test's time and says nothing.
  use: {
    // The global setup sets this variable before the workers start.
    baseURL: process.env['TABRAFT_LAB_URL'],
    launchOptions: LEAN_LAUNCH ?? LAUNCH,
    actionTimeout: 60_000,
    // A service worker would answer the requests that tests intercept, and store the whole page in the new browser of
    // each test. The tests of offline use allow it.
    serviceWorkers: 'block',
  },
  outputDir: 'test-results',
  reporter: 'list',
});
