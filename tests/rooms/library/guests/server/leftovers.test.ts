import { expect, test, vi } from 'vitest';
import { invitationKeyOf } from '../../../../../src/rooms/library/guests/protocol/grants.ts';
import { LeftoverCollector } from '../../../../../src/rooms/library/guests/server/leftovers.ts';
import { RECEIPTS_PREFIX } from '../../../../../src/rooms/library/seam/action-protocol.ts';
import type { Instruction } from '../../../../../src/core/kv/instruction.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

const settle = () => new Promise((resolve) => setImmediate(resolve));

test('only the leader deletes receipts, in batches of 1,000, and it retries after a failure', async () => {
  const keys = new Set(Array.from({ length: 1500 }, (_, at) => `${RECEIPTS_PREFIX}guest-${at}.gone.tab`));
  const commit = vi.fn((instructions: Instruction[]) => {
    for (const { op, key } of instructions) if (op === 'SET') keys.delete(key);
    return Promise.resolve({ applied: true });
  });
  const items = ({ from }: { from: string }) =>
    Promise.resolve(from === RECEIPTS_PREFIX ? [...keys].map((key) => ({ key })) : []);
  let isLeader = false;
  const collector = new LeftoverCollector(
    { items, commit, startOwnTimeout: () => 9, deps: { platform: { clock: new ManualClock() } } } as never,
    () => isLeader,
    1000,
  );
  collector.onChange({ items: new Map(), changed: new Map([[invitationKeyOf('gone'), undefined]]) });
  const commitsAfterReview = async () => {
    collector.review();
    await settle();
    return commit.mock.calls.length;
  };
  expect(await commitsAfterReview()).toBe(0);
  isLeader = true;
  commit.mockRejectedValueOnce(new Error('No quorum.'));
  expect([await commitsAfterReview(), await commitsAfterReview(), keys.size]).toEqual([1, 3, 0]);
  expect(commit).toHaveBeenLastCalledWith(expect.objectContaining({ length: 1000 }), 9, 'first');
});
