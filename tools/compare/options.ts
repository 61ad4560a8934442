import { parseArgs } from 'node:util';
import { integerOf, UsageError } from '../../src/cli/commands/usage.ts';
import { RELEASE } from '../bench/earlier.ts';
import { CELLS, nameOf } from './cells.ts';
import type { Cell } from './play/play.ts';
import { MAX_SEEDS } from './verdict.ts';

export const HELP = `Usage: npm run compare -- [--against COMMIT] [--candidate COMMIT] [--seeds 1] [--seed-shift 0]
                          [--all] [--list] [--cache FOLDER] [PATTERN]

Plays ordinary apps, rooms and conditions with two versions of the library, and prints the cells in
which users wait longer or see a new anomaly (docs/testing/comparison.md). PATTERN is a regular
expression that selects cells by their names, which have the form load/room/condition.

  --against COMMIT    the baseline (default: ${RELEASE.commit}, ${RELEASE.name})
  --candidate COMMIT  the version to judge (default: the working tree)
  --seeds N           play each cell with at least N seeds, up to ${MAX_SEEDS} (default: 1)
  --seed-shift N      add N to the candidate's seeds, to measure the noise (default: 0)
  --all               print every measure of the selected cells
  --list              print the names of the selected cells, and play nothing
  --cache FOLDER      where to keep builds and results (default: .git/compare-cache)
  --help              print this text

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
  readonly task: 'compare' | 'list' | 'help';
}

export function parseOptions(args: string[]): Options {
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      against: { type: 'string', default: RELEASE.commit },
      candidate: { type: 'string' },
      seeds: { type: 'string', default: '1' },
      'seed-shift': { type: 'string', default: '0' },
      all: { type: 'boolean', default: false },
      list: { type: 'boolean', default: false },
      cache: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  });
  if (positionals.length > 1)
    throw new UsageError(`Expected one pattern, received ${positionals.length}. Join them with "|".`);
  if (values.cache === '') throw new UsageError('--cache: expected a folder');
  return {
    against: values.against,
    candidate: values.candidate ?? null,
    cells: cellsMatching(positionals[0] ?? ''),
    minSeeds: integerOf('--seeds', values.seeds, 1, MAX_SEEDS),
    seedShift: integerOf('--seed-shift', values['seed-shift'], 0),
    showsAll: values.all,
    cacheFolder: values.cache ?? null,
    task: values.help ? 'help' : values.list ? 'list' : 'compare',
  };
}

function cellsMatching(pattern: string): Cell[] {
  let expression: RegExp;
  try {
    expression = new RegExp(pattern);
  } catch {
    throw new UsageError(`The pattern "${pattern}" is not a regular expression.`);
  }
  const cells = CELLS.filter((cell) => expression.test(nameOf(cell)));
  if (cells.length === 0) throw new UsageError(`No cell matches "${pattern}". --list prints their names.`);
  return cells;
}
