import { expect, it } from 'vitest';
import type { OperationResult } from '../../../../src/core/raft/message.ts';
import { OrderedReads } from '../../../../src/node/calls/ordered-reads.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const CONFIRMED: OperationResult = { outcome: 'ok', index: 1, term: 1, value: new Uint8Array() };
const SESSION = 7;

/** A node whose commands up to `lastSequence` are pending, and of which `state.applied` are applied. */
function rig(lastSequence: number) {
  const clock = new ManualClock();
  const session = { id: SESSION, lastSequence, lowestPending: 1, respondedIndex: 0 };
  const raft = { appliedIndex: 0 };
  const state = { applied: 0 };
  const confirmations: ((result: OperationResult) => void)[] = [];
  const reads = new OrderedReads({
    clock,
    session,
    raft,
    machine: { lastAppliedOf: (id) => (id === SESSION && state.applied > 0 ? state.applied : null) },
    request: (_operation, _timeoutMs, onResult) => void confirmations.push(onResult),
  });
  const ended: string[] = [];
  const read = (name: string): ((result?: OperationResult) => void) => {
    reads.read(1000, (failure) => ended.push(failure === null ? name : `${name}: ${failure.reason}`));
    const confirm = confirmations.at(-1);
    return (result = CONFIRMED) => confirm?.(result);
  };
  return { clock, session, raft, state, reads, ended, read };
}

it('a read waits for its confirmation, and completes once', () => {
  const { clock, reads, ended, read } = rig(0);
  const confirm = read('a');
  reads.onTurn();
  expect(ended).toEqual([]);
  confirm();
  reads.onTurn();
  expect([ended, clock.pendingTimers]).toEqual([['a'], 0]);
});

it('a read waits until the earlier commands of its node are applied', () => {
  const { clock, state, reads, ended, read } = rig(2);
  read('a')();
  state.applied = 1;
  reads.onTurn();
  expect(ended).toEqual([]);
  state.applied = 2;
  reads.onTurn();
  expect([ended, clock.pendingTimers]).toEqual([['a'], 0]);
});

it('a read proceeds once earlier commands have completed and the node has applied their entries', () => {
  const { session, raft, reads, ended, read } = rig(2);
  read('a')();
  session.lowestPending = 2;
  reads.onTurn();
  session.lowestPending = 3;
  session.respondedIndex = 9;
  raft.appliedIndex = 8;
  reads.onTurn();
  expect(ended).toEqual([]);
  raft.appliedIndex = 9;
  reads.onTurn();
  expect(ended).toEqual(['a']);
});

it('a read blocked by an earlier write fails at its own deadline', () => {
  const { clock, ended, read } = rig(1);
  const confirm = read('a');
  clock.advance(400);
  confirm();
  clock.advance(599);
  expect(ended).toEqual([]);
  clock.advance(1);
  expect(ended).toEqual([expect.stringMatching(/^a: An earlier write/)]);
});

it('a read fails if its confirmation fails, and leaves no timer', () => {
  const { clock, ended, read } = rig(1);
  read('a')({ outcome: 'failed', code: 'no-leader', reason: 'no leader' });
  expect([ended, clock.pendingTimers]).toEqual([['a: no leader'], 0]);
});

it('confirming a read first completes earlier reads, but not later ones', () => {
  const { ended, read } = rig(0);
  const [, confirm] = ['a', 'b', 'c'].map(read);
  confirm?.();
  expect(ended).toEqual(['a', 'b']);
});

it('an unconfirmed read completes just before its node’s next command is applied', () => {
  const { session, reads, ended, read } = rig(0);
  read('before');
  session.lastSequence = 1;
  read('after');
  reads.beforeCommand(1);
  expect(ended).toEqual(['before']);
});

it('a read fails if an installed snapshot includes a later command', () => {
  const { state, ended, read } = rig(1);
  const confirm = read('a');
  state.applied = 2;
  confirm();
  expect(ended).toEqual([expect.stringMatching(/^a: This tab was behind/)]);
});
