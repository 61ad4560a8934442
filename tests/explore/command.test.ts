import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { parseOptions } from '../../tools/explore/options.ts';
import { DEEP, GATE } from '../../tools/explore/plans.ts';
import { flagsOf } from '../../tools/explore/run.ts';
import { command, spawnCommand } from './support.ts';

const LOST_WRITE = '--mutant commit-during-hand-over';
const replayOf = (output: string) =>
  /^Replay: npm run explore -- (.*)$/m.exec(output)?.[1] ?? expect.fail(output);
const stepsOf = (output: string) => output.match(/(?<=^ +\d+\. ).*/gm) ?? [];

describe('a failure', () => {
  it('prints a shortest counterexample, although the search delivered more messages', () => {
    const { status, output } = command(`--members 1+2 --operations change,write ${LOST_WRITE}`);
    expect(status).toBe(1);
    expect(stepsOf(output)).toEqual([
      'A is asked to write. It appends entry 4 of term 2 (write).',
      "B receives A's entry 4 of term 2. It appends entry 4 of term 2 (write).",
      'B stores entry 4 of term 2 on disk.',
      "A receives B's acknowledgement of entry 4 of term 2.",
      'A is asked to demote A and promote B. It appends entry 5 of term 2 (configuration), commits up to entry 4 of term 2, and answers the write with "ok".',
    ]);
    expect(output).toContain(
      '"durability": if all nodes crashed now, A could be elected without the committed entry 4 of term 2.',
    );
    expect(output).toContain('no shorter counterexample');
  });

  it.each([
    '--members 3 --operations campaign,campaign,crash --slow 2 --ordered --mutant vote-before-durable',
    '--members 3 --operations write,duplicate --slow all --mutant abd-counts-copies',
    '--members 1+1 --operations write,change --slow all --mutant abd-early-handover',
    '--members 1 --mutant own-write-not-awaited',
  ])('prints a command that reproduces it: %s', (flags) => {
    const { output } = command(flags);
    const again = command(replayOf(output));
    expect(again.status).toBe(1);
    expect(output).toContain(again.output.slice(again.output.indexOf('Voters')));
  });

  it('replays in another process, and passes once the bug is fixed', async () => {
    const flags = replayOf(command(`--members 1+1 --operations write,change ${LOST_WRITE}`).output);
    const { status, output } = await spawnCommand(flags);
    expect([status, stepsOf(output).length]).toEqual([1, 5]);
    expect(command(flags.replace(` ${LOST_WRITE}`, '')).status).toBe(0);
  });
});

it('a replay with an impossible step does not pass', () => {
  const { status, output } = command('--protocol lab --operations write --replay 000000');
  expect(status).toBe(3);
  expect(output).toContain('step 1 cannot happen');
});

it('a replay does not continue after a step that cannot happen', () => {
  const flags = replayOf(command(`--members 1+1 --operations write,change ${LOST_WRITE}`).output);
  const { status, output } = command(flags.replace('--replay ', '--replay 000000.'));
  expect([status, stepsOf(output)]).toEqual([3, []]);
});

it('a passing search prints its speed', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValueOnce(0).mockReturnValue(500);
  onTestFinished(() => now.mockRestore());
  const { output } = command('--protocol lab --members 1 --operations write --slow all');
  expect(output).toContain('3 states in 1 scenario (0.5 s, 6 states/s');
});

it('a passing search prints its bounds and the number of states', () => {
  // The states are the start, a pending write and a stored one.
  const { status, output } = command('--protocol lab --members 1 --operations write --slow all');
  expect(status).toBe(0);
  expect(output).toMatch(/^passed +3 states {2}--protocol lab --members 1 --operations write --slow all$/m);
  expect(output).toContain('3 states in 1 scenario');
});

it('an unfinished search is not a pass', () => {
  const { status, output } = command('--members 5 --operations 4 --slow all --time-limit 1ms');
  expect(status).toBe(3);
  expect(output).toContain('scenario 1 of 715 (campaign,campaign,campaign,campaign): the time limit');
});

it('the flags that are printed for the deeper bounds are valid', () => {
  for (const bounds of DEEP) expect(() => parseOptions(flagsOf(bounds).split(' '))).not.toThrow();
});

it('--all adds the deeper bounds to the default ones', () => {
  expect(parseOptions([])).toMatchObject({ plan: GATE });
  expect(parseOptions(['--all'])).toMatchObject({ plan: [...GATE, ...DEEP] });
});

it.each([
  ['--members 3+3', 'Expected 1 to 5'],
  ['--members 0+1', 'Expected 1 to 5'],
  ['--operations 0', "--operations '0' is invalid. Expected a number from 1 to 9"],
  ['--operations write,jump', "'jump' is invalid"],
  ['--operations campaign,delete', 'no protocol has all of "campaign,delete"'],
  ['--operations write --among read', '--among needs a number'],
  ['--protocol abd --operations campaign', "'campaign' is invalid"],
  ['--protocol lab --mutant abd-amnesia', "--protocol 'lab' is invalid. Expected one of abd"],
  ['--mutant applies-twice', 'the core has no mutant'],
  ['--slow many', 'Expected a number or all'],
  ['--all --members 2', "'--all' cannot be used with option '--members"],
  ['--replay 000000', '--replay needs'],
  ['--protocol lab --operations write --replay x', '--replay: expected'],
])('%s is rejected', (flags, message) => {
  expect(() => command(flags)).toThrow(message);
});
