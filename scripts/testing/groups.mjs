// A test file's name states its group and its tier: `NAME[.GROUP][.full].test.ts` for Vitest, and
// `NAME[.GROUP][.full].e2e.ts` for Playwright. The runners' projects, the test commands and mutation testing all follow it.
// Playwright also takes its usual `NAME.spec.ts`, and `npm test` runs those files.

/**
 * The groups that run in Node.
 *
 * - `part`: `npm test` runs `main`, except for the secondary tests in subjects.mjs. `--rest` and `--sweeps` run the
 *   others. CI runs the sweeps at a low priority.
 * - `sharesProcess`: its files run one after the other in one process.
 * - `isBundled`: each file runs as one bundle, which computes faster.
 */
export const GROUPS = {
  // Loading and compiling the sources for each file would take a third of the time.
  node: { part: 'main', sharesProcess: true, hasLargeHeap: true },
  // These replace modules, globals or timers, or use modules that keep state.
  isolated: { part: 'main' },
  // These take long, start commands, or need servers such as Redis.
  long: { part: 'rest' },
  // These compute for long. One limits the growth of the heap, so it must not start with a large one.
  heavy: { part: 'rest', isBundled: true },
  // The next two are the longest sweeps. Groups start in the order of their names, so neither ends alone on one core.
  mutants: { part: 'sweeps', isBundled: true, hasLargeHeap: true },
  seeds: { part: 'sweeps', isBundled: true, hasLargeHeap: true },
  sweeps: { part: 'sweeps', isBundled: true, hasLargeHeap: true },
  // Slow tests in simulated tabs. They share a process, because Vitest limits the time for the start of each.
  tabs: { part: 'sweeps', isBundled: true, hasLargeHeap: true, sharesProcess: true },
};

export function groupsIn(part) {
  return Object.keys(GROUPS).filter((name) => GROUPS[name].part === part);
}

/** The groups of `npm run test:quick`. */
export const QUICK_GROUPS = [...groupsIn('main'), 'mutants'];

/** The groups of Playwright. Tests that mostly wait for the timers of a cluster or of the browser use little CPU. */
export const E2E_GROUPS = {
  // Two busy tests and one that waits leave a machine with two cores enough.
  waiting: { workers: 1 },
  busy: { workers: 2 },
};

/** For each ending: the groups that a file may state, the group of a file that states none, and the folder of all. */
const RUNNERS = {
  test: { groups: [...Object.keys(GROUPS), 'browser'], usual: 'node', folder: 'tests/' },
  e2e: { groups: Object.keys(E2E_GROUPS), usual: 'busy', folder: 'tests/e2e/' },
};

/** The group and the tier that a file states. `file` is its path in the checkout. Null: no runner takes it. */
export function placeOf(file) {
  if (/^tests[/\\]e2e[/\\].*\.spec\.ts$/.test(file)) return { group: RUNNERS.e2e.usual, tier: 'gate' };
  const [, suffixes, ending] = /(?:^|[/\\])(?:[\w-]|\.\d)+((?:\.[a-z]+)*)\.(test|e2e)\.ts$/.exec(file) ?? [];
  if (ending === undefined) return null;
  const { groups, usual, folder } = RUNNERS[ending];
  if (!file.replaceAll('\\', '/').startsWith(folder)) return null;
  const tier = suffixes.endsWith('.full') ? 'full' : 'gate';
  const group = suffixes.replace(/\.full$/, '').slice(1) || usual;
  // `npm test` is part of the gate.
  const isPossible = groups.includes(group) && (tier === 'gate' || GROUPS[group]?.part !== 'main');
  return isPossible ? { group, tier } : null;
}

/** The patterns of a group's files, for a runner. `TEST_TIER=gate` leaves out those of the tier `full`. */
export function patternsOf(group, ending) {
  const { groups, usual } = RUNNERS[ending];
  const statedBy = (name) => [`**/*.${name}.${ending}.ts`, `**/*.${name}.full.${ending}.ts`];
  const all = ending === 'e2e' ? ['**/*.e2e.ts', '**/*.spec.ts'] : ['**/*.test.ts'];
  return {
    include: group === usual ? all : statedBy(group),
    exclude: [
      ...groups.filter((other) => other !== group).flatMap(statedBy),
      ...(isOnlyGate() ? [`**/*.full.${ending}.ts`] : []),
    ],
  };
}

export function isOnlyGate() {
  const tier = process.env.TEST_TIER || null;
  if (tier !== null && tier !== 'gate')
    throw new Error(`TEST_TIER: expected "gate", or no value for all tests, received "${tier}"`);
  return tier === 'gate';
}
