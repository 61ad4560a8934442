import { expect, it } from 'vitest';
import { PendingReads } from '../../../../../src/rooms/library/data/transactions/pending-reads.ts';
import { pageClock } from '../../../../../src/tab/browser/page-clock.ts';

it('a page waits for late reads without a timer, which a hidden tab would throttle', async () => {
  const reads = new PendingReads({ ...pageClock, after: () => expect.unreachable() });
  const values: number[] = [];
  async function readSlowly(): Promise<void> {
    for (const value of [1, 2, 3])
      values.push(await reads.add(() => new Promise<number>((resolve) => setTimeout(resolve, 5, value))));
  }
  void readSlowly();
  await reads.drain();
  expect([values, reads.isYielding]).toEqual([[1, 2, 3], false]);
});
