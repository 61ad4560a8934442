import { describe, expect, it } from 'vitest';
import type { Cluster, ClusterError } from '../../../../src/rooms/library/index.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const LOCAL = { consistency: 'local' } as const;

const valueAt = async ({ cluster }: OpenTab, key: string) => (await cluster.get(key, LOCAL))?.value;
const tokenOf = (cluster: Cluster) => cluster.locks.request('job', ({ token }) => token);
const clustersIn = ({ tab }: OpenTab) => tab.browser.storage.members.length;

/** Opens the first invitation in a new tab of this browser. */
async function back(tabs: SimTabs, { tab }: OpenTab, invitation: string): Promise<OpenTab> {
  tabs.invitation = invitation;
  return tabs.open(tabs.openTab(tab.browser));
}

/** Cleo has missed Friday's write, and has started anew alone. Ada, who has that write, returns. */
async function olderSuccessor(
  tabs: SimTabs,
  friday = (ada: Cluster): unknown => ada.put('ledger', 'friday'),
) {
  const [ada, bob, cleo] = await tabs.gather('abc');
  const old = tabs.invitation;
  await ada.cluster.put('ledger', 'monday');
  await tabs.sleep(1000);
  cleo.tab.closeWithGoodbye();
  await friday(ada.cluster);
  await tabs.sleep(1000);
  for (const { tab } of [ada, bob]) tab.closeWithGoodbye();
  const founder = await back(tabs, cleo, old);
  await founder.cluster.startAnew();
  const joiner = await back(tabs, ada, old);
  await tabs.until(() => joiner.cluster.status.hasSuccessor);
  return { founder, joiner, old };
}

/** The guest has started anew while the host, who has the only vote, was away. The host is back. */
async function fork(tabs: SimTabs) {
  const [first, guest] = await tabs.gather('ab');
  const old = tabs.invitation;
  await first.cluster.put('before', '1');
  await tabs.sleep(1000);
  first.tab.closeWithGoodbye();
  await tabs.until(() => !guest.cluster.status.hasQuorum);
  await guest.cluster.startAnew();
  expect(guest.cluster.status.isForked).toBe(false);
  const host = await back(tabs, first, old);
  await tabs.until(() => [host, guest].every(({ cluster }) => cluster.status.isForked));
  return { host, guest, old };
}

describe('a successor that lacks some of this browser’s writes', () => {
  it.each([
    ['a put', (ada: Cluster) => ada.put('ledger', 'friday'), 'friday'],
    ['a deletion', (ada: Cluster) => ada.delete('ledger'), undefined],
  ])('is not joined if it lacks %s, and the copy stays readable', (_, friday, value) =>
    inTabs(async (tabs) => {
      const { founder, joiner, old } = await olderSuccessor(tabs, friday);
      expect(joiner.cluster.status.message).toContain('from an older copy');
      await expect(joiner.cluster.startAnew()).rejects.toMatchObject({
        code: 'newer-copy',
        outcome: 'failed',
      });
      expect([joiner.cluster.invitation, await valueAt(joiner, 'ledger')]).toEqual([old, value]);
      expect((await joiner.cluster.export(LOCAL)).size).toBeGreaterThan(0);
      expect([founder.cluster.status.members.length, clustersIn(joiner)]).toEqual([1, 1]);
      joiner.tab.closeWithGoodbye();
      expect(await valueAt(await back(tabs, joiner, old), 'ledger')).toBe(value);
    })(),
  );

  it(
    'can be joined with the force option',
    inTabs(async (tabs) => {
      const { founder, joiner } = await olderSuccessor(tabs);
      const view = joiner.cluster.live({ key: 'ledger' });
      await joiner.cluster.startAnew({ successor: 'force' });
      expect([joiner.cluster.invitation, await valueAt(joiner, 'ledger')]).toEqual([
        founder.cluster.invitation,
        'monday',
      ]);
      await tabs.until(() => view.getSnapshot().entries[0]?.value === 'monday');
    }),
  );

  it(
    'can be ignored, and the fork of the two successors lasts until one joins the other',
    inTabs(async (tabs) => {
      const { founder, joiner, old } = await olderSuccessor(tabs);
      await joiner.cluster.startAnew({ successor: 'ignore' });
      expect([old, founder.cluster.invitation]).not.toContain(joiner.cluster.invitation);
      expect(await joiner.cluster.get('ledger')).toMatchObject({ value: 'friday' });
      await tabs.until(() => [founder, joiner].every(({ cluster }) => cluster.status.isForked));
      await founder.cluster.put('own', '1');
      // The second call makes its own attempt after the first has failed.
      const [rejected] = await Promise.all([
        founder.cluster.startAnew().catch((error: unknown) => error),
        founder.cluster.startAnew({ successor: 'force' }),
      ]);
      expect([rejected, await valueAt(founder, 'ledger')]).toMatchObject([{ code: 'newer-copy' }, 'friday']);
      await tabs.sleep(5000);
      expect([founder, joiner].map(({ cluster }) => cluster.status.isForked)).toEqual([false, false]);
    }),
  );

  it(
    'is ignored even if the tab discovers it only during the call',
    inTabs(async (tabs) => {
      const { founder, joiner, old } = await olderSuccessor(tabs);
      joiner.tab.closeWithGoodbye();
      joiner.tab.browser.localStorage.clear();
      const { cluster } = await back(tabs, joiner, old);
      expect(cluster.status.hasSuccessor).toBe(false);
      await cluster.startAnew({ successor: 'ignore' });
      expect([old, founder.cluster.invitation]).not.toContain(cluster.invitation);
    }),
  );

  it(
    'is joined if the longer log has only locks and ephemeral keys',
    inTabs(async (tabs) => {
      const { founder, joiner } = await olderSuccessor(tabs, async (ada) => {
        await ada.put('here', 'yes', { ephemeral: true });
        await tokenOf(ada);
      });
      await joiner.cluster.startAnew();
      expect(joiner.cluster.invitation).toBe(founder.cluster.invitation);
    }),
  );

  it(
    'is not joined by a tab with a stale replica if a closed replica in its browser has the writes',
    inTabs(async (tabs) => {
      const [ada, bob, cleo, second] = await tabs.gather('abca');
      const old = tabs.invitation;
      const oldName = second.cluster.status.name ?? expect.unreachable();
      for (const { tab } of [cleo, second]) tab.closeWithGoodbye();
      await ada.cluster.put('ledger', 'friday');
      for (const { tab } of [ada, bob]) tab.closeWithGoodbye();
      await (await back(tabs, cleo, old)).cluster.startAnew();
      const joiner = await tabs.open(second.tab);
      await tabs.until(() => joiner.cluster.status.hasSuccessor);
      expect(joiner.cluster.status.name).toBe(oldName);
      expect(await valueAt(joiner, 'ledger')).toBe('friday');
      await expect(joiner.cluster.startAnew()).rejects.toMatchObject({ code: 'newer-copy' });
    }),
  );

  it(
    'never reuses a fencing token issued by the old cluster',
    inTabs(async (tabs) => {
      let highest = 0;
      const { founder } = await olderSuccessor(tabs, async (ada) => {
        for (let left = 20; left > 0; left -= 1) highest = await tokenOf(ada);
      });
      expect(await tokenOf(founder.cluster)).toBeGreaterThan(highest);
    }),
  );
});

describe('a successor announced without its base, as by release 0.2.0,', () => {
  it.each([
    [
      'is not joined if it lacks a write',
      (ada: Cluster) => ada.put('ledger', 'friday'),
      'newer-copy',
      'friday',
    ],
    ['is joined if the old room’s extra entries are only lock operations', tokenOf, 'joined', 'monday'],
  ])('%s', (_, friday, result, value) =>
    inTabs(async (tabs) => {
      const { founder, joiner } = await olderSuccessor(tabs, friday);
      for (const { localStorage } of [founder.tab.browser, joiner.tab.browser]) {
        const bases = [...localStorage.keys()].filter((key) => key.includes('/base/'));
        expect(bases).toHaveLength(1);
        for (const key of bases) localStorage.delete(key);
      }
      const ended = await joiner.cluster.startAnew().then(
        () => 'joined',
        (error: unknown) => (error as ClusterError).code,
      );
      expect([ended, await valueAt(joiner, 'ledger')]).toEqual([result, value]);
    })(),
  );
});

describe('a successor whose creator has left', () => {
  const unchanged = () => undefined;

  it(
    'is not joined, and the next call creates a cluster from the local replica',
    inTabs(async (tabs) => {
      const { founder, joiner, old } = await olderSuccessor(tabs, unchanged);
      founder.tab.closeWithGoodbye();
      const start = tabs.time.now;
      await expect(joiner.cluster.startAnew()).rejects.toMatchObject({
        code: 'no-leader',
        outcome: 'failed',
      });
      expect(Math.round((tabs.time.now - start) / 1000)).toBe(15);
      expect(joiner.cluster.status).toMatchObject({ hasSuccessor: false, phase: 'no-quorum' });
      expect([joiner.cluster.invitation, clustersIn(joiner)]).toEqual([old, 1]);
      await joiner.cluster.startAnew();
      expect(await joiner.cluster.get('ledger')).toMatchObject({ value: 'monday' });
    }),
  );

  it(
    'can be joined again once the creator returns',
    inTabs(async (tabs) => {
      const { founder, joiner, old } = await olderSuccessor(tabs, unchanged);
      founder.tab.closeWithGoodbye();
      await expect(joiner.cluster.startAnew()).rejects.toMatchObject({ code: 'no-leader' });
      const again = await back(tabs, founder, old);
      await tabs.until(() => joiner.cluster.status.hasSuccessor);
      await joiner.cluster.startAnew();
      expect(joiner.cluster.invitation).toBe(again.cluster.invitation);
    }),
  );

  it.each([0, 100, 200, 300, 400, 500, 600, 700, 800, 1000])(
    'causes no data loss if the joining page closes %i ms into the call',
    (afterMs) =>
      inTabs(async (tabs) => {
        const { founder, joiner, old } = await olderSuccessor(tabs, unchanged);
        joiner.cluster.startAnew().catch(() => undefined);
        await tabs.sleep(afterMs);
        for (const { tab } of [joiner, founder]) tab.crash();
        const next = await back(tabs, joiner, old);
        // The commit index may not be stored yet, but a fresh start takes the whole log.
        await next.cluster.startAnew({ successor: 'ignore' });
        expect(await valueAt(next, 'ledger')).toBe('monday');
      })(),
  );

  it(
    'leaves no replica in a browser that deletes the cluster after an interrupted call',
    inTabs(async (tabs) => {
      const { joiner, old } = await olderSuccessor(tabs, unchanged);
      joiner.cluster.startAnew().catch(() => undefined);
      await tabs.until(() => clustersIn(joiner) === 2);
      joiner.tab.crash();
      await joiner.tab.deleteCluster({ app: 'test', invitation: old, force: true });
      expect(clustersIn(joiner)).toBe(0);
    }),
  );

  it(
    'lets a browser return to its old replica if release 0.2.0 redirected it without data',
    inTabs(async (tabs) => {
      const { founder, joiner, old } = await olderSuccessor(tabs);
      for (const { tab } of [founder, joiner]) tab.closeWithGoodbye();
      const catalog = joiner.tab.browser.openCatalog(joiner.tab.page, 'test');
      await catalog.redirect(old.slice(3), founder.cluster.invitation.slice(3));
      for (const entry of await catalog.list()) Reflect.deleteProperty(entry, 'isWhole');
      const stranded = await back(tabs, joiner, old);
      expect(stranded.cluster.invitation).toBe(founder.cluster.invitation);
      await tabs.until(() => stranded.cluster.status.phase === 'no-quorum');
      expect([stranded.cluster.invitation, await valueAt(stranded, 'ledger')]).toEqual([old, 'friday']);
      await stranded.cluster.startAnew();
      expect(await stranded.cluster.get('ledger')).toMatchObject({ value: 'friday' });
    }),
  );

  it(
    'is still used by a browser that release 0.2.0 redirected and that has received the data',
    inTabs(async (tabs) => {
      const { founder, joiner, old } = await olderSuccessor(tabs, unchanged);
      await joiner.cluster.startAnew();
      joiner.tab.closeWithGoodbye();
      const catalog = joiner.tab.browser.openCatalog(joiner.tab.page, 'test');
      for (const entry of await catalog.list()) Reflect.deleteProperty(entry, 'isWhole');
      const { cluster } = await back(tabs, joiner, old);
      await tabs.sleep(10_000);
      expect(cluster.invitation).toBe(founder.cluster.invitation);
    }),
  );

  it(
    'is still used by a new tab in a browser that joined it, even if that tab has no replica yet',
    inTabs(async (tabs) => {
      const { founder, joiner, old } = await olderSuccessor(tabs, unchanged);
      await joiner.cluster.startAnew();
      founder.tab.closeWithGoodbye();
      joiner.tab.worker?.thread.freeze();
      joiner.tab.page.freeze();
      const { cluster } = await back(tabs, joiner, old);
      await expect(cluster.get('ledger', LOCAL)).rejects.toMatchObject({ code: 'no-leader' });
      await tabs.sleep(10_000);
      expect(cluster.invitation).toBe(founder.cluster.invitation);
    }),
  );

  it.each([
    ['has heard', true],
    ['has never heard', false],
  ])('is skipped in favor of its own successor by a tab that %s of it', (_, hasHeard) =>
    inTabs(async (tabs) => {
      const [a, b, c, founder, joiner, late] = await tabs.gather('abcdef');
      const old = tabs.invitation;
      for (const { tab } of hasHeard ? [a, b, c] : [a, b, c, late]) tab.crash();
      await tabs.until(
        () => !founder.cluster.status.hasQuorum && founder.cluster.status.outage?.needed === 2,
      );
      await founder.cluster.startAnew();
      await tabs.until(
        () => joiner.cluster.status.hasSuccessor && late.cluster.status.hasSuccessor === hasHeard,
      );
      await joiner.cluster.startAnew();
      await joiner.cluster.ready();
      for (const { tab } of [late, founder]) tab.closeWithGoodbye();
      await tabs.until(() => !joiner.cluster.status.hasQuorum);
      await joiner.cluster.startAnew();
      const last = await back(tabs, late, old);
      await last.cluster.startAnew({ successor: 'join' });
      expect(last.cluster.invitation).toBe(joiner.cluster.invitation);
    })(),
  );
});

describe('a fork', () => {
  it(
    'is reported on both sides for a week, even after reloads',
    inTabs(async (tabs) => {
      const { host, guest, old } = await fork(tabs);
      for (const { cluster } of [host, guest])
        expect(cluster.status).toMatchObject({
          phase: 'ready',
          hasSuccessor: false,
          message: expect.stringContaining('there are now two') as unknown,
        });
      for (const { tab } of [host, guest]) tab.closeWithGoodbye();
      for (const each of [host, guest]) {
        for (const [days, isForked] of [
          [6, true],
          [2, false],
        ] as const) {
          each.tab.browser.epochMs += days * 24 * 3_600_000;
          const { tab, cluster } = await back(tabs, each, old);
          await cluster.ready();
          expect(cluster.status.isForked).toBe(isForked);
          tab.closeWithGoodbye();
        }
      }
    }),
  );

  it.each(['founder', 'newcomer'])(
    'can be ignored by the successor’s %s only once the old side has closed',
    (who) =>
      inTabs(async (tabs) => {
        const { host, guest } = await fork(tabs);
        tabs.invitation = guest.cluster.invitation;
        const newcomer = await tabs.open(tabs.openTab());
        const ignore = () =>
          (who === 'founder' ? guest : newcomer).cluster.startAnew({ successor: 'ignore' });
        await tabs.sleep(5000);
        await expect(ignore()).rejects.toMatchObject({ code: 'invalid' });
        host.tab.closeWithGoodbye();
        await tabs.sleep(5000);
        await ignore();
        await tabs.sleep(5000);
        expect([guest, newcomer].map(({ cluster }) => cluster.status.isForked)).toEqual([false, false]);
      })(),
  );

  it(
    'is resolved when the old side’s only tab joins, if that tab has written nothing',
    inTabs(async (tabs) => {
      const { host, guest, old } = await fork(tabs);
      await guest.cluster.put('after', '2');
      const phases = new Set<string>();
      host.cluster.addEventListener('change', ({ status }) => phases.add(status.phase));
      await host.cluster.startAnew();
      expect([await valueAt(host, 'after'), phases.has('stopped')]).toEqual(['2', false]);
      await tabs.sleep(5000);
      expect([host, guest].map(({ cluster }) => cluster.status.message)).toEqual([null, null]);
      expect((await back(tabs, host, old)).cluster.invitation).toBe(guest.cluster.invitation);
    }),
  );

  it(
    'is joined without searching for closed replicas, because the old side has a quorum',
    inTabs(async (tabs) => {
      const { host, guest, old } = await fork(tabs);
      const second = await back(tabs, host, old);
      await second.cluster.ready();
      await second.cluster.close();
      await tabs.sleep(1000);
      const start = tabs.time.now;
      await host.cluster.startAnew();
      expect(tabs.time.now - start).toBeLessThan(3000);
      expect(host.cluster.invitation).toBe(guest.cluster.invitation);
    }),
  );

  it.each([0, 200, 300, 400])('is not joined if the old side writes %i ms into the call', (afterMs) =>
    inTabs(async (tabs) => {
      const { host, old } = await fork(tabs);
      const starting = host.cluster.startAnew().catch((error: unknown) => error);
      await tabs.sleep(afterMs);
      await host.cluster.put('seat', 'host');
      const error = await starting;
      // The write is in the cluster that the tab has now.
      expect(await host.cluster.get('seat')).toMatchObject({ value: 'host' });
      expect(error).toEqual(
        host.cluster.invitation === old ? expect.objectContaining({ code: 'newer-copy' }) : undefined,
      );
    })(),
  );

  it(
    'does not redirect the old link while another tab in the browser writes to the old side',
    inTabs(async (tabs) => {
      const { host, guest, old } = await fork(tabs);
      const second = await back(tabs, host, old);
      await second.cluster.ready();
      await tabs.sleep(1000);
      await host.cluster.startAnew();
      await second.cluster.put('seat', 'second');
      expect(guest.cluster.status.isForked).toBe(true);
      second.tab.closeWithGoodbye();
      expect(await (await back(tabs, host, old)).cluster.get('seat')).toMatchObject({ value: 'second' });
    }),
  );

  it(
    'restores the old link for a tab that regains its quorum after a sibling tab has switched sides',
    inTabs(async (tabs) => {
      const [host, mover, stayer] = await tabs.gather('abb');
      const old = tabs.invitation;
      host.tab.closeWithGoodbye();
      await tabs.until(() => !mover.cluster.status.hasQuorum);
      await mover.cluster.startAnew();
      expect(await mover.tab.listClusters({ app: 'test' })).toHaveLength(1);
      await back(tabs, host, old);
      await stayer.cluster.put('seat', 'stayer');
      expect((await back(tabs, stayer, old)).cluster.invitation).toBe(old);
      expect(await mover.tab.listClusters({ app: 'test' })).toHaveLength(2);
    }),
  );
});

describe('startAnew()', () => {
  it.each(['founds', 'joins'])('stops the old cluster’s stand-ins when it %s a successor', (how) =>
    inTabs(async (tabs) => {
      const [a, b, other, caller, closed] = await tabs.gather('abcdd');
      for (const { tab } of [closed, a, b]) tab.crash();
      const held = () =>
        caller.tab.browser.locks.query().held.filter((name) => /^tabraft\/(?!page\/)/.test(name));
      await tabs.until(() => !caller.cluster.status.hasQuorum && !other.cluster.status.hasQuorum);
      await tabs.sleep(10_000);
      const old = held();
      expect(old).toHaveLength(2);
      if (how === 'joins') {
        await other.cluster.startAnew();
        await tabs.until(() => caller.cluster.status.hasSuccessor);
      }
      await caller.cluster.startAnew();
      expect(held().filter((name) => old.includes(name))).toEqual([]);
    })(),
  );

  it(
    'makes the tab a voter only after it has switched, so an interrupted call cannot block the successor',
    inTabs(async (tabs) => {
      tabs.policy = { quorum: 'dynamic' };
      const [host, founder] = await tabs.gather('ab');
      const old = tabs.invitation;
      host.tab.closeWithGoodbye();
      const joiner = await tabs.open();
      await tabs.until(() => !founder.cluster.status.hasQuorum);
      await founder.cluster.startAnew();
      await tabs.until(() => joiner.cluster.status.hasSuccessor);
      joiner.cluster.startAnew().catch(() => undefined);
      await tabs.until(() => founder.cluster.status.members.length === 2);
      // The second worker goes on while the page hangs.
      joiner.tab.page.freeze();
      await tabs.sleep(1000);
      await founder.cluster.close();
      joiner.tab.crash();
      await (await back(tabs, founder, old)).cluster.put('k', 'v');
    }),
  );

  it.each([
    [{ successor: 'yes' }, 'successor: expected "join", "force" or "ignore", received "yes"'],
    [{ force: true }, 'force'],
    ['force', 'expected'],
  ])('rejects the options %j at once', (options, message) =>
    inTabs(async (tabs) => {
      const { joiner } = await olderSuccessor(tabs);
      await expect(joiner.cluster.startAnew(options as never)).rejects.toMatchObject({
        code: 'invalid',
        message: expect.stringContaining(message) as unknown,
      });
    })(),
  );

  it(
    'works as an event listener',
    inTabs(async (tabs) => {
      const { founder, joiner } = await olderSuccessor(tabs, () => undefined);
      await joiner.cluster.startAnew(new Event('click') as never);
      expect(joiner.cluster.invitation).toBe(founder.cluster.invitation);
    }),
  );

  it.each([0, 100, 300, 5000])('leaves no worker behind if the cluster is closed after %i ms', (afterMs) =>
    inTabs(async (tabs) => {
      const { founder, joiner } = await olderSuccessor(tabs, () => undefined);
      founder.tab.closeWithGoodbye();
      const rejected = expect(joiner.cluster.startAnew()).rejects.toMatchObject({ code: 'closed' });
      await tabs.sleep(afterMs);
      await Promise.all([joiner.cluster.close(), rejected]);
      expect(joiner.tab.browser.locks.query().held).toEqual([]);
    })(),
  );
});
