import { basename, dirname } from 'node:path';
import type { Edit } from './edits.ts';
import type { Sources } from './sources.ts';

/** Chooses the tests that may notice an edit, and their order. */

/** A test, as the baseline saw it. */
export interface Test {
  readonly file: string;
  /** The name includes those of its suites. */
  readonly name: string;
  readonly cpuMs: number;
  /** The ids of the edits whose sites it runs. */
  readonly reaches: readonly string[];
}

/** The tests of other code than the library run only on request. */
const OF_OTHER_CODE =
  /^tests\/(commands|(unit|rooms)\/(docs\.|(cli|instruments\/(check|trace)|keeper|lab|library\/bindings|scripts|signaling)\/))/;
/** The process of a bundle lacks jsdom, and cannot replace a module. */
const NEEDS_VITEST = /@vitest-environment|\bvi\.(mock|doMock)\(/;
/** The other tests of the simulator are long, and these run it one seed at a time. */
const BY_SEED = /(-seeds|scenario|interrupted-recovery)\.test\.ts$/;
const IN_NODE = /^tests\/(?!browser\/|ui\/).*\.test\.ts$/;
const SHARES_PROCESS = /^tests\/(unit|paper|scenarios|replays|contracts|rooms)\/(?!.*\.isolated\.)/;
/**
 * The tests run in stages, each in its own process, up to these totals of CPU time. Most edits fail in the first stage.
 */
const STAGES_MS = [1000, 6000, Infinity];

/** The test files of a file or folder that run in Node. */
export function testFilesIn(sources: Sources, path: string): string[] {
  return sources.filesIn(path).filter((file) => IN_NODE.test(file));
}

export function defaultTestFiles(sources: Sources): string[] {
  return testFilesIn(sources, 'tests')
    .filter((file) => !file.includes('.full.'))
    .filter((file) => !OF_OTHER_CODE.test(file) && !NEEDS_VITEST.test(sources.text(file)))
    .filter((file) => !file.startsWith('tests/sim/') || BY_SEED.test(file));
}

/** Splits tests or files into groups, each of which can share one process. */
export function processesOf<T extends { readonly file: string }>(tests: readonly T[]): T[][] {
  const groups = new Map<string, T[]>();
  for (const test of tests) {
    const key = SHARES_PROCESS.test(test.file) ? '' : test.file;
    groups.set(key, [...(groups.get(key) ?? []), test]);
  }
  return [...groups.values()];
}

/**
 * The processes to run for an edit. Cheap tests that are close to the edited file come first. Tests that exceed the budget
 * are left out.
 */
export function planOf(edit: Edit, tests: readonly Test[], sources: Sources, budgetMs: number): Test[][] {
  const rankOf = ({ file, cpuMs }: Test): number => (cpuMs + 5) / closeness(file, edit.file, sources);
  const ranked = tests.map((test) => ({ test, rank: rankOf(test) })).sort((a, b) => a.rank - b.rank);
  const stages = STAGES_MS.map((): Test[] => []);
  let spentMs = 0;
  for (const { test } of ranked) {
    if (spentMs > 0 && spentMs + test.cpuMs > budgetMs) continue;
    stages[STAGES_MS.findIndex((limitMs) => spentMs < limitMs)]?.push(test);
    spentMs += test.cpuMs;
  }
  return stages.flatMap(processesOf);
}

function closeness(testFile: string, file: string, sources: Sources): number {
  if (basename(testFile).replace(/\..*/, '').includes(basename(file, '.ts'))) return 100;
  if (sources.text(testFile).includes(`/${file}'`)) return 10;
  return testFile.includes(dirname(file).replace(/^src/, '')) ? 5 : 1;
}
