import { readdirSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { playwright } from '@vitest/browser-playwright';
import { normalizePath } from 'vite';
import { defineConfig } from 'vitest/config';
import { BROWSER_ARGS, findBrowser } from './scripts/browser.mjs';
import { LEAN_LAUNCH } from './tests/e2e/support/lean-launch.ts';
import { bundledTests } from './tests/sim/support/bundled-tests.ts';
import { pinFonts } from './tests/support/pin-fonts.ts';

pinFonts();

const { executablePath, args } = LEAN_LAUNCH ?? { executablePath: findBrowser(), args: BROWSER_ARGS };

/** The simulators allocate a lot. A heap that starts large needs fewer garbage collections. */
const LARGE_HEAP = ['--min-semi-space-size=32', '--max-semi-space-size=32', '--initial-old-space-size=512'];
/** Each test file gets a new frame, which ends before V8's slowest compiler pays off. */
const PAGE_JS_FLAGS = `--js-flags=${LARGE_HEAP.join(' ')} --no-turbofan`;
/** Machines are slow and shared, and the tests in browsers go first. */
const IN_NODE = { environment: 'node', testTimeout: 300_000 };
/** `npm test` leaves these out. They take long, start commands, or need servers such as Redis. */
const LONG = [
  'tests/sim/command.test.ts',
  'tests/unit/cluster/guests/network/network.test.ts',
  'tests/unit/lab/{consistency/library,lessons/lessons}.test.ts',
  'tests/unit/scripts/{npm-shell,start}.test.ts',
  'tests/unit/signaling/{redis/fleet,redis/redis,server/server,options/turn}.test.ts',
  'tests/unit/testing/explore.test.ts',
  'tests/unit/tools/**/{*-command,mutate}.test.ts',
];
/** `npm test` leaves these out too. They compute for long, so they run as bundles. */
const HEAVY = [
  // It limits the growth of the heap, so it must not run with `LARGE_HEAP`.
  'tests/sim/guest-fuzz.test.ts',
  'tests/unit/check/{linearizability,store/store}.test.ts',
  'tests/unit/core/raft/raft-random.test.ts',
  'tests/unit/lab/simulated/controller.test.ts',
  'tests/unit/storage/wal/log-files.test.ts',
  'tests/unit/testing/{auction,block-direct,slow-networks}.test.ts',
];
/** These need only the CPU. CI runs them at a low priority, so they may have to wait for it. */
const SWEEPS = [
  'tests/sim/{coordination-history,idle-states,page-claims,recordings,simulator,steered}.test.ts',
];
/** These run with the sweeps. They share their processes, because Vitest limits the time for the start of each. */
const TABS = [
  'tests/sim/tabs.test.ts',
  'tests/unit/cluster/{net/cut-sockets,app/five-voters}.test.ts',
  'tests/unit/{actions/large,cluster/guests/server/classroom}.test.ts',
  'tests/unit/cluster/data/{writes/full-disk,locks/lock-faults}.test.ts',
  'tests/unit/cluster/{member/departures,member/next-day,successors/successors}.test.ts',
  'tests/unit/sim/platform/paths.test.ts',
];
/** The longest sweeps. Projects start in the order of their names, so neither ends alone on one core. */
const SEEDS = ['tests/sim/{day-seeds,seeds}.test.ts'];
const PATIENT = { ...IN_NODE, testTimeout: 1_500_000, execArgv: LARGE_HEAP };
const MUTANTS = ['tests/sim/mutants.test.ts'];

/** The test files of a folder that replace modules, globals or timers. */
function mockingTestsIn(folder: string): string[] {
  const mocks =
    /\bvi\s*\.(mock|doMock|stub|spyOn|useFakeTimers|setSystemTime)|useVirtualTime|@vitest-environment/;
  return readdirSync(join(import.meta.dirname, folder), { recursive: true, encoding: 'utf8' })
    .map((file) => normalizePath(join(folder, file)))
    .filter((file) => file.endsWith('.test.ts'))
    .filter((file) => mocks.test(readFileSync(join(import.meta.dirname, file), 'utf8')));
}

/** These tests replace globals or timers, or use modules that keep state. Each file gets a process of its own. */
const ISOLATED = [
  ...['lab', 'cluster/mesh', 'cluster/net'].flatMap((folder) => mockingTestsIn(`tests/unit/${folder}`)),
  'tests/unit/{bindings,signaling,cluster/browser}/**/*.test.ts',
  'tests/unit/cluster/app/full-backup.test.ts',
  'tests/unit/cluster/open/outside-browser.test.ts',
  'tests/unit/cluster/supervisor/supervisor.test.ts',
  'tests/unit/node/{platform/claim,network/links}.test.ts',
  'tests/unit/base/clock.test.ts',
  'tests/unit/storage/common/private-files.test.ts',
];

export default defineConfig({
  test: {
    // On two processors it would be one, which leaves the other to wait with the tests in the browser.
    maxWorkers: Math.max(2, availableParallelism() - 1),
    projects: [
      {
        test: {
          ...IN_NODE,
          name: 'node',
          execArgv: LARGE_HEAP,
          // Loading and compiling the sources for each file would take a third of the time.
          isolate: false,
          include: [
            'tests/{unit,paper,scenarios,sim,replays}/**/*.test.ts',
            'tests/contracts/**/*.node.test.ts',
          ],
          exclude: [...ISOLATED, ...LONG, ...HEAVY, ...SEEDS, ...SWEEPS, ...TABS, ...MUTANTS],
        },
      },
      {
        test: {
          ...IN_NODE,
          name: 'isolated',
          include: ISOLATED,
          exclude: [...LONG, ...HEAVY, ...TABS],
        },
      },
      { plugins: [bundledTests], test: { ...PATIENT, name: 'mutants', include: MUTANTS } },
      { plugins: [bundledTests], test: { ...PATIENT, name: 'seeds', include: SEEDS } },
      { plugins: [bundledTests], test: { ...PATIENT, name: 'sweeps', include: SWEEPS } },
      { plugins: [bundledTests], test: { ...PATIENT, name: 'tabs', include: TABS, isolate: false } },
      { plugins: [bundledTests], test: { ...IN_NODE, name: 'heavy', include: HEAVY } },
      { test: { ...IN_NODE, name: 'long', include: LONG } },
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
            '@tanstack/lit-virtual',
            'axe-core',
            'comlink',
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
          include: ['tests/{contracts,ui}/**/*.browser.test.ts'],
          setupFiles: ['tests/ui/setup.ts'],
          browser: {
            enabled: true,
            headless: true,
            screenshotFailures: false,
            provider: playwright({
              launchOptions: {
                args: [...args, PAGE_JS_FLAGS],
                ...(executablePath === undefined ? {} : { executablePath }),
              },
            }),
            instances: [{ browser: 'chromium' }],
          },
        },
      },
    ],
  },
});
