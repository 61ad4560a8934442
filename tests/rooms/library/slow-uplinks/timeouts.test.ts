import { expect, it } from 'vitest';
import { transactionOf } from '../../../support/large-transaction.ts';
import { inTabs } from '../../../support/sim-tabs.ts';
import { DSL, inSlowRoom, MOBILE } from '../../../support/slow-room.ts';

const never = (): Promise<never> => new Promise(() => undefined);

it.each([
  ['the leader', 0],
  ['a follower', 2],
] as const)('close() on %s stops waiting for a stuck update while another tab uploads', (_, at) =>
  inSlowRoom(DSL, async (room) => {
    const { tabs, members } = room;
    await room.slowDown([members[0].tab]);
    const uploading = members[1].cluster.transact(transactionOf(16));
    const { cluster } = members[at];
    const calledAt = tabs.time.now;
    const updating = cluster.update('key', never).catch(() => tabs.time.now - calledAt);
    await cluster.close();
    expect(tabs.time.now - calledAt).toBeLessThan(8000);
    expect(await updating).toBeLessThan(31_000);
    await uploading;
  })(),
);

it(
  'a tab’s upload extends the timeouts of later calls, but not of an earlier stuck update',
  inSlowRoom(MOBILE, async (room) => {
    const { tabs, members } = room;
    const { cluster } = members[1];
    await room.slowDown();
    const calledAt = tabs.time.now;
    const stuck = cluster.update('key', never).catch(() => tabs.time.now - calledAt);
    await tabs.sleep(100);
    const calls: Promise<unknown>[] = [cluster.transact(transactionOf(18))];
    for (const letter of 'abc') {
      await tabs.sleep(100);
      calls.push(cluster.update('text', (text = '') => text + letter));
    }
    expect((await Promise.all(calls)).at(-1)).toMatchObject({ value: 'abc' });
    expect(tabs.time.now - calledAt).toBeGreaterThan(35_000);
    expect(await stuck).toBeLessThan(31_000);
  }),
);

it(
  'a tab in the leader’s browser waits while its write crosses the slow uplink',
  inTabs(async (tabs) => {
    const [leader, , , sibling] = await tabs.gather('abca');
    await tabs.sleep(6000);
    leader.tab.browser.uplink.limit = DSL;
    await expect(sibling.cluster.transact(transactionOf(10))).resolves.toMatchObject({ applied: true });
  }),
);
