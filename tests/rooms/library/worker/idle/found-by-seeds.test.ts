import { expect, it, onTestFinished, vi } from 'vitest';
import type { Message } from '../../../../../src/core/message.ts';
import { LinkTable } from '../../../../../src/node/network/links.ts';
import { hang, isQuiescent, replicaOf, timeUntil, untilResting } from '../../../../support/resting-room.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

it(
  'a follower that writes just as the room becomes idle wakes the other members if the leader hangs',
  inTabs(
    async (tabs) => {
      const [a, b, c] = await tabs.gather('abc');
      await tabs.until(() => isQuiescent(a));
      hang(a);
      const written = b.cluster.put('key', '1');
      await tabs.until(() => isQuiescent(c));
      expect(await timeUntil(tabs, () => !isQuiescent(c))).toBeLessThan(200);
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
      expect(isQuiescent(c)).toBe(true);
      expect(await timeUntil(tabs, () => !isQuiescent(c))).toBeLessThan(200);
    },
    { networkMs: [1, 1] },
  ),
);

it(
  'a follower remeasures the round trip before becoming idle, which resets an inflated election timeout',
  inTabs(async (tabs) => {
    const all = await tabs.gather('ab');
    const [a, b] = all;
    const timeouts = () => replicaOf(b).raft.election.timeoutRange;
    b.tab.browser.extraDelayMs = 400;
    await tabs.sleep(60_000);
    expect([isQuiescent(b), timeouts()[0] > 100]).toEqual([false, true]);
    // Each tab measures the link every ten seconds. The leader is the next to do so.
    const send = vi.spyOn(LinkTable.prototype, 'send');
    onTestFinished(() => send.mockRestore());
    const isProbe = ([{ type, to }]: [Message, unknown]) => type === 'ping' && to === replicaOf(a).raft.id;
    await tabs.until(() => send.mock.calls.some(isProbe));
    b.tab.browser.extraDelayMs = 0;
    await untilResting(tabs, all);
    expect(timeouts()).toEqual([20, 40]);
  }),
);
