import { describe, expect, it } from 'vitest';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';
import { gateSample } from '../../../support/gate-sample.ts';

/** Three voters are gone for good. Of the two learners, only the second has the last writes. */
async function survivorsOf(tabs: SimTabs): Promise<[OpenTab, OpenTab]> {
  const [a, b, c, behind, newest] = await tabs.gather('abcde');
  await a.cluster.put('early', '1');
  await tabs.sleep(1000);
  behind.tab.browser.isOffline = true;
  // The state is larger than one message.
  for (let at = 0; at < 8; at += 1) await a.cluster.put(`late/${at}`, `${at}`.repeat(60_000));
  await tabs.until(async () => (await newest.cluster.get('late/7', { consistency: 'local' })) !== null);
  for (const { tab } of [a, b, c]) tab.crash();
  await tabs.sleep(7000);
  behind.tab.browser.isOffline = false;
  // The last messages of the voters arrive only now, so they seem present for a moment.
  await tabs.sleep(1000);
  await tabs.until(() => behind.cluster.status.outage?.missing.length === 3);
  return [behind, newest];
}

describe('startAnew()', () => {
  it(
    'uses the newest replica, and the other survivor is notified and joins with its own call',
    inTabs(async (tabs) => {
      const [behind, newest] = await survivorsOf(tabs);
      const old = tabs.invitation;
      const changes = newest.cluster.watch({ key: 'after' });
      await behind.cluster.startAnew();
      expect(await behind.cluster.entries()).toHaveLength(9);
      await behind.cluster.put('after', '2');

      await tabs.until(() => newest.cluster.status.hasSuccessor);
      await tabs.sleep(60_000);
      expect(newest.cluster.invitation).toBe(old);
      expect(newest.cluster.status.message).toContain('another tab has started anew');
      await newest.cluster.startAnew();
      expect(newest.cluster.invitation).toBe(behind.cluster.invitation);
      expect((await changes.next()).value).toMatchObject({ value: '2' });

      for (const [{ tab }, name] of [
        [behind, 'A'],
        [newest, 'B'],
      ] as const) {
        tab.closeWithGoodbye();
        tabs.invitation = old;
        const { cluster } = await tabs.open(tab);
        await cluster.put('again', name);
        expect([cluster.invitation, cluster.status.name]).toEqual([behind.cluster.invitation, name]);
      }
    }),
  );

  it(
    'waits for the survivor with the newest copy at a round trip of 4 s',
    inTabs(async (tabs) => {
      const [behind] = await survivorsOf(tabs);
      behind.tab.browser.extraDelayMs = 2000;
      await tabs.sleep(30_000);
      await behind.cluster.startAnew();
      expect(await behind.cluster.entries()).toHaveLength(9);
    }),
  );

  it.each(gateSample(2, [0, 30, 3, 10, 100, 300, 600]))(
    'creates a single successor if two tabs call it %i ms apart',
    (gapMs) =>
      inTabs(async (tabs) => {
        const both = await survivorsOf(tabs);
        await Promise.all(
          both.map(({ cluster }, at) => tabs.sleep(at * gapMs).then(() => cluster.startAnew())),
        );
        expect(both[0].cluster.invitation).toBe(both[1].cluster.invitation);
        expect(await both[1].cluster.entries()).toHaveLength(9);
      })(),
  );

  it(
    'directs a survivor that returns later to the successor',
    inTabs(async (tabs) => {
      const [late, founder] = await survivorsOf(tabs);
      const old = tabs.invitation;
      late.tab.crash();
      await founder.cluster.startAnew();
      founder.tab.closeWithGoodbye();
      const { cluster: successor } = await tabs.open(founder.tab);
      tabs.invitation = old;
      const { cluster } = await tabs.open(late.tab);
      await cluster.startAnew();
      expect(cluster.invitation).toBe(successor.invitation);
    }),
  );

  it(
    'neither joins an outdated fork nor creates a third cluster by default',
    inTabs(async (tabs) => {
      const [a, b, c, forker] = await tabs.gather('abcd');
      forker.tab.browser.isOffline = true;
      await tabs.sleep(5000);
      await forker.cluster.startAnew();
      forker.tab.browser.isOffline = false;
      await tabs.sleep(5000);
      await a.cluster.put('after the fork', 'v');
      expect(c.cluster.status.hasSuccessor).toBe(false);
      await tabs.sleep(1000);
      for (const { tab } of [a, b, c]) tab.crash();
      const { cluster } = await tabs.open(c.tab);
      await expect(cluster.startAnew()).rejects.toMatchObject({ code: 'newer-copy' });
      await cluster.startAnew({ successor: 'ignore' });
      expect(cluster.invitation).not.toBe(forker.cluster.invitation);
      expect(await cluster.get('after the fork')).not.toBeNull();
    }),
  );

  it(
    'does not fork a healthy cluster just after a reload',
    inTabs(async (tabs) => {
      const [a, b] = await tabs.gather('abc');
      b.tab.closeWithGoodbye();
      const { cluster } = await tabs.open(b.tab);
      await expect(cluster.startAnew()).rejects.toMatchObject({ code: 'invalid' });
      expect(cluster.invitation).toBe(a.cluster.invitation);
    }),
  );

  it(
    'rejects in a healthy successor without first searching for its predecessor',
    inTabs(async (tabs) => {
      const [host, { tab, cluster }] = await tabs.gather('ab');
      host.tab.closeWithGoodbye();
      await tabs.until(() => cluster.status.advice === 'start-anew');
      await cluster.startAnew();
      await tabs.sleep(1000);
      const calledAt = tab.page.now();
      await expect(cluster.startAnew()).rejects.toMatchObject({ code: 'invalid' });
      expect(tab.page.now()).toBe(calledAt);
    }),
  );

  it(
    'does not fork while the only voter reloads',
    inTabs(async (tabs) => {
      const [host, guest] = await tabs.gather('ab');
      host.tab.closeWithGoodbye();
      await tabs.until(() => !guest.cluster.status.hasQuorum);
      const rejected = expect(guest.cluster.startAnew()).rejects.toMatchObject({ code: 'invalid' });
      await tabs.sleep(2000);
      await tabs.open(host.tab);
      await rejected;
    }),
  );

  it(
    'rejects if the cluster is closed during the call',
    inTabs(async (tabs) => {
      const [host, guest] = await tabs.gather('ab');
      await host.cluster.close();
      await tabs.until(() => !guest.cluster.status.hasQuorum);
      const rejected = expect(guest.cluster.startAnew()).rejects.toMatchObject({ code: 'closed' });
      await guest.cluster.close();
      await rejected;
    }),
  );
});
