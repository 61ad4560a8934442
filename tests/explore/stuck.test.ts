import { describe, expect, it } from 'vitest';
import { condense, MAX_FAULTLESS_STEPS } from '../../tools/explore/report/condense.ts';
import { idOf, type Event } from '../../tools/explore/search/model.ts';
import type { Rules } from '../../src/core/raft/rules.ts';
import { membersAfter } from '../../src/lab/counterexample/recording.ts';
import { server, TWO_STEPS } from '../unit/lab/counterexample/support.ts';
import { command, linkedIn } from './support.ts';

const HEALING = 'Then any messages in flight are lost, and the faults end.';

function fail(): never {
  throw new Error('oops');
}

describe.each(['--operations write', '--walks 1'])('a cluster that cannot start (%s)', (flags) => {
  it.each<[string, Partial<Rules>, string]>([
    ['elects no leader', { isElected: () => false }, 'the cluster commits nothing'],
    ['commits no entry', { mayCommit: () => false }, 'the cluster commits nothing'],
    ['returns nothing', { hasVoteToGive: () => undefined as never }, 'the cluster commits nothing'],
    ['throws', { isElected: fail }, 'A stops with the error "oops"'],
    ['returns a negative index', { commitIndexAfterAppend: () => -1 }, 'B '],
    ['returns NaN', { commitIndexAfterAppend: () => NaN }, 'the commit index is NaN'],
  ])('gets a counterexample link if a rule %s', async (_, rules, detail) => {
    const { status, output } = command(`--protocol room --members 3 ${flags}`, { rules: () => rules });
    const { start, steps, violation } = await linkedIn(output);
    expect(status).toBe(1);
    expect(start).toContain('while the cluster starts');
    expect(steps[3]?.text).toContain('A is told to start an election');
    expect(violation.detail).toContain(detail);
    expect(output).not.toContain(HEALING);
  });
});

it('a rule that throws only during the disk check gets a counterexample link', async () => {
  const isUpToDate: Rules['isUpToDate'] = (candidate, own) => candidate.lastIndex >= own.lastIndex || fail();
  const { output } = command('--protocol room --operations write', { rules: () => ({ isUpToDate }) });
  expect((await linkedIn(output)).violation.detail).toMatch(/^if all nodes crashed now, .* "oops"$/);
});

describe('a liveness counterexample', () => {
  it('shows each of Raft’s attempts to recover once', async () => {
    const { output } = command(
      '--protocol room --operations campaign --mutant pre-vote-deadlock --replay eadbee.528ee1',
    );
    const { steps, messages } = await linkedIn(output);
    expect(steps.map(({ text }) => text)).toEqual([
      'C is told to start an election. It is now a candidate in term 3 and votes for itself.',
      `C stores its term and vote on disk. ${HEALING}`,
      'Later, A lets one tick pass. It sends its heartbeat to B, C.',
      "B receives A's heartbeat of term 2.",
      "C receives A's heartbeat of term 2.",
      "A receives B's heartbeat response of term 2.",
      'Later, C lets one tick pass. It is now a pre-candidate in term 3 and sends its pre-vote request to A, B.',
      "A receives C's pre-vote request of term 4.",
      "B receives C's pre-vote request of term 4.",
      'C receives A\'s pre-vote response "no" for term 2.',
      'C receives B\'s pre-vote response "no" for term 2. It is now a follower in term 3.',
      'The rest of the run shows nothing new.',
    ]);
    expect(messages.filter(({ from, to }) => from === 'C' && to === 'A')).toMatchObject([
      { type: 'voteRequest', sentAt: 2, receivedAt: [] },
      { type: 'preVoteRequest', sentAt: 7, receivedAt: [8] },
    ]);
    expect(output).toContain('\nFinal logs (');
  });

  it('shows ABD’s unanswered read, and the disks after healing', async () => {
    const { output } = command('--walks 1 --seed 44 --members 2+1 --mutant abd-majority-hands-over');
    expect((await linkedIn(output)).calls).toMatchObject([
      { at: 'B', kind: 'read', askedAt: 2, answer: null },
    ]);
    expect(output).toMatch(/B stores its seal of epoch 1 on disk[^]*Final disks:[^]*has sealed epoch 1/);
  });

  it('skips to the final states if the members keep changing', () => {
    const steps = Array.from({ length: 200 }, (_, term) => ({
      text: 'A acts.',
      member: server('A', { term }),
    }));
    const events = steps.map((): Event => ({ kind: 'disk', at: idOf('A') }));
    const whole = { ...TWO_STEPS, steps };
    const short = condense(whole, events, 2);
    expect(short.steps.slice(2 + MAX_FAULTLESS_STEPS).map(({ text }) => text)).toEqual([
      'The run continues for 148 more steps.',
      expect.stringContaining('A ends with'),
    ]);
    expect(membersAfter(short, Infinity)).toEqual(membersAfter(whole, Infinity));
  });
});
