import { expect, it, vi } from 'vitest';
import { ReplicaSweep } from '../../../../src/rooms/library/recovery/replica-sweep.ts';
import type { DiscardResult } from '../../../../src/rooms/library/contract/discard-terms.ts';
import { settled } from '../../../support/held-storage.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

/** Examines a browser with two replicas. An unreachable worker holds the other one for `heldMs`. */
async function examine(heldMs: number) {
  const clock = new ManualClock();
  const freeAt = clock.now() + heldMs;
  const discardClosed = vi.fn(async (member: string): Promise<DiscardResult | null> => {
    await settled();
    return member === 'other' && clock.now() >= freeAt ? 'discarded' : null;
  });
  const node = {
    storedMembers: () => Promise.resolve(['own', 'other']),
    discardOwn: () => Promise.resolve('discarded'),
    discardClosed,
  };
  const run = {
    memberId: 'own',
    isRunning: true,
    replica: { target: { clusterId: 'room' } },
    peers: () => [],
    node,
  };
  const platform = {
    clock,
    browserStorage: { getItem: () => null },
    canShareHints: () => true,
    heldLocks: () => Promise.resolve([]),
  };
  const sweep = new ReplicaSweep(platform as never, 'save');
  const examining = sweep.examine(run as never, {} as never);
  for (let elapsedMs = 0; elapsedMs < 12_000; elapsedMs += 20) {
    await settled();
    clock.advance(20);
  }
  await examining;
  return { sweep, attempts: discardClosed.mock.calls.map(([member]) => member) };
}

it('a sweep examines each replica once, and reports seenIndex 0 for one with no recorded writes', async () => {
  const { sweep, attempts } = await examine(0);
  expect(attempts).toEqual(['other']);
  expect(sweep.examined).toEqual(
    ['own', 'other'].map((member) => ({ clusterId: 'room', member, seenIndex: 0 })),
  );
});

it('a sweep waits for a terminating worker, and pauses between attempts', async () => {
  const { sweep, attempts } = await examine(1000);
  expect(await sweep.allowsRedirect()).toBe(true);
  expect(attempts.length).toBeLessThanOrEqual(11);
});

it('a replica that could not be examined prevents the redirect', async () => {
  const { sweep } = await examine(Infinity);
  expect(await sweep.allowsRedirect()).toBe(false);
});
