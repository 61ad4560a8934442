import { describe, expect, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { withActions, type ActionScope } from '../../../../../src/library/actions/index.ts';
import { createTestNetwork } from '../../../../../src/test-kits/index.ts';

type Tx = Pick<ActionScope<string>, 'get' | 'entries' | 'put' | 'delete'>;

const read = async (tx: Tx, key: string) => (await tx.get(key))?.value;

/** Reads through `depth` async functions, each of which delays the result by a few microtasks. */
async function readNested(tx: Tx, key: string, depth: number): Promise<unknown> {
  return depth === 0 ? tx.get(key) : readNested(tx, key, depth - 1).then((entry) => Promise.resolve(entry));
}

const actions = {
  latePut(tx: Tx) {
    tx.put('paid', 'yes');
    void read(tx, 'stock').then(() => tx.put('stock', 'sold'));
  },
  lateDeleteAfterTwoReads(tx: Tx) {
    tx.put('paid', 'yes');
    void read(tx, 'price')
      .then(() => tx.entries())
      .then(() => tx.delete('stock'));
  },
  async latePutAfterEndedRead(tx: Tx) {
    tx.put('paid', 'yes');
    void Promise.all([read(tx, 'paid')]).then(() => tx.put('stock', 'sold'));
    await tx.get('paid');
  },
  async latePutAfterNestedRead(tx: Tx) {
    tx.put('paid', 'yes');
    void readNested(tx, 'stock', 10).then(() => tx.put('stock', 'sold'));
    await tx.get('price');
  },
  unusedRead(tx: Tx) {
    void read(tx, 'stock');
    tx.put('paid', 'yes');
  },
};
type Name = keyof typeof actions;

describe.each(['transaction', 'predicted action'])('a %s that returns before its reads are used', (kind) => {
  it('fails as a whole if a write follows, and commits otherwise', async () => {
    const network = createTestNetwork({ seed: 1 });
    onTestFinished(() => network.close());
    const { invitation } = await network.openTab().openCluster({ app: 'test', signaling: '/signaling' });
    const room = await network.openTab().openCluster({ app: 'test', signaling: '/signaling', invitation });
    const app = withActions(room, { version: 1, actions });
    const view = app.live({ prefix: '' });
    await room.put('stock', 'free');
    await network.until(() => view.getSnapshot().loaded);
    const shown = new Set<string>();
    view.subscribe(({ entries }) => void shown.add(entries.map(({ value }) => value).join()));
    const run = (name: Name) =>
      kind === 'transaction' ? room.runTransaction<unknown>((tx) => actions[name](tx)) : app.run(name);
    for (const name of [
      'latePut',
      'lateDeleteAfterTwoReads',
      'latePutAfterEndedRead',
      'latePutAfterNestedRead',
    ] as const) {
      const running = run(name);
      await expect(running, name).rejects.toThrow('Is an `await` missing?');
      await expect(running).rejects.toMatchObject({ code: 'invalid', outcome: 'failed' });
    }
    expect([await room.get('paid'), [...shown]]).toEqual([null, ['free']]);
    await run('unusedRead');
    expect((await room.entries()).map(({ value }) => value)).toEqual(['yes', 'free']);
  });

  it('fails as a whole if such a read fails', async () => {
    const network = createTestNetwork({ seed: 1 });
    onTestFinished(() => network.close());
    const options = { app: 'test', signaling: '/signaling' };
    const first = await network.openTab().openCluster(options);
    await first.put('stock', 'reserved');
    const { invitation } = first;
    const schemas = { '': z.string().max(4) };
    const room = (await network
      .openTab()
      .openCluster({ ...options, invitation, schemas })) as unknown as typeof first;
    await room.get('paid');
    function buy(tx: Tx): void {
      tx.put('paid', 'yes');
      void Promise.allSettled([read(tx, 'stock').then(() => tx.put('stock', 'sold'))]);
    }
    const app = withActions(room, { version: 1, actions: { buy } });
    await expect(kind === 'transaction' ? room.runTransaction(buy) : app.run('buy')).rejects.toThrow('stock');
    expect(await room.get('paid')).toBeNull();
  });
});
