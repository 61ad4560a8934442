import { defineConfig } from '@playwright/test';
import { LAUNCH } from './tests/e2e/support/launch.ts';
import { LEAN_LAUNCH } from './tests/e2e/support/lean-launch.ts';
import { pinFonts } from './tests/support/pin-fonts.ts';

pinFonts();

/** These tests mostly wait for the timers of a cluster or of the browser. They use little CPU. */
const WAITING = [
  'background',
  'clocks',
  'departures',
  'fake-clock',
  'faults',
  'join',
  'lead',
  'locks',
  'loopback',
  'network',
  'network-permission',
  'new-version',
  'slow',
].map((name) => `**/${name}.e2e.ts`);

// Playwright sets FORCE_COLOR in its workers. Beside NO_COLOR, each Node that a test starts would print a warning.
delete process.env['NO_COLOR'];

export default defineConfig({
  testDir: 'tests/e2e',
  // Two busy tests and one that waits leave a machine with two cores enough.
  workers: 3,
  projects: [
    { name: 'waiting', testMatch: WAITING, workers: 1 },
    { name: 'busy', testMatch: '**/*.e2e.ts', testIgnore: WAITING, workers: 2 },
  ],
  // A retry would hide a race; machines are slow and shared, so limits are generous.
  retries: 0,
  timeout: 180_000,
  expect: { timeout: 30_000 },
  // Without a limit of its own, a click on what never comes takes the whole test's time and says nothing.
  use: {
    launchOptions: LEAN_LAUNCH ?? LAUNCH,
    actionTimeout: 60_000,
    // A service worker would answer the requests that tests intercept, and store the whole page in the new browser of
    // each test. The tests of offline use allow it.
    serviceWorkers: 'block',
  },
  outputDir: 'test-results',
  reporter: 'list',
});
