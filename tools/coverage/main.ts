import { existsSync, readFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { normalizePath } from 'vite';
import type * as Simulator from './simulator.ts';
import { exitStatusOf, toolCommand, UsageError } from '../../src/cli/commands/usage.ts';
import { integer, oneOf, parse, repeated } from '../../src/cli/common/flags.ts';
import { flagsOf, SEED_RANGES, type SeedRange } from './seed-ranges.ts';
import { measureBranches, type Branch } from './branches.ts';

const ROOT = join(import.meta.dirname, '../../..');
const FOLDERS = ['src/rooms/library', 'src/tab', 'src/node'];
const ALGORITHMS = [...new Set(SEED_RANGES.map(({ algorithm }) => algorithm))];
const DESCRIPTION =
  'Runs the simulator seeds that CI uses, and lists the branches that none of them takes (docs/testing/simulator.md).';
const NOTES = 'Exit status: 0 all seeds passed; 1 a seed violated an invariant; 2 bad usage.';

const COMMAND = toolCommand('coverage', DESCRIPTION, NOTES)
  .argument('[path...]', 'a file or a folder', FOLDERS)
  .option(
    '--algorithm <name>',
    `run only the seeds of ${ALGORITHMS.join(', ')}; may be repeated`,
    repeated(oneOf(ALGORITHMS)),
  )
  .option('--seeds <n>', "run n seeds of each range, instead of CI's number", integer(1));

process.exitCode = await exitStatusOf('coverage', main);

async function main(): Promise<number> {
  const { algorithm: algorithms = ALGORITHMS, seeds } = parse(COMMAND).opts();
  const paths = COMMAND.processedArgs[0].map(pathInRoot);
  const ranges = SEED_RANGES.filter(({ algorithm }) => algorithms.includes(algorithm)).map((range) => ({
    ...range,
    seeds: seeds ?? range.seeds,
  }));
  let status = 0;
  const branches = await measureBranches(ROOT, 'tools/coverage/simulator.ts', async (simulator) => {
    for (const range of ranges) if (!(await holds(simulator as typeof Simulator, range))) status = 1;
  });
  report(branches, paths);
  return status;
}

function pathInRoot(given: string): string {
  const path = resolve(ROOT, given);
  if (!existsSync(path)) throw new UsageError(`There is no file or folder ${given}.`);
  return normalizePath(relative(ROOT, path));
}

async function holds({ ALL_WORKLOADS, sweep }: typeof Simulator, range: SeedRange): Promise<boolean> {
  const { algorithm, from, seeds } = range;
  console.error(`${flagsOf(range)} --from ${from} --seeds ${seeds}`);
  const wanted = { ...range, algorithm: algorithm === 'both' ? null : algorithm };
  const { failure } = await sweep(ALL_WORKLOADS, {
    ...wanted,
    profile: 'shipped',
    mutant: null,
    onSeed: () => true,
  });
  if (failure !== null) console.error(`Seed ${failure.seed} violates "${failure.violation?.invariant}".`);
  return failure === null;
}

function report(all: readonly Branch[], paths: readonly string[]): void {
  const within = (wanted: readonly string[]): Branch[] =>
    all.filter(({ file }) => wanted.some((path) => `${file}/`.startsWith(`${path}/`)));
  const missed = within(paths).filter(({ isTaken }) => !isTaken);
  missed.sort((a, b) => a.file.localeCompare(b.file) || a.line - b.line || a.column - b.column);
  for (const branch of missed) console.log(describe(branch));
  console.log();
  for (const path of paths) console.log(`${path}: ${shareOf(within([path]))}`);
  if (paths.length > 1) console.log(`Together: ${shareOf(within(paths))}`);
}

function describe({ file, line, column, arm }: Branch): string {
  const lines = readFileSync(join(ROOT, file), 'utf8').split('\n');
  const rest = [lines[line - 1]?.slice(column) ?? '', ...lines.slice(line)];
  // The source map has no place for an `else if`, and gives the end of the arm before it.
  const skipped = arm === null ? 0 : rest.findIndex((text) => text.includes('if ('));
  const verdict = arm === null ? 'never runs' : `never ${arm === 'then'}`;
  return `${file}:${line + skipped} ${verdict}: ${rest[skipped]?.trim()}`;
}

function shareOf(branches: readonly Branch[]): string {
  if (branches.length === 0) return 'the simulator loads no branches from this path.';
  const taken = branches.filter(({ isTaken }) => isTaken).length;
  return `the seeds take ${taken} of ${branches.length} branches (${((100 * taken) / branches.length).toFixed(1)} %).`;
}
