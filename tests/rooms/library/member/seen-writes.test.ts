import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Cluster } from '../../../../src/rooms/library/index.ts';
import { SeenWrites } from '../../../../src/rooms/library/member/seen-writes.ts';
import { SimDisk } from '../../../../src/sim/disk/disk.ts';
import { createTestNetwork, type TestBrowser } from '../../../../src/rooms/test-kits/index.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };
/** A view and the page's note get their messages through different ports, each within this time. */
const PORT_MS = 2;
const SEEDS = [1, 2, 3, 4];

/** Ada has the only vote, and a backup from before Bob's write. */
async function start(seed: number, keeper = false) {
  const network = createTestNetwork({ seed });
  onTestFinished(() => network.close());
  const [ada] = await network.openTabs(1, { ...OPTIONS, keeper });
  const options = { ...OPTIONS, invitation: ada.cluster.invitation };
  const [bob] = await network.openTabs(1, options);
  await ada.cluster.put('old', 'x');
  await network.sleep(1000);
  const backup = ada.browser.backUp();
  const visit = (browser: TestBrowser) => browser.openTab().openCluster(options);
  /** Ada's disk goes back, and she goes on alone. */
  const restore = async (writes = true): Promise<Cluster> => {
    await ada.crash();
    ada.browser.restore(backup);
    const cluster = await visit(ada.browser);
    await (writes ? cluster.put('later', 'x') : cluster.ready());
    return cluster;
  };
  return { network, ada, bob, options, visit, restore };
}

const has = async (cluster: Cluster, key: string) =>
  (await cluster.get(key, { consistency: 'local' })) !== null;

/** The next disk that is opened finishes no write while the condition holds. */
function hangAtWrite(isHit: () => boolean): void {
  // oxlint-disable-next-line typescript/unbound-method -- it is called with its object
  const { open } = SimDisk.prototype;
  const spy = vi.spyOn(SimDisk.prototype, 'open').mockImplementationOnce(function (this: SimDisk, ...given) {
    const storage = open.apply(this, given);
    return { ...storage, write: (batch) => (isHit() ? new Promise(() => undefined) : storage.write(batch)) };
  });
  onTestFinished(() => spy.mockRestore());
}

describe.each(['close', 'crash'] as const)('after a %s', (end) => {
  test.each(SEEDS.flatMap((seed) => [0, 100].map((waitMs) => [waitMs, seed] as const)))(
    '%i ms after its write, a tab reports that a restored voter lacks it (seed %i)',
    async (waitMs, seed) => {
      const { network, bob, visit, restore } = await start(seed, seed % 2 === 0);
      await bob.cluster.put('seat', 'Bob');
      if (waitMs > 0) await network.sleep(waitMs);
      await bob[end]();
      await restore();
      const again = await visit(bob.browser);
      await network.until(() => again.status.isForked);
      if (waitMs > 0) expect(await has(again, 'seat')).toBe(true);
    },
  );

  test.each(SEEDS)(
    'a tab reports the loss of a write that only its view has shown (seed %i)',
    async (seed) => {
      const { network, ada, bob, visit, restore } = await start(seed);
      const view = bob.cluster.live({ prefix: 'seat' });
      const ended = new Promise((resolve) =>
        view.subscribe(
          () =>
            view.getSnapshot().entries.length > 0 && resolve(network.sleep(PORT_MS).then(() => bob[end]())),
        ),
      );
      await network.until(() => view.getSnapshot().loaded);
      await Promise.all([ada.cluster.put('seat', 'Ada'), ended]);
      await restore();
      const again = await visit(bob.browser);
      await network.until(() => again.status.isForked);
    },
  );
});

test('a restored voter without divergent writes recovers the lost write', async () => {
  const { network, bob, visit, restore } = await start(1);
  await bob.cluster.put('seat', 'Bob');
  await network.sleep(50);
  await bob.crash();
  const restored = await restore(false);
  const again = await visit(bob.browser);
  await network.sleep(15_000);
  expect(await restored.get('seat')).toMatchObject({ value: 'Bob' });
  expect([restored.status.isForked, again.status.isForked]).toEqual([false, false]);
});

test('a tab still shows its last write after a reload without a majority', async () => {
  const { network, ada, bob } = await start(1);
  await bob.cluster.put('seat', 'Bob');
  await network.sleep(50);
  await ada.crash();
  await bob.reload();
  await network.sleep(1000);
  expect(await has(bob.cluster, 'seat')).toBe(true);
});

describe('a write that never reached the tab’s own disk', () => {
  async function startAndLose() {
    const room = await start(1);
    let hangs = false;
    hangAtWrite(() => hangs);
    await room.bob.reload();
    await room.bob.cluster.put('first', 'x', { ephemeral: true });
    await room.network.sleep(1000);
    hangs = true;
    await room.bob.cluster.put('seat', 'Bob');
    await room.bob.crash();
    return room;
  }

  test.each([true, false])('is reported once if it is lost (the voter has written: %s)', async (writes) => {
    const { network, bob, options, restore } = await startAndLose();
    const restored = await restore(writes);
    const tab = bob.browser.openTab();
    const again = await tab.openCluster(options);
    await network.sleep(15_000);
    expect(again.status.isForked).toBe(true);
    await (writes ? again.startAnew({ successor: 'force' }) : again.startAnew({ successor: 'ignore' }));
    await network.sleep(3000);
    await tab.reload();
    const last = await tab.openCluster(options);
    await network.sleep(15_000);
    for (const { status } of [last, restored])
      expect(status).toMatchObject({ phase: 'ready', isForked: false });
  });

  test('is not reported as a fork if the room has it', async () => {
    const { network, ada, bob, visit } = await startAndLose();
    await ada.reload();
    const again = await visit(bob.browser);
    await network.sleep(15_000);
    expect([await has(again, 'seat'), again.status.isForked]).toEqual([true, false]);
  });
});

test.each(SEEDS)(
  'a write that a crashed voter never stored is not reported as a fork (seed %i)',
  async (seed) => {
    const { network, ada, bob, visit } = await start(seed);
    let hangs = false;
    hangAtWrite(() => hangs);
    await ada.reload();
    await bob.cluster.put('first', 'x');
    hangs = true;
    void bob.cluster.put('seat', 'Bob');
    await network.sleep(200);
    for (const tab of [ada, bob]) await tab.crash();
    await (await visit(ada.browser)).put('later', 'x');
    const again = await visit(bob.browser);
    await network.sleep(15_000);
    expect([await has(again, 'seat'), again.status]).toMatchObject([
      false,
      { phase: 'ready', isForked: false },
    ]);
  },
);

test.each([true, false])(
  'a lost write is reported even if only a closed second tab saw it (stored on its disk: %s)',
  async (isStored) => {
    const { network, ada, bob, options, visit } = await start(1);
    let hangs = false;
    hangAtWrite(() => hangs);
    const second = bob.browser.openTab();
    const cluster = await second.openCluster(options);
    await cluster.put('first', 'x');
    await network.sleep(5000);
    const backup = ada.browser.backUp();
    await network.isolate(bob);
    hangs = !isStored;
    await cluster.put('seat', 'Bob');
    await network.sleep(50);
    for (const tab of [ada, second]) await tab.crash();
    ada.browser.restore(backup);
    await (await visit(ada.browser)).put('later', 'x');
    await network.heal();
    await network.sleep(60_000);
    expect([await has(bob.cluster, 'later'), bob.cluster.status.isForked]).toEqual([true, true]);
    expect(await has(await visit(bob.browser), 'seat')).toBe(isStored);
  },
);

test(
  'a tab records each seen write once, ignores presence, and deletes the record with its replica',
  inTabs(async (tabs) => {
    const [ada, bob, second] = await tabs.gather('abb');
    const note = vi.spyOn(SeenWrites.prototype, 'note');
    onTestFinished(() => note.mockRestore());
    const notes = () => [...bob.tab.browser.localStorage.keys()].filter((key) => key.endsWith('/seen'));
    await ada.cluster.put('seat', 'Ada');
    await tabs.sleep(1000);
    await bob.cluster.presence('here').set('Bob');
    await tabs.sleep(10_000);
    expect([note.mock.calls.length, notes().length]).toEqual([3, 2]);
    second.tab.close();
    await tabs.sleep(60_000);
    expect(notes()).toHaveLength(1);
    await bob.cluster.leave();
    expect(notes()).toEqual([]);
  }),
);
