import { expect, it, onTestFinished, vi } from 'vitest';
import { withActions } from '../../../../../src/rooms/library/actions/index.ts';
import { Watch } from '../../../../../src/tab/data/reads/watch.ts';
import { PredictedItems } from '../../../../../src/rooms/library/data/views/predicted-items.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';
import { createTestNetwork } from '../../../../../src/rooms/test-kits/index.ts';

// These tests count the work, because its time would depend on the machine.

async function setUp() {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const [{ cluster }] = await network.openTabs(1, { app: 'test' });
  const actions = withActions(cluster, {
    version: 1,
    actions: { paint: (tx, key: string) => tx.put(key, 'x') },
  });
  const keys = Array.from({ length: 50 }, (_, at) => `cell/${at}`);
  const plain = keys.map((key) => cluster.live({ key }));
  const predicting = keys.map((key) => cluster.live({ key, predict: true }));
  const ofActions = keys.map((key) => actions.live({ key, predict: true }));
  await actions.run('paint', 'first');
  await network.sleep(1000);
  return { network, cluster, actions, plain, predicting, ofActions };
}

it('a write or action waits only for views of its keys, and does not touch other views', async () => {
  const { cluster, actions, plain, predicting, ofActions } = await setUp();
  const asked = vi.spyOn(Watch.prototype, 'reach');
  const updated = vi.spyOn(PredictedItems.prototype, 'update');
  await actions.run('paint', 'cell/1');
  await cluster.put('cell/2', 'x');
  await cluster.transact({ if: [{ key: 'cell/3', value: 'y' }], else: [{ put: 'cell/3', value: 'x' }] });
  await cluster.runTransaction(async (tx) =>
    tx.put('cell/4', `x${(await tx.entries({ prefix: 'none/' })).length}`),
  );
  for (const views of [plain, predicting, ofActions])
    expect(views.flatMap((view) => view.getSnapshot().entries.map(({ key }) => key))).toEqual(
      [1, 2, 3, 4].map((at) => `cell/${at}`),
    );
  // Each key has two views with a watch of their own, and the views of actions share one.
  expect(new Set(asked.mock.contexts).size).toBeLessThanOrEqual(2 * 4 + 1);
  expect(new Set(updated.mock.contexts).size).toBe(2 * 4);
  vi.restoreAllMocks();
});

it('large writes send no message to the views of other keys', async () => {
  const { network, cluster } = await setUp();
  const updated = vi.spyOn(PredictedItems.prototype, 'update');
  for (let count = 0; count < 4; count += 1) await cluster.put('large', String(count).repeat(60_000));
  await network.sleep(1000);
  expect(updated).not.toHaveBeenCalled();
  vi.restoreAllMocks();
});

it('action views that close in succession share one mirror update', async () => {
  const { network, ofActions } = await setUp();
  const updates = vi.spyOn(Watch.prototype, 'watchAlso');
  for (const view of ofActions.slice(1)) {
    view.close();
    await network.sleep(0);
  }
  await network.sleep(1000);
  expect(updates.mock.calls).toEqual([[[expect.anything(), { key: 'cell/0' }]]]);
  vi.restoreAllMocks();
});

it(
  'an action waits for a slow view of its key',
  inTabs(async (tabs) => {
    const { tab, cluster } = await tabs.open();
    const actions = withActions(cluster, { version: 1, actions: { paint: (tx) => tx.put('cell', 'x') } });
    const slow = cluster.live({ key: 'cell' });
    await tabs.sleep(1000);
    const isOnlyOfCell = (message: unknown) =>
      (message as { changes?: { key: string }[] } | null)?.changes?.[0]?.key === 'cell';
    tab.stallPorts(2000, (_, message) => isOnlyOfCell(message));
    await actions.run('paint');
    expect(slow.getSnapshot().entries).toMatchObject([{ value: 'x' }]);
  }),
);
