import { describe, expect, it, vi } from 'vitest';
import { encodeTransaction, type Instruction } from '../../../../../src/core/kv/instruction.ts';
import { NODE_DEFAULTS } from '../../../../../src/shared/config/node-config.ts';
import {
  DataCalls,
  type QueuePlace,
  type WriteOptions,
} from '../../../../../src/tab/data/calls/data-calls.ts';
import { LongWaits } from '../../../../../src/tab/data/calls/long-waits.ts';
import { settled } from '../../../../support/held-storage.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { FakeNode } from '../page-rig.ts';

const WRITTEN = { outcome: 'ok', index: 1, term: 1 };
const STOP = { outcome: 'failed', code: 'closed', reason: 'It was closed.' } as const;
const SIDE = { usesSideSession: true };
const set = (key: string): Instruction => ({ op: 'SET', key, val: '' });
const update = (key: string): Instruction[] => [{ op: 'ASSERT_REVISION', key, revision: 1 }, set(key)];

/** Each test gives its calls different timeouts, which identify them at the node. */
function rig() {
  const clock = new ManualClock();
  const waits = new LongWaits(clock);
  const calls = new DataCalls(clock, NODE_DEFAULTS, waits);
  const node = new FakeNode();
  calls.setNode(node.port, null);
  const write = (key: string, timeoutMs: number, place?: QueuePlace, options?: WriteOptions) =>
    calls.write([set(key)], timeoutMs, null, place, options);
  const claim = (key: string) => {
    const taken = calls.claims.take();
    void taken.turn(update(key));
    return taken;
  };
  return { clock, waits, calls, node, write, claim, sent: () => node.calls.map(({ timeout }) => timeout) };
}

it.each<[Instruction[], boolean, boolean]>([
  [[set('k'), { op: 'ASSERT', key: 'k', val: null }], false, false],
  [[set('k'), { op: 'OWN', key: 'k', val: '', owner: 0 }], true, false],
  [[{ op: 'OWN', key: 'k', val: '', owner: 1 }], false, false],
  [[{ op: 'DISOWN', key: '', owner: 0 }], false, false],
  [update('k'), false, true],
])(
  'the write %j says whether it needs an owner and compares revisions',
  (list, needsOwner, comparesRevisions) => {
    const { calls, node } = rig();
    void calls.write(list, 70);
    const command = encodeTransaction(list);
    expect(node.calls.map(({ call }) => call)).toEqual([
      { method: 'transact', command, session: null, usesSideSession: false, needsOwner, comparesRevisions },
    ]);
  },
);

it('a call counts as a wait until it ends, whether it was sent at once, queued or failed', async () => {
  const { calls, node, waits, write } = rig();
  void write('k', 70);
  expect(waits.isIdle).toBe(false);
  calls.setNode(null, null);
  void write('k', 80);
  calls.setNode(node.port, null);
  node.calls[0]?.respond(WRITTEN);
  expect(waits.isIdle).toBe(false);
  node.respond(WRITTEN);
  calls.setNode(null, STOP);
  expect([await write('k', 90), waits.isIdle]).toEqual([STOP, true]);
});

describe('while the node restarts', () => {
  it('a call times out without effect, or fails as soon as the node stops for good', async () => {
    const { clock, calls, write } = rig();
    calls.setNode(null, null);
    const results = [write('k', 70), write('k', 500)];
    expect(calls.isHolding).toBe(false);
    clock.advance(70);
    calls.setNode(null, STOP);
    const reason: unknown = expect.stringContaining('did not start in time');
    expect(await Promise.all(results)).toEqual([{ outcome: 'failed', code: 'not-running', reason }, STOP]);
  });

  it('a switch to another history fails only the queued writes that compare revisions', async () => {
    const { calls, node, write, sent } = rig();
    calls.setNode(null, null);
    const stale = calls.write(update('k'), 10, null, 'first');
    void write('k', 20);
    void calls.call({ method: 'locks' }, 30);
    calls.historyChanges += 1;
    void calls.write(update('k'), 40);
    calls.setNode(node.port, null);
    expect(sent()).toEqual([20, 30, 40]);
    const reason: unknown = expect.stringContaining('another copy of the data');
    expect(await stale).toEqual({ outcome: 'failed', code: 'not-running', reason });
  });

  it('a request waits without a timeout, and can be cancelled until it is sent', () => {
    const { clock, calls, node } = rig();
    calls.setNode(null, null);
    const cancels = [1, 2].map((id) => calls.post({ type: 'release', id }));
    expect(cancels[0]?.()).toBe(true);
    clock.advance(1e9);
    calls.setNode(node.port, null);
    expect([node.requests, cancels[1]?.()]).toEqual([[{ type: 'release', id: 2 }], false]);
  });

  it('a call that the former node hands back goes first, with its remaining time', async () => {
    const { clock, calls, node, write, sent } = rig();
    const open = { onEnd: vi.fn(), resolve: vi.fn(), reject: vi.fn(), refusal: null, startedAt: 0 };
    calls.setNode(null, null);
    void write('k', 500);
    node.port.onHandedBack({ ...open, call: { method: 'locks' }, deadline: clock.now() + 70 });
    clock.advance(20);
    calls.setNode(node.port, null);
    expect([sent(), open.onEnd.mock.calls.length]).toEqual([[50, 480], 1]);
    node.calls[0]?.respond(WRITTEN);
    expect(await open.resolve.mock.lastCall?.[0]).toBe(WRITTEN);
  });
});

describe('a write of a claimed key', () => {
  it('and all later calls wait for the release, except those that may overtake', async () => {
    const { clock, calls, node, write, claim, sent } = rig();
    const taken = claim('k');
    void write('other', 10);
    expect(calls.isHolding).toBe(false);
    void write('k', 2000);
    void calls.call({ method: 'locks' }, 3000);
    void write('k', 40, 'first', SIDE);
    void calls.call({ method: 'locks' }, 50, 'apart');
    expect([sent(), calls.isHolding]).toEqual([[10, 40, 50], true]);
    taken.release();
    expect([sent(), calls.isHolding]).toEqual([[10, 40, 50, 2000, 3000], false]);
    for (const call of node.calls) call.respond(WRITTEN);
    await settled();
    expect(clock.pendingTimers).toBe(0);
  });

  it.each([
    ['half of its timeout', {}, 500],
    ['its own limit', { maxHoldMs: 200 }, 200],
  ])('waits for at most %s, and then takes the other delayed writes along', (_, options, holdMs) => {
    const { clock, write, claim, sent } = rig();
    claim('k');
    for (const before of [0, 2]) {
      void write('k', 1000, 'last', options);
      void write('k', 9000);
      clock.advance(holdMs - 1);
      expect(sent()).toHaveLength(before);
      clock.advance(1);
      expect(sent().slice(before)).toEqual([1000 - holdMs, 9000 - holdMs]);
    }
  });

  it('that was already sent does not cut short the wait of a later write', () => {
    const { clock, write, claim, sent } = rig();
    const first = claim('k');
    void write('k', 1000);
    first.release();
    claim('k');
    void write('k', 9000);
    clock.advance(1000);
    expect(sent()).toEqual([1000]);
  });

  it('makes a later call time out without effect, and says why', async () => {
    const { clock, write, claim } = rig();
    claim('k');
    void write('k', 1000);
    const late = write('other', 70);
    clock.advance(70);
    const reason: unknown = expect.stringContaining('waited for a transaction');
    expect(await late).toEqual({ outcome: 'failed', code: 'timed-out', reason });
  });

  it('fails at once if the node has stopped', async () => {
    const { calls, write, claim } = rig();
    claim('k');
    calls.setNode(null, STOP);
    expect(await write('k', 1000)).toBe(STOP);
  });
});

describe('while a retry of a transaction is in flight', () => {
  it.each([false, true])('a conflicting write of the side session waits (claimed: %s)', async (isClaimed) => {
    const { clock, calls, node, write, claim, sent } = rig();
    if (isClaimed) claim('k');
    void calls.write(update('other'), 10, null, 'first');
    void calls.write(update('k'), 20, null, 'first');
    void write('k', 1000, 'last', SIDE);
    clock.advance(900);
    expect(sent()).toEqual([10, 20]);
    node.respond(WRITTEN);
    await settled();
    expect(sent()).toEqual([10, 20, 100]);
  });

  it('other writes do not wait', () => {
    const { calls, write, sent } = rig();
    void calls.write(update('k'), 10, null, 'first');
    void write('k', 20);
    void write('other', 30, 'last', SIDE);
    void calls.write(update('side'), 40, null, 'first', SIDE);
    void write('side', 50, 'last', SIDE);
    void calls.write(update('plain'), 60);
    void write('plain', 70, 'last', SIDE);
    expect(sent()).toEqual([10, 20, 30, 40, 50, 60, 70]);
  });
});
