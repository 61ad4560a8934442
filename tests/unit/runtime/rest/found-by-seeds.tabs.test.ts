import { expect, it } from 'vitest';
import { hang, isResting, timeUntil, untilResting } from '../../../support/resting-room.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

it(
  'a follower whose call crosses the first round wakes the others, if the leader hangs',
  inTabs(
    async (tabs) => {
      const [a, b, c] = await tabs.gather('abc');
      await tabs.until(() => isResting(a));
      hang(a);
      const written = b.cluster.put('key', '1');
      await tabs.until(() => isResting(c));
      expect(await timeUntil(tabs, () => !isResting(c))).toBeLessThan(200);
      await written;
    },
    { networkMs: [30, 30] },
  ),
);

it(
  'a follower wakes the others, if the leader serves its read and hangs before the next heartbeat',
  inTabs(
    async (tabs) => {
      const all = await tabs.gather('abc');
      const [a, b, c] = all;
      await untilResting(tabs, all);
      await b.cluster.get('key');
      hang(a);
      expect(isResting(c)).toBe(true);
      expect(await timeUntil(tabs, () => !isResting(c))).toBeLessThan(200);
    },
    { networkMs: [1, 1] },
  ),
);
