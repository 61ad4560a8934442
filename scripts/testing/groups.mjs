// A test file's suffix names its group, as in `relay.isolated.test.ts`. A file without one is in the group `node`.
// Vitest's projects, the test commands and mutation testing all follow this table.

/**
 * The groups that run in Node.
 *
 * - `part`: `npm test` runs `main`. `--rest` and `--sweeps` run the others. CI runs the sweeps at a low priority.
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

/** The group that a test file's name states. It may also be `browser`. */
export function groupOf(file) {
  return /\.([a-z]+)\.test\.ts$/.exec(file)?.[1] ?? 'node';
}
