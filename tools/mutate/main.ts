import { existsSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { plural } from '../../src/shared/text/plural.ts';
import { shellWord } from '../../src/shared/text/shell.mjs';
import { AREAS, LAYERS, type Area } from './areas.ts';
import { typeCheckOf } from './compiler.ts';
import { diffOf, editsOf, shuffled, type Edit } from './edits.ts';
import { Sources, type Changes } from './sources.ts';
import { defaultTestFiles, testFilesIn } from './suites.ts';
import { Trials, type Verdict } from './trial.ts';
import { exitStatusOf, toolCommand, UsageError } from '../../src/cli/commands/usage.ts';
import { integer, parse, repeated } from '../../src/cli/common/flags.ts';

const NAMES = Object.keys(AREAS);
/** The product's source files. */
const SOURCE = /^(src|signaling)\/.*\.(ts|mjs)$/;
const DESCRIPTION =
  'Makes small random edits, one at a time, and reports those that no test detects (docs/testing/mutants.md). The working tree does not change.';
const NOTES = `Verdicts:
  killed     a test failed, hung or used far more CPU time than usual, but passed without the edit
  survived   all tests within the budget passed
  unreached  no Node test runs the line; tools/mutate/suites.ts lists the excluded tests
  undecided  the test also failed without the edit, or was killed or exceeded 20 minutes
Only edits that compile are sampled. The signaling server's tests run only if --tests selects them.
To measure the tests, use a new seed each time, because survivors get new tests.

Exit status: 0 all edits were killed; 1 one was not, or a test fails without an edit;
2 bad usage, or there are no edits to make.`;

const COMMAND = toolCommand('mutate', DESCRIPTION, NOTES)
  .argument(
    '[area|path...]',
    `a file, a folder, or one of ${NAMES.join(', ')} (default: ${LAYERS.join(', ')})`,
  )
  .option('--count <n>', 'the size of the sample, over all given areas and paths', integer(1), 20)
  .option('--seed <n>', 'chooses the sample', integer(0), 1)
  .option(
    '--since <commit>',
    'edit only lines that are new or changed since this commit, and name the changed source files that get no edit',
  )
  .option('--only <ids>', 'run these edits, separated by commas, instead of a sample')
  .option('--list', 'print the edits, and run nothing')
  .option('--tests <path>', 'run only the tests of this file or folder; may be repeated', repeated(String))
  .option('--budget <n>', 'the seconds of CPU time for the tests of one edit', integer(1), 15);

const sources = new Sources(resolve(fileURLToPath(new URL('../..', import.meta.url))));

process.exitCode = await exitStatusOf('mutate', main);

async function main(): Promise<number> {
  const values = parse(COMMAND).opts();
  const { count, seed, budget } = values;
  const positionals = COMMAND.args;
  const testFiles =
    values.tests === undefined ? defaultTestFiles(sources) : values.tests.flatMap(testFilesAt);
  // Edits of earlier samples may be in any area.
  const names = positionals.length > 0 ? positionals : values.only === undefined ? LAYERS : NAMES;
  const found = editsIn(names.flatMap(areaNamed));
  const all = values.since === undefined ? found : changedSince(values.since, found);

  const edits = values.only?.split(',').map((id) => editNamed(id, all)) ?? sampleOf(all, seed, count);
  if (edits.length === 0) throw new UsageError('There are no edits to make, so nothing was tested.');
  console.log(`${edits.length} of ${all.length} edits${values.only === undefined ? `, seed ${seed}` : ''}`);
  if (!values.list) return judgeAll(edits, testFiles, 1000 * budget, positionals);
  for (const edit of edits) console.log(diffOf(edit));
  return 0;
}

/** A uniform sample of the edits that compile. A larger one with the same seed starts with the same edits. */
function sampleOf(all: readonly Edit[], seed: number, count: number): Edit[] {
  const compiles = typeCheckOf(sources, [...new Set(all.map(({ file }) => file))]);
  const sample: Edit[] = [];
  let rejected = 0;
  for (const edit of shuffled(all, seed)) {
    if (sample.length === count) break;
    if (compiles(edit)) sample.push(edit);
    else rejected += 1;
  }
  console.log(`The compiler rejected ${plural(rejected, 'edit')} during sampling.`);
  return sample;
}

async function judgeAll(
  edits: readonly Edit[],
  testFiles: readonly string[],
  budgetMs: number,
  names: readonly string[],
): Promise<number> {
  const trials = new Trials(sources);
  process.on('exit', () => trials.close());
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
  const baseline = await trials.baseline(testFiles, edits);
  const baselineMs = baseline.tests.reduce((sum, { cpuMs }) => sum + cpuMs, 0);
  console.log(`baseline ${cpuTime(baselineMs)}  ${plural(baseline.tests.length, 'test')}`);
  const found: Record<Verdict['outcome'], string[]> = {
    killed: [],
    survived: [],
    unreached: [],
    undecided: [],
  };
  for (const edit of edits) {
    const { outcome, reason, cpuMs } = await trials.judge(edit, baseline, budgetMs);
    found[outcome].push(edit.id);
    console.log(`${edit.id} ${cpuTime(cpuMs)}  ${outcome}  ${edit.file}:${edit.line}  ${reason}`);
    if (outcome !== 'killed') console.log(diffOf(edit));
  }
  console.log(
    `\n${Object.entries(found)
      .map(([outcome, ids]) => `${ids.length} ${outcome}`)
      .join(', ')}`,
  );
  const left = [...found.survived, ...found.unreached, ...found.undecided];
  if (left.length > 0)
    console.log(
      `To run them again: npm run mutate -- ${['--only', left.join(','), ...names].map((word) => shellWord(word)).join(' ')}`,
    );
  return left.length > 0 ? 1 : 0;
}

/** Areas may overlap. Each edit comes once. */
function editsIn(area: Area): Edit[] {
  const edits = area.flatMap((each) => {
    const [path, within] = typeof each === 'string' ? [each] : each;
    return sources.filesIn(path).flatMap((file) => editsOf(file, sources.text(file), within));
  });
  return [...new Map(edits.map((edit) => [edit.id, edit])).values()];
}

/** The edits of changed lines. Prints the changed source files that have none. */
function changedSince(commit: string, edits: readonly Edit[]): Edit[] {
  const { files, isChanged } = changesOf(commit);
  const changed = edits.filter(({ file, line, before }) =>
    before.split('\n').some((_, at) => isChanged(file, line + at)),
  );
  const edited = new Set(changed.map(({ file }) => file));
  const leftOut = files.filter((file) => SOURCE.test(file) && !edited.has(file));
  if (leftOut.length > 0)
    console.log('These changed files are outside the chosen areas, or their changes allow no edit:');
  for (const file of leftOut) console.log(`  ${file}`);
  return changed;
}

function changesOf(commit: string): Changes {
  try {
    return sources.changedSince(commit);
  } catch {
    throw new UsageError(`--since: git cannot compare the working tree with "${commit}"`);
  }
}

/** The path relative to the root of the checkout. Null: the checkout has no such file or folder. */
function inCheckout(path: string): string | null {
  const inside = relative(sources.root, resolve(path)).replaceAll('\\', '/');
  return existsSync(path) && inside !== '' && !inside.startsWith('..') ? inside : null;
}

function areaNamed(name: string): Area {
  if (NAMES.includes(name)) return AREAS[name] ?? [];
  const path = inCheckout(name);
  if (path === null)
    throw new UsageError(`Expected a path or one of ${NAMES.join(', ')}, received "${name}"`);
  return [path];
}

function testFilesAt(name: string): string[] {
  const path = inCheckout(name);
  const files = path === null ? [] : testFilesIn(sources, path);
  if (files.length === 0) throw new UsageError(`--tests: "${name}" has no tests that run in Node`);
  return files;
}

function editNamed(id: string, all: readonly Edit[]): Edit {
  const edit = all.find((each) => each.id === id);
  if (edit === undefined)
    throw new UsageError(`--only: there is no edit "${id}". Its line may have changed.`);
  return edit;
}

function cpuTime(ms: number): string {
  return `${(ms / 1000).toFixed(1).padStart(5)} s CPU`;
}
