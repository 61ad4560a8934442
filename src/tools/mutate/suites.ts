import { basename, dirname } from 'node:path';
import type { Edit } from './edits.ts';
import type { Sources } from './sources.ts';

/** Chooses the tests that may notice an edit, and their order. */

/** A test, as the baseline saw it. */
export interface Test {
  readonly file: string;
  /** With the names of its suites. */
  readonly name: string;
  readonly cpuMs: number;
  /** The ids of the edits whose sites it runs. */
  readonly reaches: readonly string[];
}

const LEFT_OUT = [
  /\.browser\.test\.ts$/,
  // These test other code than the library.
  /^tests\/unit\/(docs\.|(lab|scripts|signaling|tools)\/)/,
  // These are long, and `seeds.test.ts` runs the same simulator one seed at a time.
  /^tests\/sim\/(command|mutants|simulator|steered|sweep-mutants|recordings)\./,
];
/** These tests replace globals or timers, as `ISOLATED` in vitest.config.ts says. */
const ISOLATED =
  /\/(mesh\/[\w-]+|outside-browser|supervisor|claim|link-table|clock|private-files)\.test\.ts$/;
/** A process is started for the tests of each span of CPU time. Most edits fail in the first. */
const STAGES_MS = [1000, 6000, Infinity];

export function testFilesIn(sources: Sources): string[] {
  return sources
    .filesIn('tests')
    .filter((file) => file.endsWith('.test.ts') && !LEFT_OUT.some((pattern) => pattern.test(file)));
}

/** Splits tests or files into groups, each of which can share one process. */
export function processesOf<T extends { readonly file: string }>(tests: readonly T[]): T[][] {
  const groups = new Map<string, T[]>();
  for (const test of tests) {
    const key = ISOLATED.test(test.file) ? test.file : '';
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
  if (basename(testFile, '.test.ts').includes(basename(file, '.ts'))) return 100;
  if (sources.text(testFile).includes(`/${file}'`)) return 10;
  return testFile.includes(dirname(file).replace(/^src/, '')) ? 5 : 1;
}
