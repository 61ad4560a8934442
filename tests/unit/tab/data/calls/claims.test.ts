import { describe, expect, it } from 'vitest';
import type { Instruction } from '../../../../../src/core/kv/instruction.ts';
import { Claims, invalidates } from '../../../../../src/tab/data/calls/claims.ts';
import type { Topics } from '../../../../../src/tab/supervisor/topics.ts';
import { settled } from '../../../../support/held-storage.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { tracked } from '../page-rig.ts';

const set = (key: string): Instruction => ({ op: 'SET', key, val: '' });
const read = (key: string): Instruction => ({ op: 'ASSERT_REVISION', key, revision: 1 });
const update = (key: string): Instruction[] => [read(key), set(key)];
const readRange = (from: string, to: string | null): Instruction => ({
  op: 'ASSERT_RANGE',
  key: '',
  from,
  to,
  count: 0,
  revision: 1,
});

/** Pages whose messages wait until the test delivers them. */
class Room {
  readonly clock = new ManualClock();
  readonly #listeners = new Map<string, (message: unknown) => void>();
  readonly inFlight: { readonly from: string; readonly message: unknown }[] = [];

  open(page: string, roundTripMs?: number): Claims {
    const topics = {
      page,
      on: (_: string, listener: (message: unknown) => void) => this.#listeners.set(page, listener),
      broadcast: (_: string, message: unknown) => this.inFlight.push({ from: page, message }),
    };
    const roundTrip = roundTripMs === undefined ? undefined : () => roundTripMs;
    return new Claims(this.clock, topics as unknown as Topics, roundTrip);
  }

  async deliver(): Promise<void> {
    for (const { from, message } of this.inFlight.splice(0))
      for (const [page, listener] of this.#listeners) if (page !== from) listener(message);
    await settled();
  }
}

it.each<[string, Instruction[], Instruction[], boolean]>([
  ['one of its keys', [set('x'), set('b')], [read('a'), read('b')], true],
  ['the keys next to its key', [set('a'), set('b\0')], [read('a\0'), read('b')], false],
  ['a key that it only writes', [set('b')], [read('a'), set('b')], false],
  ['nothing, under a condition on its key', [read('a')], [read('a')], false],
  ['a prefix of its key', [{ op: 'DELETE_PREFIX', key: 'a' }], [read('ab')], true],
  ['all keys', [{ op: 'DELETE_PREFIX', key: '' }], [read('a')], true],
  ['a key that starts with its key', [set('ab')], [read('a')], false],
  ['the first key of its range', [set('b')], [readRange('b', 'd')], true],
  ['the keys around its range', [set('a'), set('d')], [readRange('b', 'd')], false],
  ['a key in its endless range', [set('z')], [readRange('b', null)], true],
])(
  'a write of %s conflicts with a transaction and its claim only if it changes what was read',
  (_, write, transaction, expected) => {
    const claims = new Claims(new ManualClock());
    void claims.take().turn(transaction);
    expect([invalidates(write, transaction), claims.holding(write) !== null]).toEqual([expected, expected]);
  },
);

describe('a claim', () => {
  it('holds back the writes of all tabs until it is released, regardless of later claims', async () => {
    const room = new Room();
    const a = room.open('a');
    const b = room.open('b');
    const claim = a.take();
    await claim.turn(update('k'));
    await room.deliver();
    const checks = [a, b].map((claims) => claims.holding([set('k')]) ?? expect.unreachable());
    void a.take().turn(update('k'));
    claim.release();
    await room.deliver();
    expect(checks.map((isHeld) => isHeld())).toEqual([false, false]);
    expect(b.holding([set('k')])?.()).toBe(true);
  });

  it('waits for the claims that its tab had seen, and a tie goes to the lower page id', async () => {
    const room = new Room();
    const a = room.open('a');
    const b = room.open('b');
    const c = room.open('c');
    const tied = [b.take(), c.take()];
    for (const claim of tied) await claim.turn(update('k'));
    await room.deliver();
    const claims = [...tied, a.take()];
    const turns = claims.map((claim) => tracked(claim.turn(update('k'))));
    const started: number[] = [];
    for (const claim of claims) {
      await room.deliver();
      started.push(turns.findLastIndex((hasStarted) => hasStarted()));
      claim.release();
    }
    await room.deliver();
    expect(started).toEqual([0, 1, 2]);
    expect([room.clock.pendingTimers, ...[a, b, c].map(({ listeners }) => listeners.size)]).toEqual([
      0, 0, 0, 0,
    ]);
  });

  it('still holds back writes after an older claim is renewed', async () => {
    const claims = new Claims(new ManualClock());
    const first = claims.take();
    const second = claims.take();
    await second.turn(update('k'));
    await first.turn(update('other'));
    expect(claims.holding([set('k')])).not.toBeNull();
  });

  it.each([
    [undefined, 5000],
    [400, 7000],
    [500, 8000],
  ])('with a round trip of %s ms ends after %i ms if its attempt hangs', async (roundTripMs, endMs) => {
    const room = new Room();
    const claims = room.open('a', roundTripMs);
    await claims.take().turn(update('k'));
    room.clock.advance(endMs - 1);
    expect(claims.holding([set('k')])).not.toBeNull();
    room.clock.advance(1);
    expect([claims.holding([set('k')]), room.clock.pendingTimers]).toEqual([null, 0]);
  });

  it('is renewed each second while it waits for its turn, and not after its release', () => {
    const room = new Room();
    const claims = room.open('a');
    void claims.take().turn(update('k'));
    const waiting = claims.take();
    void waiting.turn(update('k'));
    void waiting.turn(update('k'));
    room.inFlight.length = 0;
    room.clock.advance(3000);
    expect(room.inFlight).toHaveLength(3);
    waiting.release();
    room.clock.advance(3000);
    expect([room.inFlight.length, claims.listeners.size]).toEqual([4, 0]);
  });

  it('tells the other tabs its round trip', async () => {
    const room = new Room();
    const observer = room.open('observer');
    for (const roundTripMs of [100, 300, 200])
      void room.open(`${roundTripMs}`, roundTripMs).take().turn(update('k'));
    await room.deliver();
    expect(observer.slowestRoundTripMs).toBe(300);
  });
});

it.each(['released', 'overdue', 'closed'])('waiting for a claim ends once it is %s', async (event) => {
  const clock = new ManualClock();
  const claims = new Claims(clock);
  const claim = claims.take();
  await claim.turn(update('k'));
  await claims.untilFree([set('other')], 500);
  const isFree = tracked(claims.untilFree([set('k')], 500));
  claims.take().release();
  clock.advance(499);
  await settled();
  expect(isFree()).toBe(false);
  if (event === 'released') claim.release();
  else if (event === 'overdue') clock.advance(1);
  else claims.close();
  await settled();
  expect([isFree(), claims.listeners.size]).toEqual([true, 0]);
  claim.release();
  expect(clock.pendingTimers).toBe(0);
});
