import { describe, expect, it, vi } from 'vitest';
import type { LiveView, Snapshot } from '../../../../../src/tab/api/types.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

const keysOf = (view: LiveView<string>): string[] => view.getSnapshot().entries.map(({ key }) => key);

describe('a view', () => {
  it(
    'does not subscribe a listener that throws on its first call',
    inTabs(async (tabs) => {
      const [{ cluster }] = await tabs.gather('a');
      const presence = cluster.presence('people');
      const listener = vi.fn(() => {
        throw new Error('no such element');
      });
      for (const view of [cluster.live({ prefix: 'k/' }), presence, cluster.liveInvitations()])
        expect(() => view.subscribe(listener)).toThrow('no such element');
      await Promise.all([cluster.put('k/a', '1'), presence.set('here'), cluster.invite({ read: ['k/'] })]);
      await tabs.sleep(1000);
      expect(listener).toHaveBeenCalledTimes(3);
    }),
  );

  it(
    'matches a direct read after each kind of change, including revisions and versions',
    inTabs(async (tabs) => {
      const [, { cluster }] = await tabs.openThree();
      await cluster.put('k/m', 'loaded');
      const view = cluster.live({ prefix: 'k/' });
      const changes = [
        () => cluster.put('k/z', '1'),
        () => cluster.put('k/a', '1'),
        () => cluster.put('k/m', 'changed'),
        () => cluster.put('k/m', 'changed'),
        () => cluster.delete('k/m'),
        () => cluster.put('k/m', 'again'),
        () => cluster.transact({ then: [{ put: 'other', value: '' }, { delete: 'k/z' }] }),
        () => cluster.delete({ prefix: 'k' }),
      ];
      for (const change of changes) {
        const { revision } = await change();
        const shown = view.getSnapshot();
        const entries = await cluster.entries({ prefix: 'k/' });
        expect(shown).toEqual({ loaded: true, stale: false, revision, entries, error: null });
      }
    }),
  );

  it(
    'drops the keys that were deleted while its node was down',
    inTabs(async (tabs) => {
      const [a, , c] = await tabs.openThree();
      for (const key of ['k/gone', 'k/kept', 'k/set']) await a.cluster.put(key, 'same');
      const view = c.cluster.live({ prefix: 'k/' });
      await tabs.until(() => keysOf(view).length === 3);
      const [, kept] = view.getSnapshot().entries;
      c.tab.worker?.crash();
      await a.cluster.transact({ then: [{ delete: 'k/gone' }, { put: 'k/set', value: 'same' }] });
      await tabs.until(() => keysOf(view).length === 2);
      expect(view.getSnapshot().entries).toEqual(await a.cluster.entries());
      expect(view.getSnapshot().entries[0]).toBe(kept);
    }),
  );

  it(
    'delays a write by at most one message, whether it covers the key, does not, or is closed',
    inTabs(async (tabs) => {
      const [{ cluster }] = await tabs.openThree();
      const view = cluster.live({ key: 'k' });
      const timeOf = async (write: Promise<unknown>): Promise<number> => {
        const began = tabs.time.now;
        await write;
        return tabs.time.now - began;
      };
      const times = [];
      for (const key of ['k', 'k2', 'other']) times.push(await timeOf(cluster.put(key, 'v')));
      times.push(await timeOf(cluster.delete('k2')), await timeOf(cluster.delete('k2')));
      const inFlight = timeOf(cluster.put('k', 'closing'));
      view.close();
      times.push(await inFlight, await timeOf(cluster.put('k', 'closed')));
      expect(Math.max(...times)).toBeLessThan(500);
    }),
  );

  it(
    'is frozen before it has loaded, and rejects an unknown option',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const loading = cluster.live({ prefix: '' }).getSnapshot();
      expect(loading).toEqual({ loaded: false, stale: false, revision: 0, entries: [], error: null });
      expect([loading, loading.entries].every(Object.isFrozen)).toBe(true);
      expect(() => cluster.live({ key: 'k', from: 1 } as never)).toThrow(/^live: .*"from"/);
    }),
  );

  it(
    'freezes nested JSON, and leaves bytes as they are',
    inTabs(async (tabs) => {
      const json = await tabs.openTab().openCluster<{ list: object[] }>({ app: 'test', codec: 'json' });
      const objects = json.live({ key: 'k' });
      await json.put('k', { list: [{}] });
      const value = objects.getSnapshot().entries[0]?.value;
      expect([value, value?.list, value?.list[0]].map((each) => each && Object.isFrozen(each))).toEqual([
        true,
        true,
        true,
      ]);

      const binary = await tabs.openTab().openCluster<Uint8Array>({ app: 'test', codec: 'bytes' });
      const bytes = binary.live({ key: 'k' });
      await binary.put('k', Uint8Array.of(1));
      expect(bytes.getSnapshot()).toMatchObject({ entries: [{ value: Uint8Array.of(1) }], error: null });
    }),
  );
});

describe('a view’s listeners', () => {
  it(
    'are separate subscriptions, even with the same function',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const view = cluster.live({ key: 'k' });
      await cluster.put('k', 'first');
      const seen: (string | undefined)[] = [];
      const listener = ({ entries }: Snapshot<string>): number => seen.push(entries[0]?.value);
      const one = view.subscribe(listener);
      const other = view.subscribe(listener);
      await cluster.put('k', 'both');
      one();
      await cluster.put('k', 'one');
      other();
      await cluster.put('k', 'none');
      expect(seen).toEqual(['first', 'first', 'both', 'both', 'one']);
    }),
  );

  it(
    'may add and remove each other during a change',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      const view = cluster.live({ key: 'k' });
      await tabs.until(() => view.getSnapshot().loaded);
      const calls: string[] = [];
      view.subscribe(({ entries }) => {
        if (entries.length === 0) return;
        unsubscribe();
        view.subscribe(() => calls.push('added'));
      });
      const unsubscribe = view.subscribe(({ entries }) => entries.length > 0 && calls.push('removed'));
      await cluster.put('k', 'v');
      expect(calls).toEqual(['added']);
    }),
  );
});
