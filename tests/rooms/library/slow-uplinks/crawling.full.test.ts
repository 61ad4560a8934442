import { describe, expect, it } from 'vitest';
import { transactionOf } from '../../../support/large-transaction.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

describe.each([1, 10, 15, 30, 100])('at %i kbit/s', (kbps) => {
  it.each([
    ['ab', 'leader'],
    ['ab', 'follower'],
    ['abc', 'leader'],
    ['abc', 'follower'],
  ] as const)('every call settles in the room %s if the %s makes a large write', (letters, role) =>
    inTabs(async (tabs) => {
      tabs.policy = { quorum: 'dynamic' };
      const [leader, follower] = await tabs.gather(letters);
      const [{ tab, cluster }, other] = role === 'leader' ? [leader, follower] : [follower, leader];
      tab.browser.uplink.limit = { mbps: kbps / 1000, queueMs: 1000 };
      const results = await Promise.allSettled([
        cluster.transact(transactionOf(1)),
        cluster.get('key'),
        cluster.update('key', () => ''),
        other.cluster.put('small', ''),
      ]);
      await cluster.close();
      const errors = results.flatMap((result) =>
        result.status === 'rejected' ? [result.reason as { code: string }] : [],
      );
      for (const { code } of errors) expect(['timed-out', 'no-leader']).toContain(code);
    })(),
  );
});
