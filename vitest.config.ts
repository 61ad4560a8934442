import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { playwright } from '@vitest/browser-playwright';
import { defineConfig, type TestProjectConfiguration } from 'vitest/config';
import type { BrowserInstanceOption } from 'vitest/node';
import { BROWSER_ARGS, findBrowser } from './scripts/browser.mjs';
import { GROUPS, isOnlyGate, patternsOf, type TestGroup } from './scripts/testing/groups.mjs';
import { INDEXEDDB_TESTS, profileOf, usedBackEnds } from './tests/browser/back-ends.ts';
import { BACK_ENDS, featureOf, type BackEnd } from './tests/e2e/support/back-ends.ts';
import { LEAN_LAUNCH } from './tests/e2e/support/lean-launch.ts';
import { bundledTests } from './tests/sim/support/bundled-tests.ts';
import { pinFonts } from './tests/support/pin-fonts.ts';
import { testSeed } from './tests/support/test-seed.ts';

pinFonts();

const { executablePath, args } = LEAN_LAUNCH ?? { executablePath: findBrowser(), args: BROWSER_ARGS };

/** The simulators allocate a lot. A heap that starts large needs fewer garbage collections. */
const LARGE_HEAP = ['--min-semi-space-size=32', '--max-semi-space-size=32', '--initial-old-space-size=512'];
/** Each test file gets a new frame, which ends before V8's slowest compiler pays off. */
const PAGE_JS_FLAGS = `--js-flags=${LARGE_HEAP.join(' ')} --no-turbofan`;

/**
 * In CI, a sweep gets about a tenth of a core until all other tests have ended. The full tier's other tests take up to two
 * hours, and some of its sweeps need minutes of CPU time.
 */
const SWEEP_TIMEOUT_MS = isOnlyGate() ? 1_500_000 : 7_200_000;

const SHARED_SETUP = ['tests/support/equal-bytes.ts', 'tests/support/seed-properties.ts'];

function filesOf(group: string): { include: string[]; exclude: string[] } {
  const { include, exclude } = patternsOf(group, 'test');
  return { include: include.map((pattern) => `tests/${pattern}`), exclude };
}

function projectOf([name, group]: [string, TestGroup]): TestProjectConfiguration {
  return {
    plugins: group.isBundled === true ? [bundledTests] : [],
    test: {
      name,
      environment: 'node',
      // Machines are slow and shared.
      testTimeout: group.part === 'sweeps' ? SWEEP_TIMEOUT_MS : 300_000,
      execArgv: group.hasLargeHeap === true ? LARGE_HEAP : [],
      isolate: group.sharesProcess !== true,
      ...filesOf(name),
      setupFiles: ['tests/support/meter-vitest.ts', ...SHARED_SETUP],
    },
  };
}

function launchOptionsWith(...more: string[]): { args: string[]; executablePath?: string } {
  return { args: [...args, PAGE_JS_FLAGS, ...more], ...(executablePath !== undefined && { executablePath }) };
}

function instanceOf(backEnd: BackEnd): BrowserInstanceOption {
  return {
    browser: 'chromium',
    name: `browser (${backEnd})`,
    include: INDEXEDDB_TESTS,
    setupFiles: [fileURLToPath(new URL('tests/browser/back-end-setup.ts', import.meta.url))],
    provide: { backEnd },
    // Vitest uses a profile on disk only if the files run one at a time.
    fileParallelism: false,
    provider: playwright({
      launchOptions: launchOptionsWith(`--enable-features=${featureOf(backEnd)}`),
      persistentContext: profileOf(backEnd),
    }),
  };
}

export default defineConfig({
  test: {
    // On two processors it would be one, which leaves the other to wait with the tests in the browser.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    provide: { testSeed: testSeed() },
    projects: [
      ...Object.entries(GROUPS).map(projectOf),
      {
        // Each test file would otherwise revalidate hundreds of modules. Only a watching run sees them change.
        server: { headers: process.argv.includes('run') ? { 'Cache-Control': 'max-age=3600' } : {} },
        // Found while a test runs, a dependency makes Vite reload the page under it: name them all.
        optimizeDeps: {
          include: [
            '@awesome.me/webawesome/dist/components/button/button.js',
            '@awesome.me/webawesome/dist/components/callout/callout.js',
            '@awesome.me/webawesome/dist/components/input/input.js',
            '@awesome.me/webawesome/dist/components/progress-bar/progress-bar.js',
            '@exodus/bytes/encoding-lite.js',
            '@scure/base',
            '@tanstack/lit-virtual',
            'axe-core',
            'comlink',
            'crc-32',
            'fast-check',
            'fflate',
            'idb',
            'jsqr',
            'lean-qr',
            'lean-qr/extras/svg',
            'lit',
            'lit/decorators.js',
            'lit/directive-helpers.js',
            'lit/directives/guard.js',
            'lit/directives/keyed.js',
            'lit/directives/live.js',
            'lit/directives/repeat.js',
            'lit/directives/unsafe-html.js',
            'react',
            'react-dom',
            'react-dom/client',
            'simple-peer/simplepeer.min.js',
            'uplot',
            'valibot',
          ],
        },
        test: {
          name: 'browser',
          // Machines are slow and shared, and what is out of sight is renewed seldom.
          testTimeout: 180_000,
          expect: { poll: { timeout: 15_000 } },
          ...filesOf('browser'),
          setupFiles: ['tests/ui/setup.ts', ...SHARED_SETUP],
          browser: {
            enabled: true,
            headless: true,
            screenshotFailures: false,
            provider: playwright({ launchOptions: launchOptionsWith() }),
            commands: { usedBackEnds: (_, requested: BackEnd) => usedBackEnds(requested) },
            instances: [
              { browser: 'chromium', exclude: [...filesOf('browser').exclude, ...INDEXEDDB_TESTS] },
              ...BACK_ENDS.map(instanceOf),
            ],
          },
        },
      },
    ],
  },
});
