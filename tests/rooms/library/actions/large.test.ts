import { expect, it, vi } from 'vitest';
import { ClusterError } from '../../../../src/tab/api/cluster-error.ts';
import { SharedData } from '../../../../src/tab/data/writes/shared-data.ts';
import { add, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const upTo = (length: number) => Array.from({ length }, (_, at) => at);
const INVALID = { code: 'invalid', outcome: 'failed' };

function appOf(runs: string[] = []) {
  const actions = {
    add,
    read: async (tx: Tx, count: number) => {
      runs.push(`read ${count}`);
      tx.put('read', (await Promise.all(upTo(count).map((at) => tx.get(`item/${at}`)))).length);
    },
    forget: (tx: Tx, count: number) => {
      for (const at of upTo(count)) void tx.get(`item/${at}`);
    },
    write: (tx: Tx, prefix: string, count: number, char = 'x', length = 1) => {
      for (const at of upTo(count)) tx.put(prefix + String(at), char.repeat(length));
    },
    // Each key in flight within a range adds two conditions.
    ranges: async (tx: Tx, count: number) => {
      for (const at of upTo(count)) await tx.entries({ prefix: 'k/', limit: 5000 + at });
    },
  };
  return { version: 1, actions, deadlineMs: 60_000 };
}

it(
  'an action that reads too much fails as invalid, and the calls around it succeed',
  inTabs(async (tabs) => {
    const runs: string[] = [];
    const [a, b] = await threeWith(tabs, () => appOf(runs));
    const results = await Promise.allSettled([a.run('add', 'n'), a.run('read', 70_000), a.run('add', 'n')]);
    expect(results).toMatchObject([{ value: 1 }, { reason: INVALID }, { value: 2 }]);
    await expect(b.run('read', 66_000)).rejects.toThrow('at most 65000 reads and changes');
    await expect(b.run('forget', 66_000)).rejects.toMatchObject(INVALID);
    expect(await a.valueOf('read')).toBeUndefined();
    await b.run('read', 64_000);
    expect(await a.valueOf('read')).toBe(64_000);
    expect(runs).toEqual(['read 70000', 'read 70000', 'read 66000', 'read 64000']);
  }),
);

it(
  'an action makes 4,096 changes, with up to 12 MiB in UTF-8',
  inTabs(async (tabs) => {
    const [a, b] = await threeWith(tabs, () => appOf());
    await b.run('write', 'k/', 4096);
    await expect(b.run('write', 'wide/', 220, '€', 20_000)).rejects.toThrow('12 MiB');
    expect(await a.cluster.entries()).toHaveLength(4096);
    await b.run('write', 'long/', 190, 'x', 65_000);
    expect(await a.cluster.entries()).toHaveLength(4096 + 190);
  }),
);

it(
  'an action that is too large only because of uncommitted writes waits for them to commit',
  inTabs(
    async (tabs) => {
      const [a] = await threeWith(tabs, () => appOf());
      await Promise.all([a.run('write', 'k/', 4000, 'x', 20), a.run('ranges', 10), a.run('add', 'n')]);
      expect(await a.valueOf('n')).toBe(1);
    },
    { networkMs: [100, 100] },
  ),
);

it(
  'large results end a batch early',
  inTabs(async (tabs) => {
    const actions = {
      long(tx: Tx, key: string) {
        tx.put(key, 1);
        return 'x'.repeat(40_000);
      },
    };
    const [a] = await threeWith(tabs, () => ({ version: 1, actions }));
    await Promise.all(['a', 'b', 'c'].map((key) => a.run('long', key)));
    const revisions = (await a.cluster.entries()).map(({ revision }) => revision);
    expect(revisions.map((revision) => revision === revisions[0])).toEqual([true, true, false]);
  }),
);

it(
  'an action that catches a read error is run again',
  inTabs(async (tabs) => {
    const actions = {
      peek(tx: Tx) {
        if (items.mock.calls.every(([of]) => JSON.stringify(of) !== '["n"]'))
          items.mockRejectedValueOnce(new ClusterError('not-running', 'failed', 'Gone.'));
        return tx.get('n').then(
          (entry) => entry?.value,
          () => 'caught',
        );
      },
    };
    const [a] = await threeWith(tabs, () => ({ version: 1, actions }));
    await a.cluster.put('n', 7);
    const items = vi.spyOn(SharedData.prototype, 'items');
    expect(await a.run('peek')).toBe(7);
    expect(items.mock.settledResults.filter(({ type }) => type === 'rejected')).toHaveLength(1);
    items.mockRestore();
  }),
);
