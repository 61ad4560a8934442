import { describe, expect, it, vi } from 'vitest';
import type { Guest } from '../../../../../src/rooms/library/guest.ts';
import { visit } from '../../../../support/sim-guests.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const next = async <T>(watch: AsyncIterator<T, unknown>) => (await watch.next()).value as T;
type Reader = Pick<Guest<unknown>, 'watch'>;
const SKIPPED = { code: 'invalid', message: expect.stringContaining('pass onMissed or batch') as string };
/** More than the cluster's history holds. */
const BULK = [1, 2, 3, 4, 5].map((number) => ({ put: `bulk/${number}`, value: 'x'.repeat(60_000) }));

describe('a watch with the batch option', () => {
  it(
    'marks the initial state, even an empty one, and the end of each transaction',
    inTabs(async (tabs) => {
      const [, { cluster }] = await tabs.openThree();
      const batches = cluster.watch({ prefix: 'purse/' }, { batch: true, previous: true });
      expect(await next(batches)).toMatchObject({ type: 'state', changes: [] });
      await cluster.put('purse/ada', '10');
      const { revision } = await cluster.transact({
        then: [{ delete: 'purse/ada' }, { put: 'log', value: '' }, { put: 'purse/bo', value: '10' }],
      });
      await cluster.get('log');
      expect(await next(batches)).toMatchObject({ type: 'changes', changes: [{ key: 'purse/ada' }] });
      expect(await next(batches)).toEqual({
        type: 'changes',
        revision,
        changes: [
          { key: 'purse/ada', value: null, previous: '10', revision },
          { key: 'purse/bo', value: '10', previous: null, revision },
        ],
      });
    }),
  );
});

describe('a watch', () => {
  it(
    'that resumes from before the retained history reports which keys were deleted',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      await cluster.put('seat/1', 'Ada', { ephemeral: true });
      const from = (await cluster.put('seat/2', 'Bo')).revision + 1;
      const { revision } = await cluster.transact({ then: [{ delete: 'seat/1' }, ...BULK] });
      const onMissed = vi.fn();
      const left = { key: 'seat/2', value: 'Bo', revision: from - 1 };
      expect(await next(cluster.watch({ prefix: 'seat/', from }, { onMissed }))).toEqual(left);
      expect(onMissed).toHaveBeenCalledExactlyOnceWith(revision, ['seat/2']);
      expect(await next(cluster.watch({ prefix: 'seat/', from }, { batch: true }))).toEqual({
        type: 'state',
        revision,
        changes: [left],
      });
      expect(await next(cluster.watch({ key: 'seat/1', from }, { onMissed }))).toEqual({
        key: 'seat/1',
        value: null,
        revision,
      });
    }),
  );

  it.each(['member', 'guest'])('of a %s replays a new room from its first revision', (kind) =>
    inTabs(async (tabs) => {
      const [first, second] = await tabs.gather('AB');
      const link = await first.cluster.invite({ read: ['command'] });
      for (const value of ['1', '2', '3']) await first.cluster.put('command', value);
      const reader: Reader = kind === 'member' ? second.cluster : (await visit(tabs, link)).guest;
      for (const from of [1, 2, 3]) {
        const changes = reader.watch({ key: 'command', from });
        const all = [await next(changes), await next(changes), await next(changes)];
        expect(all.map(({ value }) => String(value))).toEqual(['1', '2', '3']);
      }
    })(),
  );

  it.each(['member', 'guest'])('of a %s throws instead of skipping changes unnoticed', (kind) =>
    inTabs(async (tabs) => {
      const [first, second] = await tabs.gather('AB');
      const link = await first.cluster.invite({ read: ['a'] });
      const reader: Reader = kind === 'member' ? second.cluster : (await visit(tabs, link)).guest;
      const { revision } = await first.cluster.put('a', '1');
      await first.cluster.transact({ then: BULK });
      await second.cluster.get('a');
      for (const from of [1, 2, revision, revision + 1000]) {
        const changes = reader.watch({ key: 'a', from });
        await expect(changes.next()).rejects.toMatchObject(SKIPPED);
        expect(await changes.next()).toMatchObject({ done: true });
      }
    })(),
  );

  it(
    'without `from` throws if its guest was away for longer than the history reaches',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const { guest, tab } = await visit(tabs, await cluster.invite({ read: ['a'] }));
      const changes = guest.watch({ key: 'a' });
      await next(changes);
      tab.browser.isOffline = true;
      await tabs.sleep(20_000);
      for (const value of ['1', '2']) await cluster.put('a', value);
      await cluster.transact({ then: BULK });
      tab.browser.isOffline = false;
      await expect(changes.next()).rejects.toMatchObject(SKIPPED);
    }),
  );

  it(
    'misses no changes despite large writes to other keys, even across a restart',
    inTabs(async (tabs) => {
      const { cluster, tab } = await tabs.open();
      const onMissed = vi.fn();
      const changes = cluster.watch({ key: 'a' }, { onMissed });
      await next(changes);
      await Promise.all([cluster.put('a', '1'), cluster.put('a', '2'), cluster.transact({ then: BULK })]);
      expect([await next(changes), await next(changes)]).toMatchObject([{ value: '1' }, { value: '2' }]);
      const third = next(changes);
      await cluster.transact({ then: BULK });
      await cluster.put('b', '1');
      await tabs.sleep(2000);
      tab.worker?.crash();
      await tabs.until(() => cluster.status.phase === 'starting');
      await cluster.put('a', '3');
      expect(await third).toMatchObject({ value: '3' });
      expect(onMissed).not.toHaveBeenCalled();
    }),
  );

  it(
    'replays the local history without a quorum',
    inTabs(async (tabs) => {
      const [, { cluster, tab }] = await tabs.openThree();
      await cluster.put('a', '1');
      const { revision } = await cluster.put('a', '2');
      await cluster.get('a');
      tab.browser.isOffline = true;
      expect(await next(cluster.watch({ key: 'a', from: revision - 1 }))).toMatchObject({ value: '1' });
    }),
  );

  it.each([
    ['member', {}],
    ['member', { from: 1 }],
    ['guest', {}],
    ['guest', { from: 1 }],
  ])('of a %s with %j does not start with a key that a majority has deleted', (kind, start) =>
    inTabs(async (tabs) => {
      const [leader, , { cluster, tab }] = await tabs.openThree();
      const link = await leader.cluster.invite({ read: ['job/'] });
      await leader.cluster.transact({ then: [{ put: 'job/1', value: '1' }, ...BULK] });
      const reader: Reader =
        kind === 'member' ? cluster : (await visit(tabs, link, tabs.openTab(tab.browser))).guest;
      await tabs.sleep(11_000);
      tab.browser.isOffline = true;
      await leader.cluster.delete('job/1');
      const batch = next(reader.watch({ prefix: 'job/', ...start }, { batch: true }));
      await tabs.sleep(40_000);
      tab.browser.isOffline = false;
      expect(await batch).toMatchObject({ type: 'state', changes: [] });
    })(),
  );

  it(
    'in a joining tab waits for the data',
    inTabs(async (tabs) => {
      const host = await tabs.open();
      await host.cluster.put('a', '1');
      host.tab.browser.isOffline = true;
      const first = next((await tabs.open()).cluster.watch({ key: 'a' }));
      await tabs.sleep(5000);
      host.tab.browser.isOffline = false;
      expect(await first).toMatchObject({ value: '1' });
    }),
  );

  it(
    'rethrows an error from onMissed, and can be aborted from onMissed',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      await cluster.transact({ then: BULK });
      const throwing = cluster.watch(
        { prefix: '', from: 1 },
        {
          onMissed: () => {
            throw new Error('too late');
          },
        },
      );
      await expect(throwing.next()).rejects.toThrow('too late');
      expect(await throwing.next()).toMatchObject({ done: true });
      const abort = new AbortController();
      const aborting = cluster.watch(
        { prefix: 'none', from: 1 },
        { signal: abort.signal, onMissed: () => abort.abort() },
      );
      expect(await aborting.next()).toMatchObject({ done: true });
    }),
  );

  it(
    'throws when the node stops permanently',
    inTabs(async (tabs) => {
      const { cluster, tab } = await tabs.open();
      const changes = cluster.watch({ prefix: '' });
      tab.browser.clearSiteData();
      await expect(changes.next()).rejects.toMatchObject({ code: 'not-running' });
      expect(() => cluster.watch({ prefix: '' })).toThrow('deleted');
    }),
  );

  it(
    'rejects invalid arguments',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const wrong = [
        [{}, {}, 'key: expected'],
        [{ key: 'a', prefix: 'a' }, {}, 'not both'],
        [{ key: 'a', from: 0 }, {}, 'from: expected'],
        [{ key: 'a', from: 1.5 }, {}, 'from: expected'],
        [{ key: 'a', to: 1 }, {}, 'no "to"'],
        [{ key: 'a' }, { batches: true }, 'no "batches"'],
      ] as const;
      for (const [scope, options, problem] of wrong)
        expect(() => cluster.watch(scope as never, options as never)).toThrow(problem);
    }),
  );
});
