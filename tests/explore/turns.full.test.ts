import { expect, it, onTestFinished, vi } from 'vitest';
import { parseOptions, type Options } from '../../tools/explore/options.ts';
import { GATE, WALKS } from '../../tools/explore/plans.ts';
import { flagsOf, run } from '../../tools/explore/run.ts';
import { WalkQueue } from '../../tools/explore/walk/queue.ts';
import { runWalks } from '../../tools/explore/walk/walks.ts';
import { findWorldMutant } from '../../src/sim/mutants/world-mutants.ts';

/** Runs the command. `progress` has a line for each walk, and for every few thousand states. */
function watch(flags: string, changes: Partial<Options> = {}, onProgress?: (line: string) => void) {
  const options = parseOptions(flags.split(' '));
  if (typeof options === 'string') return expect.fail(options);
  const lines: string[] = [];
  const progress: string[] = [];
  const status = run(
    { ...options, ...changes },
    {
      print: (line) => lines.push(line),
      progress: (line) => {
        progress.push(line);
        onProgress?.(line);
      },
    },
  );
  return { status, output: lines.join('\n'), progress };
}

const isWalk = (line: string): boolean => line.includes('walks so far');
const searchesIn = (progress: readonly string[]): Set<string> =>
  new Set(progress.flatMap((line) => /states so far: (.*)/.exec(line)?.[1] ?? []));
const FIRST_SEARCH = GATE.slice(0, 1);

function setClock(now: () => number): void {
  const clock = vi.spyOn(performance, 'now').mockImplementation(now);
  onTestFinished(() => clock.mockRestore());
}

it('a walk reports Figure 8 during the first search, in the same way at any speed of the clock', () => {
  const first = watch('--mutant commit-older-term');
  expect([first.status, first.output]).toEqual([1, expect.stringContaining('of this walk')]);
  expect([...searchesIn(first.progress)]).toEqual(FIRST_SEARCH.map(flagsOf));
  let ms = 0;
  setClock(() => (ms += 60_000));
  expect(watch('--mutant commit-older-term')).toEqual(first);
});

it('a search reports a common mistake before any walk, with a shortest counterexample', () => {
  const { output, progress } = watch('--mutant forgets-vote');
  expect(output).toContain('no shorter counterexample');
  expect(progress.filter(isWalk)).toEqual([]);
});

it('a time limit that passes during a walk leaves the search unfinished', () => {
  let ms = 0;
  setClock(() => ms);
  const { status, output } = watch('--time-limit 1s', {}, (line) => (ms += isWalk(line) ? 2000 : 0));
  expect(status).toBe(3);
  expect(output).toMatch(/^Unfinished in scenario .*: the time limit is reached\. This is not a pass\.$/m);
});

it('a pass includes the walks that outlast the searches', () => {
  const walks = WALKS.slice(0, 3).map((row) => ({ ...row, count: 12, steps: 20 }));
  const { status, output } = watch('--members 1 --operations write', { walks });
  expect([status, output]).toEqual([0, expect.stringContaining('No violation in 36 random walks')]);
});

it('a group whose walks are cut short is not listed as passed', () => {
  let ms = 0;
  setClock(() => ms);
  const { output } = watch('--walks 20 --members 2 --steps 5 --time-limit 15ms', {}, () => (ms += 1));
  expect(output.match(/^\w+(?= .* steps )/gm)).toEqual(['unfinished', 'unfinished']);
  expect(output).toContain('Unfinished in walk 6 of 20');
});

const GROUP = { protocol: 'room', members: '3', count: 25, steps: 30, seed: 3 } as const;

it('groups that take turns make the same walks as each does alone', () => {
  const plans = [GROUP, { ...GROUP, protocol: 'abd', count: 13 } as const];
  const queue = new WalkQueue(plans, null, () => null);
  for (const steps of [1, 500, Infinity]) queue.advanceTo(steps);
  expect(queue.groups.map(({ outcome }) => outcome)).toEqual(plans.map((plan) => runWalks(plan)));
});

it('a group does not wait for all walks of the groups before it', () => {
  const mutant = findWorldMutant('forgets-vote');
  const last = { ...GROUP, count: 1000, steps: 300 };
  const queue = new WalkQueue([{ ...GROUP, members: '1', count: 10_000 }, last], mutant, () => null);
  queue.advanceTo(Infinity);
  const alone = runWalks(last, mutant);
  expect([alone.verdict, queue.stopped?.outcome.walks]).toEqual(['violated', alone.walks]);
  expect(queue.groups[0]?.outcome.walks).toBeLessThanOrEqual(alone.walks + 10);
});
