import { expect, onTestFinished, test, vi } from 'vitest';
import { withActions } from '../../../src/rooms/library/actions/index.ts';
import { DataCalls } from '../../../src/tab/data/calls/data-calls.ts';
import { ClusterLocks } from '../../../src/tab/data/locks/locks.ts';
import { SharedData } from '../../../src/tab/data/writes/shared-data.ts';
import type { Cluster } from '../../../src/rooms/library/index.ts';
import type { KeyRange } from '../../../src/core/kv/range.ts';
import type { ItemView } from '../../../src/node/contract/item-view.ts';
import { createTestNetwork } from '../../../src/rooms/test-kits/index.ts';

// The verdict is worth something only if a wrong library fails it. Each check that the manual lists has a case here.

async function three() {
  const network = createTestNetwork();
  onTestFinished(() => {
    network.close();
    vi.restoreAllMocks();
  });
  const [a, b, c] = await network.openTabs(3, { app: 'test' });
  return { network, a, b, c };
}

const READS: Record<string, (cluster: Cluster) => Promise<unknown>> = {
  'a key': (cluster) => cluster.get('a/2'),
  'a prefix': (cluster) => cluster.entries({ prefix: 'a/' }),
  'a range': (cluster) => cluster.entries({ from: 'a/1', to: 'a/3' }),
  'a range with a limit': (cluster) => cluster.entries({ limit: 2, reverse: true }),
};
const WRITES: Record<string, (cluster: Cluster) => Promise<unknown>> = {
  'a put': (cluster) => cluster.put('a/2', 'new'),
  'a delete of a prefix': (cluster) => cluster.delete({ prefix: 'a/' }),
};

for (const [read, doRead] of Object.entries(READS))
  for (const [write, doWrite] of Object.entries(WRITES))
    test(`a read of ${read} that misses ${write} is not linearizable`, async () => {
      // oxlint-disable-next-line typescript/unbound-method
      const { items } = SharedData.prototype;
      vi.spyOn(SharedData.prototype, 'items').mockImplementation(function (this: SharedData<unknown>, of) {
        return items.call(this, of, { consistency: 'local' });
      });
      const { network, a, c } = await three();
      for (const key of ['a/1', 'a/2']) await c.cluster.put(key, 'old');
      await network.isolate(c);
      await doWrite(a.cluster);
      await doRead(c.cluster);
      await network.heal();
      await network.sleep(3000);
      await expect(network.verify()).rejects.toThrow(
        /is not linearizable.\n.*no valid order exists.*\n +tab 3/,
      );
    });

type Items = readonly ItemView[];

test.each<[string, Partial<KeyRange>, (items: Items) => Items, string]>([
  ['includes its exclusive end', { to: 'd\0' }, (items) => items, 'the key "d", which it did not request'],
  ['ignores its limit', { limit: 9 }, (items) => items, '3 keys, although its limit was 2'],
  ['is unsorted', {}, (items) => items.toReversed(), 'the key "c" twice or out of order'],
  [
    'repeats a key',
    {},
    (items) => items.map((item) => items[0] ?? item),
    'the key "c" twice or out of order',
  ],
])('a range that %s is rejected', async (_, request, change, problem) => {
  // oxlint-disable-next-line typescript/unbound-method
  const { items } = SharedData.prototype;
  vi.spyOn(SharedData.prototype, 'items').mockImplementation(async function (
    this: SharedData<unknown>,
    of,
    ...rest
  ) {
    return change(await items.call(this, 'limit' in of ? { ...of, ...request } : of, ...rest));
  });
  const { network, b } = await three();
  for (const key of ['a', 'b', 'c', 'd']) await b.cluster.put(key, 'same');
  await b.cluster.entries({ from: 'a', to: 'd', limit: 2, reverse: true });
  await expect(network.verify()).rejects.toThrow(problem);
});

test.each<[string, (item: ItemView) => number, string]>([
  [
    'its creation revision instead of its latest',
    (item) => item.createdRevision,
    'an earlier call had returned revision',
  ],
  ['a revision that is too high', (item) => item.revision + 1, 'no write had stored its value'],
])('a read that returns a key with %s is rejected', async (_, revisionOf, problem) => {
  // oxlint-disable-next-line typescript/unbound-method
  const { items } = SharedData.prototype;
  vi.spyOn(SharedData.prototype, 'items').mockImplementation(async function (
    this: SharedData<unknown>,
    ...given
  ) {
    return (await items.apply(this, given)).map((item) => ({ ...item, revision: revisionOf(item) }));
  });
  const { network, a, b } = await three();
  for (const { cluster } of [a, b]) await cluster.put('key', 'same');
  await expect(network.verify()).rejects.toThrow(problem);
});

function dropInstructions(dropped: string): void {
  // oxlint-disable-next-line typescript/unbound-method
  const { write } = DataCalls.prototype;
  const harmless = { op: 'ASSERT', key: 'missing', val: null } as const;
  vi.spyOn(DataCalls.prototype, 'write').mockImplementation(function (
    this: DataCalls,
    instructions,
    ...rest
  ) {
    return write.call(
      this,
      instructions.map((each) => (each.op === dropped ? harmless : each)),
      ...rest,
    );
  });
}

test('the final reads find a lost write that the app never reads', async () => {
  dropInstructions('SET');
  const { network, b } = await three();
  await b.cluster.put('key', 'value');
  await expect(network.verify()).rejects.toThrow('not linearizable');
});

test('a transaction that ignores a change to its range is rejected', async () => {
  dropInstructions('ASSERT_RANGE');
  const { network, a, b } = await three();
  await b.cluster.runTransaction(async (tx) => {
    const seats = await tx.entries({ prefix: 'seat/' });
    await a.cluster.put('seat/1', 'Ada');
    tx.put('count', String(seats.length));
  });
  await expect(network.verify()).rejects.toThrow('had changed since it read them');
});

test.each(['still hold it', 'have released it', 'precede a steal', 'follow a steal'])(
  'two holders of one lock that %s are not linearizable',
  async (situation) => {
    // oxlint-disable-next-line typescript/unbound-method
    const { request } = ClusterLocks.prototype;
    let requests = 0;
    vi.spyOn(ClusterLocks.prototype, 'request').mockImplementation(function (this: ClusterLocks, _, ...rest) {
      requests += 1;
      return request.call(this, `separate lock ${requests}`, ...rest);
    });
    const { network, a, b, c } = await three();
    const steal = () => c.cluster.locks.request('job', { steal: true }, () => undefined);
    if (situation === 'follow a steal') await steal();
    const holds = Promise.allSettled(
      [a, b].map(({ cluster }) => cluster.locks.request('job', () => network.sleep(2000))),
    );
    await (situation === 'still hold it' ? network.sleep(1000) : holds);
    if (situation === 'precede a steal') await steal();
    await expect(network.verify()).rejects.toThrow(/is not linearizable.\n +lock "job"/);
  },
);

test('a fault that affects no message is rejected', async () => {
  const { network, b } = await three();
  await network.drop({ messages: ['channel'] });
  await b.cluster.put('key', 'value');
  await expect(network.verify()).rejects.toThrow('hit no message');
});

test('an app with actions has nothing to check until it calls one', async () => {
  const { network, a, b } = await three();
  const options = { version: 1, actions: { nothing: () => undefined } };
  withActions(a.cluster, options);
  const room = withActions(b.cluster, options);
  await network.sleep(5000);
  await expect(network.verify()).rejects.toThrow('nothing to check');
  await room.run('nothing');
  await network.verify();
});

test.each(['a', 'b'] as const)(
  'a history’s only call counts even if tab %s has not received the response yet',
  async (name) => {
    const { network, [name]: tab } = await three();
    const written = tab.cluster.put('key', 'value');
    await network.sleep(1);
    expect((await network.verify()).operations).toBeGreaterThan(0);
    await written;
  },
);

test('a history’s only call does not count if its tab crashed before the response', async () => {
  const { network, b } = await three();
  b.cluster.put('key', 'value').catch(() => undefined);
  await network.sleep(1);
  await b.crash();
  await expect(network.verify()).rejects.toThrow('nothing to check');
});

test('a presence that only a keeper has seen counts as a call', async () => {
  const network = createTestNetwork({ seed: 1 });
  onTestFinished(() => network.close());
  const [host] = await network.openTabs(1, { app: 'test' });
  const [keeper] = await network.openTabs(1, {
    app: 'test',
    invitation: host.cluster.invitation,
    keeper: true,
  });
  const people = keeper.cluster.presence('people');
  void host.cluster.presence('people').set('here');
  await network.until(() => people.getSnapshot().entries.length > 0);
  expect((await network.verify()).operations).toBeGreaterThan(0);
});
