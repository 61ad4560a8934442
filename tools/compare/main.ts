import { join, resolve } from 'node:path';
import { reportUsageError, USAGE_STATUS } from '../../src/cli/common/usage-error.mjs';
import { messageOf } from '../../src/core/common/error-text.ts';
import { findCommit, gitFolder, type Commit } from '../bench/earlier.ts';
import { bundleCommit, bundlePlayer, bundleWorkingTree } from './builds.ts';
import { Cache } from './cache.ts';
import { nameOf } from './cells.ts';
import { parseOptions, type Options } from './options.ts';
import { Player } from './player.ts';
import { describeCell, describeTotals } from './report.ts';
import { tradeOffsFor } from './trade-offs.ts';
import { exitStatusFor, judge, labelOf, type Label, type PlayRound } from './verdict.ts';

try {
  const options = parseOptions(process.argv.slice(2));
  if (options.task === 'list') console.log(options.cells.map(nameOf).join('\n'));
  else process.exitCode = await compare(options);
} catch (error) {
  if (!reportUsageError(error, 'npm run compare -- --help'))
    console.error(`Could not compare: ${messageOf(error)}`);
  // Status 1 is reserved for a worse cell.
  process.exitCode = USAGE_STATUS;
}

async function compare(options: Options): Promise<number> {
  const against = findCommit(options.against);
  const commit = options.candidate === null ? null : findCommit(options.candidate, '--candidate');
  // All worktrees share git's folder, and `npm ci` leaves it alone.
  const cache = new Cache(resolve(options.cacheFolder ?? join(gitFolder(), 'compare-cache')));
  const player = await bundlePlayer(cache);
  const baseline = await bundleCommit(cache, against);
  const candidate = await (commit === null ? bundleWorkingTree(cache) : bundleCommit(cache, commit));
  const before = new Player(cache, { player, release: baseline, baseline });
  const after = new Player(cache, { player, release: candidate, baseline });

  console.log(`Comparing ${commit?.name ?? 'the working tree'} with ${against.name}.`);
  try {
    const labels = await judgeCells(options, before, after, against);
    console.log(describeTotals(labels));
    const seconds = ({ cpuMs }: Player): string => (cpuMs / 1000).toFixed(1);
    console.log(`CPU time: ${seconds(before)} s for the baseline, ${seconds(after)} s for the candidate.`);
    return exitStatusFor(labels);
  } finally {
    before.close();
    after.close();
  }
}

async function judgeCells(
  { cells, minSeeds, seedShift, showsAll }: Options,
  before: Player,
  after: Player,
  against: Commit,
): Promise<Label[]> {
  const labels: Label[] = [];
  for (const cell of cells) {
    const name = nameOf(cell);
    showProgress(`${labels.length + 1} of ${cells.length}: ${name}`);
    const playRound: PlayRound = (round) =>
      Promise.all([before.play(cell, round + 1), after.play(cell, round + 1 + seedShift)]);
    const verdict = await judge(playRound, tradeOffsFor(name, against.hash), minSeeds);
    showProgress('');
    for (const line of describeCell(name, verdict, showsAll)) console.log(line);
    labels.push(labelOf(verdict));
  }
  return labels;
}

/** Replaces the terminal's current line. */
function showProgress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\x1b[K${text}`);
}
