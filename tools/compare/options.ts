import { InvalidArgumentError } from 'commander';
import { toolCommand } from '../../src/cli/commands/usage.ts';
import { integer, nonEmpty, parse } from '../../src/cli/common/flags.ts';
import { RELEASE } from '../bench/earlier.ts';
import { CELLS, nameOf } from './cells.ts';
import type { Cell } from './play/play.ts';
import { MAX_SEEDS } from './verdict.ts';

const DESCRIPTION =
  'Plays ordinary apps, rooms and conditions with two versions of the library, and prints the cells in which users wait longer or see a new anomaly (docs/testing/comparison.md).';

const NOTES = `Each cell works for eight simulated seconds, and then has a minute to settle. Lines carry 100 Mbit/s with a one-way
delay of about 20 ms, unless the condition changes that. A mixed room is compared with one that runs only the baseline,
which cannot be older than the last release. Unconfirmed and accepted differences are printed, but do not fail.
You can delete the cache at any time.

Exit status: 0 no cell is worse, apart from tools/compare/trade-offs.ts; 1 a cell is worse, or the
candidate cannot run it; 2 bad usage, or the versions could not be compared.`;

export interface Options {
  readonly against: string;
  /** Null: the working tree. */
  readonly candidate: string | null;
  readonly cells: readonly Cell[];
  readonly minSeeds: number;
  readonly seedShift: number;
  readonly showsAll: boolean;
  /** Null: the default folder. */
  readonly cacheFolder: string | null;
  readonly task: 'compare' | 'list';
}

export function parseOptions(args: string[]): Options {
  const command = toolCommand('compare', DESCRIPTION, NOTES)
    .argument(
      '[pattern]',
      'a regular expression that selects cells by their names, which have the form load/room/condition',
      cellsMatching,
    )
    .option('--against <commit>', `the baseline, which is ${RELEASE.name} unless given`, RELEASE.commit)
    .option('--candidate <commit>', 'the version to judge (default: the working tree)')
    .option(
      '--seeds <n>',
      `play each cell with at least n seeds, up to ${MAX_SEEDS}`,
      integer(1, MAX_SEEDS),
      1,
    )
    .option('--seed-shift <n>', "add n to the candidate's seeds, to measure the noise", integer(0), 0)
    .option('--all', 'print every measure of the selected cells')
    .option('--list', 'print the names of the selected cells, and play nothing')
    .option(
      '--cache <folder>',
      'where to keep builds and results (default: .git/compare-cache)',
      nonEmpty('a folder'),
    );
  const flags = parse(command, args).opts();
  return {
    against: flags.against,
    candidate: flags.candidate ?? null,
    cells: command.processedArgs[0] ?? CELLS,
    minSeeds: flags.seeds,
    seedShift: flags.seedShift,
    showsAll: flags.all ?? false,
    cacheFolder: flags.cache ?? null,
    task: flags.list ? 'list' : 'compare',
  };
}

function cellsMatching(pattern: string): Cell[] {
  let expression: RegExp;
  try {
    expression = new RegExp(pattern);
  } catch {
    throw new InvalidArgumentError('It is not a regular expression.');
  }
  const cells = CELLS.filter((cell) => expression.test(nameOf(cell)));
  if (cells.length === 0) throw new InvalidArgumentError('No cell matches it. --list prints their names.');
  return cells;
}
