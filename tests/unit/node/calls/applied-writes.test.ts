import { expect, it } from 'vitest';
import { AppliedWrites } from '../../../../src/node/calls/applied-writes.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

/** The node has applied the entry 4, and gets the results of the entries 4 to 6. Their deadlines are 100 ms away. */
function rig() {
  const clock = new ManualClock();
  const raft = { appliedIndex: 4 };
  const writes = new AppliedWrites(clock, raft);
  const answered: (number | undefined)[] = [];
  for (const index of [4, 5, 6])
    writes.hold(
      { deadline: clock.now() + 100, respond: (result) => answered.push(result.index) },
      { outcome: 'ok', index, term: 1 },
    );
  return { clock, raft, writes, answered };
}

it('a write is answered once its node has applied it', () => {
  const { raft, writes, answered } = rig();
  expect(answered).toEqual([4]);
  raft.appliedIndex = 5;
  writes.onTurn();
  writes.onTurn();
  expect(answered).toEqual([4, 5]);
});

it('a write is answered at its deadline at the latest', () => {
  const { clock, writes, answered } = rig();
  clock.advance(99);
  writes.onTurn();
  expect(answered).toEqual([4]);
  clock.advance(1);
  writes.onTurn();
  expect(answered).toEqual([4, 5, 6]);
});

it('a node that stops answers each write once', () => {
  const { writes, answered } = rig();
  writes.respondToAll();
  writes.respondToAll();
  expect(answered).toEqual([4, 5, 6]);
});

it('a failure without a log entry is returned immediately, even by a node that has applied nothing', () => {
  const writes = new AppliedWrites(new ManualClock(), { appliedIndex: 0 });
  const outcomes: string[] = [];
  writes.hold(
    { deadline: Infinity, respond: ({ outcome }) => outcomes.push(outcome) },
    { outcome: 'failed', code: 'overloaded', reason: '' },
  );
  expect(outcomes).toEqual(['failed']);
});
