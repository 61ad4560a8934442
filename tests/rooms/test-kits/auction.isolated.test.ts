import { expect, onTestFinished, test } from 'vitest';
import { withActions, type ActionScope } from '../../../src/rooms/library/actions/index.ts';
import { ClusterError, type Cluster, type Json } from '../../../src/rooms/library/index.ts';
import { createTestNetwork, explore, type TestNetwork } from '../../../src/rooms/test-kits/index.ts';

type Tx = ActionScope;
type App = (cluster: Cluster<Json>, isHost: boolean) => Promise<unknown>;

const OPTIONS = { virtualTimers: true, faults: ['close-tab', 'crash-tab', 'flaky', 'isolate'] } as const;

const wait = (delayMs: number) => new Promise((resolve) => setTimeout(resolve, delayMs));

async function untilDone<T>(call: () => Promise<T>): Promise<T> {
  for (;;) {
    try {
      return await call();
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      await wait(500);
    }
  }
}

const actions = {
  async open(tx: Tx) {
    if ((await tx.get('lot')) !== null) return;
    tx.put('lot', 'open');
    tx.schedule('lot', { action: 'close', at: tx.now + 6000 });
  },
  async close(tx: Tx) {
    tx.put(`sale/${(await tx.entries({ prefix: 'sale/' })).length}`, 'lot');
    tx.put('lot', 'closed');
  },
  sell: (tx: Tx, id: string) => tx.put(`sale/${id}`, 'lot'),
};

/** The host's page records the sale, shows it for a while, and only then closes the lot. Its retries are safe. */
const buggy: App = async (cluster, isHost) => {
  const { run } = withActions(cluster, { version: 1, actions });
  if (!isHost || (await untilDone(() => cluster.get('lot'))) !== null) return;
  const id = String(Date.now());
  await untilDone(() => run('sell', id));
  await wait(6000);
  await untilDone(() => cluster.put('lot', 'closed'));
};

const correct: App = async (cluster) => {
  const { run } = withActions(cluster, { version: 1, actions });
  await untilDone(() => run('open'));
  while ((await untilDone(() => cluster.get('lot')))?.value !== 'closed') await wait(1000);
};

const auction = (app: App) => async (network: TestNetwork) => {
  const tabs = await network.openTabs(3, { app: 'auction', codec: 'json' });
  await Promise.all(tabs.map((tab, at) => tab.run(({ cluster }) => app(cluster, at === 0))));
  await network.heal();
  await network.ready();
  const sales = await tabs[1].cluster.entries({ prefix: 'sale/' });
  if (sales.length !== 1) throw new Error(`The lot was sold ${sales.length} times.`);
};

test('explore finds an auction lot sold twice, and shrinks the faults to the host’s tab ending', async () => {
  const failure = await explore(auction(buggy), OPTIONS).catch((error: unknown) => error);
  const { message, seed, keep } = failure as Error & { seed: number; keep: number[] };
  expect(message).toMatch(/sold 2 times\.\nFaults: (close|crash)-tab of tab 1\. Shrunk from \d+ to 1\./);
  expect(message).toMatch(/s {2}tab 1: action sell\("\d+"\) → ok[^]*s {2}fault \d+: \w+-tab[^]*action sell/);
  const timeline = message.slice(message.indexOf('To repeat'));
  await expect(explore(auction(buggy), { ...OPTIONS, seed, keep })).rejects.toThrow(timeline);
  await explore(auction(buggy), { ...OPTIONS, seed, keep: [] });
});

test('an auction lot closed by an action timer is sold once, even if tabs close and crash', async () => {
  const { faults } = await explore(auction(correct), { ...OPTIONS, seeds: 4 });
  expect(faults).toBeGreaterThan(8);
});

test('the nemesis does not close a page whose app it cannot restart', async () => {
  const scenario = async (network: TestNetwork) => {
    await network.openTabs(2, { app: 'test' });
    await network.sleep(1000);
  };
  await expect(explore(scenario, { faults: ['crash-tab'] })).rejects.toThrow('started with tab.run');
});

test('by default, the nemesis closes and crashes the tabs that run an app, and no others', async () => {
  const network = createTestNetwork();
  onTestFinished(() => network.close());
  const [, b] = await network.openTabs(2, { app: 'test' });
  let pages = 0;
  await b.run(() => (pages += 1));
  const faults = await network.nemesis(() => network.sleep(45_000));
  const ends = faults.filter((what) => what.includes('-tab'));
  expect(new Set(ends)).toEqual(new Set(['close-tab of tab 2', 'crash-tab of tab 2']));
  expect(pages).toBe(1 + ends.length);
});
