import { describe, expect, it } from 'vitest';
import type { Cluster, ClusterError } from '../../../../../src/rooms/library/index.ts';
import { createRandom, nextInteger } from '../../../../../src/core/common/random.ts';
import { inTabs, type OpenTab, type SimTabs } from '../../../../support/sim-tabs.ts';
import { gateSample } from '../../../../support/gate-sample.ts';

const QUOTA_BYTES = 24e6;
const TOO_LARGE = { code: 'too-large', outcome: 'failed' };
const random = createRandom(1);
/** Compression hardly shrinks it. */
const NOISE = Array.from({ length: 61_000 }, () => String.fromCharCode(nextInteger(random, 33, 126))).join(
  '',
);

const keyOf = (number: number) => `key/${String(number).padStart(4, '0')}`;
const put = (cluster: Cluster, number: number) =>
  cluster.put(keyOf(number), NOISE.slice(number, number + 60_000));

/** Writes until a write fails. Returns how many have succeeded. */
async function fill(cluster: Cluster, atOnce = 1, from = 0): Promise<number> {
  for (let count = from; count < 1000; count += atOnce) {
    const results = await Promise.allSettled(
      Array.from({ length: atOnce }, (_, at) => put(cluster, count + at)),
    );
    const failed = results.filter((result) => result.status === 'rejected');
    for (const { reason } of failed) {
      // A follower may forward a write before it hears of the full disk. It never calls a forwarded write `failed`.
      const wasForwarded =
        cluster.status.role === 'follower' && (reason as ClusterError).outcome === 'unknown';
      expect(reason).toMatchObject(wasForwarded ? { code: 'too-large' } : TOO_LARGE);
      if (!wasForwarded) continue;
      expect(await cluster.get(keyOf(count))).toBeNull();
      await expect(put(cluster, count)).rejects.toMatchObject(TOO_LARGE);
    }
    if (failed.length > 0) return count + atOnce - failed.length;
  }
  throw new Error('The disk did not get full.');
}

/** The oldest keys are the worst case: the others are only in the log, so a snapshot must store them again. */
async function expectToRecover(tabs: SimTabs, { cluster }: OpenTab, count: number): Promise<void> {
  const entries = await cluster.entries({ prefix: 'key/' });
  expect(entries).toHaveLength(count);
  await expect(put(cluster, 999)).rejects.toMatchObject(TOO_LARGE);
  for (const { key } of entries.slice(0, 0.6 * count)) await cluster.delete(key);
  await tabs.until(() => cluster.status.message?.includes('nothing can be added') !== true);
  await put(cluster, 999);
}

function expectNoRestart({ tab }: OpenTab): void {
  expect(tab.notices).toEqual([]);
}

describe('a full disk', () => {
  it.each([
    ['sequential writes', 1],
    ['300 concurrent writes', 300],
  ])('rejects %s, and accepts writes again after deletions', (_, atOnce) =>
    inTabs(async (tabs) => {
      const alone = await tabs.open();
      alone.tab.browser.storage.quotaBytes = QUOTA_BYTES;
      await expectToRecover(tabs, alone, await fill(alone.cluster, atOnce));
      expectNoRestart(alone);
    })(),
  );

  it(
    'does not reject the first write of a tab that opens after the user has freed space',
    inTabs(async (tabs) => {
      const { tab, cluster } = await tabs.open();
      tab.browser.storage.quotaBytes = QUOTA_BYTES;
      await fill(cluster);
      tab.crash();
      tab.browser.storage.quotaBytes = Infinity;
      const reopened = await tabs.open(tab);
      await reopened.cluster.ready();
      await expect(put(reopened.cluster, 999)).resolves.toBeDefined();
    }),
  );

  it(
    'lets a reloaded tab read and delete',
    inTabs(async (tabs) => {
      const { tab, cluster } = await tabs.open();
      tab.browser.storage.quotaBytes = QUOTA_BYTES;
      let count = 0;
      // A snapshot may free the space of the log, so that some more writes fit.
      do {
        count = await fill(cluster, 1, count);
        await tabs.sleep(25_000);
      } while (cluster.status.message?.includes('nothing can be added') !== true);
      tab.crash();
      await expectToRecover(tabs, await tabs.open(tab), count);
    }),
  );

  it.each(
    gateSample(1, [
      ['the leader', 0],
      ['that follower', 1],
      ['another follower', 2],
    ]),
  )('on a follower rejects writes from %s, and no node stops', (_, writer) =>
    inTabs(async (tabs) => {
      const all = await tabs.openThree();
      all[1].tab.browser.storage.quotaBytes = QUOTA_BYTES;
      const count = await fill(all[writer].cluster);
      await tabs.sleep(1000);
      expect(all[0].cluster.status.message).toContain('The browser of tab B is almost out of storage space');
      expect(all[1].cluster.status.message).toContain('This browser is almost out of storage space');
      await expectToRecover(tabs, all[writer], count);
      all.forEach(expectNoRestart);
    })(),
  );

  it(
    'in a closed tab does not block writes',
    inTabs(async (tabs) => {
      const [leader, follower] = await tabs.openThree();
      follower.tab.browser.storage.quotaBytes = QUOTA_BYTES;
      await fill(leader.cluster);
      follower.tab.close();
      await tabs.sleep(3500);
      await put(leader.cluster, 999);
    }),
  );

  it(
    'stops a node that has no reserved space, until the device has space again',
    inTabs(async (tabs) => {
      const { tab, cluster } = await tabs.open();
      await cluster.put('kept', 'yes');
      tab.browser.storage.quotaBytes = tab.browser.storage.usedBytes;
      await expect(cluster.put('lost', 'yes')).rejects.toMatchObject({ code: 'not-running' });
      await tabs.until(() => cluster.status.phase === 'stopped');
      expect(cluster.status.message).toContain('no space left');
      expect(cluster.status.advice).toBe('follow-message');
      tab.browser.storage.quotaBytes = Infinity;
      await tabs.until(() => cluster.status.phase === 'ready');
      expect(await cluster.get('kept')).toMatchObject({ value: 'yes' });
    }),
  );
});
