import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { playwright } from '@vitest/browser-playwright';
import { defineConfig, type TestProjectInlineConfiguration } from 'vitest/config';
import type { BrowserInstanceOption } from 'vitest/node';
import { BROWSER_ARGS, findBrowser } from './scripts/browser.mjs';
import { INDEXEDDB_TESTS, profileOf, usedBackEnds } from './tests/browser/back-ends.ts';
import { bundledWorkers } from './tests/browser/bundled-workers.ts';
import { BACK_ENDS, featureOf, type BackEnd } from './tests/e2e/support/back-ends.ts';
import { LEAN_LAUNCH } from './tests/e2e/support/lean-launch.ts';
import { bundledTests } from './tests/sim/support/bundled-tests.ts';
import { mockingTests, nativeSources } from './tests/support/native-sources.ts';
import { pinFonts } from './tests/support/pin-fonts.ts';
import { testSeed } from './tests/support/test-seed.ts';
import { leftOutTests } from './tests/support/test-tier.ts';

pinFonts();

const { executablePath, args } = LEAN_LAUNCH ?? { executablePath: findBrowser(), args: BROWSER_ARGS };

const LEFT_OUT = leftOutTests();
const IS_GATE = LEFT_OUT.length > 0;

/** The simulators allocate a lot. A heap that starts large needs fewer garbage collections. */
const LARGE_HEAP = ['--min-semi-space-size=32', '--max-semi-space-size=32', '--initial-old-space-size=512'];
/** Each test file gets a new frame, which ends before V8's slowest compiler pays off. */
const PAGE_JS_FLAGS = `--js-flags=${LARGE_HEAP.join(' ')} --no-turbofan`;

/**
 * In CI, a sweep gets about a tenth of a core until all other tests have ended. The full tier's other tests take up to two
 * hours, and some of its sweeps need minutes of CPU time.
 */
const SWEEP_TIMEOUT_MS = IS_GATE ? 1_500_000 : 7_200_000;
const ROOM_TIMEOUT_MS = 900_000;

const SHARED_SETUP = ['tests/support/equal-bytes.ts', 'tests/support/seed-properties.ts'];

type Project = TestProjectInlineConfiguration;
type Options = Project['test'];

function filesIn(folders: string[], ending = 'test.ts'): { include: string[]; exclude: string[] } {
  return { include: folders.map((folder) => `tests/${folder}/**/*.${ending}`), exclude: LEFT_OUT };
}

/** Each file gets its own process. */
function inNode(name: string, folders: string[], options: Options = {}): Project {
  // Machines are slow and shared.
  return { test: { name, testTimeout: 300_000, ...filesIn(folders), setupFiles: SHARED_SETUP, ...options } };
}

/** Loading the sources for each file would take a third of the time, so only `.isolated` files get their own process. */
function inSharedProcess(name: string, folders: string[], options: Options = {}): Project[] {
  const isolated = filesIn(folders, 'isolated{,.full}.test.ts');
  const exclude = [...LEFT_OUT, ...isolated.include];
  const mocking = folders.flatMap(mockingTests);
  return [
    inNode(name, folders, {
      ...options,
      ...nativeSources(LARGE_HEAP),
      exclude,
      isolate: false,
      setupFiles: [...SHARED_SETUP, 'tests/support/closed-networks.ts'],
    }),
    inNode(`${name}-isolated`, folders, {
      ...options,
      ...nativeSources(),
      include: isolated.include,
      exclude: [...LEFT_OUT, ...mocking],
    }),
    inNode(`${name}-mocking`, folders, { ...options, include: mocking }),
  ];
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

/** On two processors it would be one, which leaves the other idle while a test waits. */
const MAX_WORKERS = Math.max(2, availableParallelism() - 1);

export default defineConfig({
  test: {
    maxWorkers: MAX_WORKERS,
    provide: { testSeed: testSeed(), isGate: IS_GATE },
    projects: [
      ...inSharedProcess('unit', ['unit', 'paper', 'scenarios', 'replays', 'contracts']),
      ...inSharedProcess('rooms', ['rooms'], { testTimeout: ROOM_TIMEOUT_MS }),
      inNode('commands', ['commands', 'exercise']),
      {
        ...inNode('sim', ['sim', 'explore'], { execArgv: LARGE_HEAP, testTimeout: SWEEP_TIMEOUT_MS }),
        plugins: [bundledTests],
      },
      {
        plugins: [bundledWorkers],
        // Each test file would otherwise revalidate hundreds of modules. Only a watching run sees them change.
        server: { headers: process.argv.includes('run') ? { 'Cache-Control': 'max-age=3600' } : {} },
        // Found while a test runs, a dependency makes Vite reload the page under it: name them all.
        optimizeDeps: {
          include: [
            '@awesome.me/webawesome/dist/components/button/button.js',
            '@awesome.me/webawesome/dist/components/callout/callout.js',
            '@awesome.me/webawesome/dist/components/input/input.js',
            '@awesome.me/webawesome/dist/components/progress-bar/progress-bar.js',
            '@exodus/bytes/encoding-browser.js',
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
          // The browser does not inherit this option.
          maxWorkers: MAX_WORKERS,
          // Machines are slow and shared, and what is out of sight is renewed seldom.
          testTimeout: 180_000,
          expect: { poll: { timeout: 15_000 } },
          ...filesIn(['browser', 'ui']),
          setupFiles: ['tests/ui/setup.ts', ...SHARED_SETUP],
          browser: {
            enabled: true,
            headless: true,
            screenshotFailures: false,
            provider: playwright({ launchOptions: launchOptionsWith() }),
            commands: { usedBackEnds: (_, requested: BackEnd) => usedBackEnds(requested) },
            instances: [
              { browser: 'chromium', exclude: [...LEFT_OUT, ...INDEXEDDB_TESTS] },
              ...BACK_ENDS.slice(0, IS_GATE ? 1 : undefined).map(instanceOf),
            ],
          },
        },
      },
    ],
  },
});
