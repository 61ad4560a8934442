import { expect, it } from 'vitest';
import type { Timeout } from '../../../../src/shared/base/deadline.ts';
import type { Operation, OperationResult } from '../../../../src/core/raft/message.ts';
import type { Raft } from '../../../../src/core/raft/state.ts';
import { Expiry } from '../../../../src/node/session/expiry.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

/** A leader whose log time is the clock's time since the start. A session ends at 10,000. */
function rig() {
  const clock = new ManualClock();
  const start = clock.now();
  const raft = {
    leadership: {} as Raft['leadership'],
    lagMs: 0,
    get logTimeMs() {
      return clock.now() - start - this.lagMs;
    },
  };
  const machine = { nextEndMs: 10_000 as number | null, timeMs: 0 };
  const requests: { at: number; operation: Operation; timeoutMs: Timeout; commit(): void }[] = [];
  const expiry = new Expiry(clock, raft, machine, (operation, timeoutMs, onResult) => {
    const at = raft.logTimeMs;
    const commit = (): void => {
      machine.timeMs = at;
      if (at > (machine.nextEndMs ?? 0)) machine.nextEndMs = null;
      onResult({} as OperationResult);
    };
    requests.push({ at, operation, timeoutMs, commit });
  });
  expiry.onTurn();
  return { clock, raft, machine, requests, expiry };
}

it('the leader appends a time entry every second once a renewal is overdue, and right after expiry', () => {
  const { clock, requests } = rig();
  const times: number[] = [];
  for (let ms = 0; ms < 15_000; ms += 1) {
    clock.advance(1);
    const request = requests.pop();
    if (request === undefined) continue;
    expect(request).toMatchObject({ operation: { kind: 'command', repeatable: true }, timeoutMs: 5000 });
    times.push(request.at);
    request.commit();
  }
  expect(times).toEqual([3750, 4750, 5750, 6750, 7750, 8750, 9750, 10_001]);
  expect(clock.pendingTimers).toBe(0);
});

it('the leader has only one timer or one entry in flight, regardless of the number of turns', () => {
  const { clock, requests, expiry } = rig();
  expiry.onTurn();
  expect(clock.pendingTimers).toBe(1);
  clock.advance(4000);
  expiry.onTurn();
  expect([clock.pendingTimers, requests.length]).toEqual([0, 1]);
});

it('a renewal postpones the time entry', () => {
  const { clock, requests, machine } = rig();
  machine.nextEndMs = 12_500;
  clock.advance(7000);
  expect(requests.map(({ at }) => at)).toEqual([6250]);
});

it.each([
  [500, 1],
  [501, 0],
])('with a log time that is %i ms behind, the leader writes %i entries', (lagMs, count) => {
  const { clock, requests, raft } = rig();
  raft.lagMs = lagMs;
  clock.advance(3750);
  expect(requests).toHaveLength(count);
});

it('failed time entries are retried every 100 ms', () => {
  const { clock, requests, machine } = rig();
  clock.advance(11_000);
  machine.nextEndMs = 5000;
  requests[0]?.commit();
  clock.advance(1000);
  expect(requests.map(({ at }) => at)).toEqual([3750, 11_100]);
});

it.each(['leads', 'has a session'])('a node that no longer %s writes nothing, and keeps no timer', (what) => {
  const { clock, requests, raft, machine } = rig();
  if (what === 'leads') raft.leadership = null;
  else machine.nextEndMs = null;
  clock.advance(20_000);
  expect([requests, clock.pendingTimers]).toEqual([[], 0]);
});
