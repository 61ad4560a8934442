import { createHash } from 'node:crypto';
import { expect, it } from 'vitest';
import { inTabs, type OpenTab } from '../../../support/sim-tabs.ts';

/** About 200 kB that do not compress well. */
async function fill({ cluster }: OpenTab): Promise<void> {
  for (let count = 0; count < 20; count += 1)
    await cluster.put(
      `k${count}`,
      createHash('shake128', { outputLength: 5000 }).update(`${count}`).digest('hex'),
    );
}

const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'resolved',
    () => 'rejected',
  );

it(
  'startAnew() without space for the state fails, and the old link still opens the data',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('ab');
    await fill(b);
    const link = b.cluster.invitation;
    a.tab.crash();
    await tabs.sleep(15_000);
    const { storage } = b.tab.browser;
    storage.quotaBytes = (storage.diskOf(storage.members[0] ?? '')?.bytes ?? 0) + 50_000;
    const outcome = await outcomeOf(b.cluster.startAnew());

    // The user frees space, reloads with the old link, and follows the advice again.
    storage.quotaBytes = Infinity;
    b.tab.closeWithGoodbye();
    tabs.invitation = link;
    const { cluster } = await tabs.open(b.tab);
    await tabs.sleep(30_000);
    const retry = await outcomeOf(cluster.startAnew());
    const keys = await cluster.entries({}, { consistency: 'local' }).catch(() => []);
    const rollbacks = (await cluster.rollbacks()).length;
    expect({ outcome, retry, keys: keys.length, rollbacks }).toEqual({
      outcome: 'rejected',
      retry: 'resolved',
      keys: 20,
      rollbacks: 0,
    });
  }),
);

it(
  'createCluster({ from }) without space for the backup does not return an empty room',
  inTabs(async (tabs) => {
    const [a] = await tabs.gather('a');
    await fill(a);
    const from = await a.cluster.export();
    const tab = tabs.openTab();
    tab.browser.storage.quotaBytes = 50_000;
    const cluster = await tab.createCluster({ app: 'test', signaling: '/signaling', from }).catch(() => null);
    await tabs.sleep(5000);
    expect(cluster?.status.phase ?? 'rejected').toMatch(/rejected|stopped/);
  }),
);

it(
  'a reverted browser without space for the newer copy keeps a replica',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('ab');
    await b.cluster.put('old', 'x');
    await tabs.sleep(1000);
    a.tab.closeWithGoodbye();
    const profile = a.tab.browser.backUp();
    await tabs.open(a.tab);
    await fill(b);
    await tabs.sleep(1000);
    a.tab.closeWithGoodbye();

    const laptop = tabs.openTab();
    laptop.browser.restore(profile);
    const { storage } = laptop.browser;
    storage.quotaBytes = 50_000;
    await tabs.open(laptop);
    await tabs.sleep(10_000);
    const isEmpty = (member: string): boolean => {
      const image = storage.diskOf(member)?.image;
      return image?.snapshot === null && image.entries.length === 0;
    };
    expect(storage.members.map(isEmpty)).toContain(false);
  }),
);

it(
  'a reverted sole voter with space for only one newer copy recovers once there is more space',
  inTabs(async (tabs) => {
    const [a, b] = await tabs.gather('ab');
    await b.cluster.put('old', 'x');
    await tabs.sleep(1000);
    a.tab.closeWithGoodbye();
    const profile = a.tab.browser.backUp();
    await tabs.open(a.tab);
    await fill(b);
    await tabs.sleep(1000);
    a.tab.closeWithGoodbye();

    const laptop = tabs.openTab();
    laptop.browser.restore(profile);
    laptop.browser.storage.quotaBytes = 500_000; // A copy takes about 400 kB.
    await tabs.open(laptop);
    await tabs.sleep(10_000);
    laptop.browser.storage.quotaBytes = Infinity;
    await tabs.sleep(40_000);
    expect(b.cluster.status.phase).toBe('ready');
  }),
);

it(
  'startAnew() without space for the redirect succeeds, and warns that the old link opens the old room',
  inTabs(async (tabs) => {
    const [host] = await tabs.gather('a');
    const tab = tabs.openTab();
    const openCatalog = tab.browser.openCatalog.bind(tab.browser);
    tab.browser.openCatalog = (page, app) => ({
      ...openCatalog(page, app),
      redirect: () => Promise.reject(new Error('No space.')),
    });
    const { cluster } = await tabs.open(tab);
    await cluster.put('key', '1');
    await tabs.sleep(1000);
    host.tab.crash();
    await tabs.sleep(15_000);
    await cluster.startAnew();
    expect(await cluster.get('key')).toMatchObject({ value: '1' });
    expect(tab.notices).toContainEqual(expect.stringContaining('Keep the new link. No space.'));
  }),
);
