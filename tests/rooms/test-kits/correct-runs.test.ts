import { expect, onTestFinished, test } from 'vitest';
import { createTestNetwork, type ClusterTab, type TestNetwork } from '../../../src/rooms/test-kits/index.ts';

// These runs resemble those in mutants.test.ts, but the library is correct, so `verify()` must accept them.

const APP = { app: 'test', signaling: '/signaling' };

async function three() {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const [a, b, c] = await network.openTabs(3, APP);
  return { network, a, b, c };
}

/** Resolves once the lock is granted. The callback never ends, even if it loses the lock. */
function hold({ cluster }: ClusterTab): Promise<AbortSignal> {
  return new Promise((resolve, reject) => {
    cluster.locks.request('job', ({ signal }) => new Promise(() => resolve(signal))).catch(reject);
  });
}

test.each<[string, (tab: ClusterTab, network: TestNetwork) => Promise<unknown>]>([
  ['is isolated', (tab, network) => network.isolate(tab)],
  ['loses its worker', (tab, network) => network.crashWorker(tab)],
  ['freezes', (tab) => tab.freeze()],
  ['sleeps', (tab) => tab.browser.sleep()],
  ['crashes', (tab) => tab.crash()],
  ['closes its room', (tab) => tab.cluster.close()],
])('a lock may pass to another tab after its holder %s', async (situation, fault) => {
  const { network, b, c } = await three();
  await hold(c);
  await network.verify();
  await fault(c, network);
  await hold(b);
  await network.verify();
  if (situation === 'freezes') await c.resume();
  if (situation === 'sleeps') await c.browser.wake();
  await network.verify();
});

test('a holder may be unaware that its lock was stolen and passed on', async () => {
  const { network, a, b, c } = await three();
  const signal = await hold(c);
  await network.isolate(c);
  await a.cluster.locks.request('job', { steal: true }, () => undefined);
  await hold(b);
  expect(signal.aborted).toBe(false);
  await network.verify();
});

test('each side of a fork has its own lock holders and revisions', async () => {
  const { network, a, c } = await three();
  for (const key of ['kept', 'changed']) await c.cluster.put(key, 'same');
  await hold(a);
  await network.stageFork(c);
  await hold(c);
  for (const { cluster } of [c, a]) {
    await cluster.put('changed', 'same');
    await cluster.get('kept');
  }
  await network.verify();
});

test('a restored room has its own revisions, also for its guests', async () => {
  const { network, a } = await three();
  for (const key of ['k/1', 'k/2', 'k/\u{1f600}', 'k/\uff5e']) await a.cluster.put(key, 'same');
  const tab = network.openTab();
  const restored = await tab.createCluster({ ...APP, from: await a.cluster.export() });
  await restored.put('k/2', 'same');
  const guest = await network
    .openTab()
    .openGuest({ ...APP, invitation: await restored.invite({ read: ['k/'] }) });
  await guest.get('k/1');
  expect(await guest.entries({ prefix: 'k/', limit: 3, reverse: true })).toHaveLength(3);
  await network.verify();
});
