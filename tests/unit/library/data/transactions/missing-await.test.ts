import { describe, expect, it, onTestFinished } from 'vitest';
import { withActions, type ActionScope } from '../../../../../src/library/actions/index.ts';
import { createTestNetwork } from '../../../../../src/test-kits/index.ts';

type Tx = Pick<ActionScope<string>, 'get' | 'entries' | 'put' | 'delete'>;

const read = async (tx: Tx, key: string) => (await tx.get(key))?.value;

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
      kind === 'transaction' ? room.runTransaction<unknown>(actions[name]) : app.run(name);
    for (const name of ['latePut', 'lateDeleteAfterTwoReads', 'latePutAfterEndedRead'] as const) {
      const running = run(name);
      await expect(running, name).rejects.toThrow('Is an `await` missing?');
      await expect(running).rejects.toMatchObject({ code: 'invalid', outcome: 'failed' });
    }
    expect([await room.get('paid'), [...shown]]).toEqual([null, ['free']]);
    await run('unusedRead');
    expect((await room.entries()).map(({ value }) => value)).toEqual(['yes', 'free']);
  });
});
