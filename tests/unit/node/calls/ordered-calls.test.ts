import { describe, expect, it } from 'vitest';
import { MIN_WRITE_VERSION } from '../../../../src/core/common/cluster-version.ts';
import { encodeTransaction } from '../../../../src/core/kv/instruction.ts';
import { OrderedCalls, type OrderedCallsDeps } from '../../../../src/node/calls/ordered-calls.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const TIMEOUT_MS = 100;

/** A node with a working leader. It has applied the cluster version `applied`, and its log has the version `logged`. */
function rig(applied: number, { logged = applied, lastIndex = 9 } = {}) {
  const clock = new ManualClock();
  const machine = { clusterVersion: applied };
  const raft = {
    options: { maxPendingRequests: 10 },
    leader: 'A',
    term: 1,
    log: { lastIndex, termAt: () => 1 },
    versions: { history: [{ index: 2, level: logged }] },
  };
  const lease = { id: 5, ttlMs: 1000, open: () => undefined };
  const session = { prepare: () => undefined };
  const calls = new OrderedCalls({ clock, raft, machine, lease, session } as unknown as OrderedCallsDeps);
  const events: string[] = [];
  const submit = (name: string, needsOwner = false): void =>
    calls.submit({
      bytes: encodeTransaction([]),
      needsOwner,
      deadline: clock.now() + TIMEOUT_MS,
      send: () => void events.push(name),
      fail: ({ code }) => void events.push(code),
    });
  return { clock, machine, calls, events, submit };
}

describe('before the cluster is known to be upgraded', () => {
  const OLD = MIN_WRITE_VERSION - 1;

  it('a write waits, and a write made right after the upgrade does not overtake it', () => {
    const { machine, calls, events, submit } = rig(OLD);
    submit('first');
    expect(events).toEqual([]);
    machine.clusterVersion = MIN_WRITE_VERSION;
    submit('second');
    calls.queue.resume();
    expect(events).toEqual(['first', 'second']);
  });

  it('a newcomer with an empty log sends a write at once, but holds a lock request', () => {
    const { events, submit } = rig(OLD, { lastIndex: 0 });
    submit('write');
    submit('lock', true);
    expect(events).toEqual(['write']);
  });

  it.each([
    [OLD, 'older-tabs'],
    [MIN_WRITE_VERSION, 'no-leader'],
  ])('a write that times out with version %i in the log fails as `%s`', (logged, code) => {
    const { clock, events, submit } = rig(OLD, { logged });
    submit('write');
    clock.advance(TIMEOUT_MS);
    expect(events).toEqual([code]);
  });
});
