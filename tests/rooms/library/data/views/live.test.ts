import { runInNewContext } from 'node:vm';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import type { Snapshot } from '../../../../../src/tab/api/types.ts';
import { inTabs } from '../../../../support/sim-tabs.ts';

describe('a live view', () => {
  it(
    'distinguishes loading from empty, is frozen, and reuses unchanged entries across a node restart',
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      const cluster = await tab.openCluster<number[]>({ app: 'test', codec: 'json' });
      const { getSnapshot, subscribe, close } = cluster.live({ prefix: 'k/' });
      const seen: Snapshot<number[]>[] = [];
      subscribe((snapshot) => seen.push(snapshot));
      await tabs.until(() => getSnapshot().loaded);
      expect(seen).toMatchObject([
        { loaded: false, stale: false, entries: [] },
        { loaded: true, stale: false, entries: [] },
      ]);

      await cluster.put('k/b', [1]);
      const [b] = getSnapshot().entries;
      expect([getSnapshot(), getSnapshot().entries, b, b?.value].every(Object.isFrozen)).toBe(true);
      await cluster.put('other', [0]);
      await cluster.delete('k/absent');
      expect(seen).toHaveLength(3);
      tab.browser.storage.close();
      await tabs.sleep(2000);
      await cluster.put('k/a', [2]);
      await cluster.put('k/a', [3]);
      expect(getSnapshot().entries).toEqual(await cluster.entries({ prefix: 'k/' }));
      expect(getSnapshot().entries[1]).toBe(b);

      close();
      await cluster.put('k/c', [4]);
      expect(seen.at(-1)?.entries).toHaveLength(2);
    }),
  );

  it.each([
    ['a follower', 1, {}],
    ['a learner', 3, {}],
    ['an observer', 3, { limits: { maxMembers: 3 } }],
  ] as const)('on %s reflects each of that tab’s writes, as do local reads', (_, at, options) =>
    inTabs(
      async (tabs) => {
        const { cluster } = (await tabs.gather('abcd'))[at];
        const view = cluster.live({ key: 'k' });
        for (let number = 0; number < 100; number += 1) {
          await cluster.put('k', `${number}`);
          expect(view.getSnapshot().entries[0]?.value).toBe(`${number}`);
          await cluster.put('unwatched', `${number}`);
          expect((await cluster.get('unwatched', { consistency: 'local' }))?.value).toBe(`${number}`);
        }
      },
      { portMs: [0, 10], ...options },
    )(),
  );

  it(
    'keeps its snapshot when it is closed',
    inTabs(async (tabs) => {
      const view = (await tabs.open()).cluster.live({ key: 'k' });
      await tabs.until(() => view.getSnapshot().loaded);
      const before = view.getSnapshot();
      view.close();
      await tabs.sleep(100);
      expect(view.getSnapshot()).toBe(before);
    }),
  );

  it(
    'reports when its node has stopped',
    inTabs(async (tabs) => {
      const { tab, cluster } = await tabs.open();
      const view = cluster.live({ prefix: '' });
      tab.browser.clearSiteData();
      await tabs.until(() => view.getSnapshot().error !== null);
      expect([view, cluster.live({ key: 'k' })].map((each) => each.getSnapshot().error?.code)).toEqual([
        'not-running',
        'not-running',
      ]);
      await expect(cluster.ready()).rejects.toMatchObject({ code: 'not-running' });
    }),
  );
});

describe.each([
  ['zod', z.object({ guest: z.string() })],
  ['valibot', v.object({ guest: v.string() })],
])('a %s schema', (_, seat) => {
  it(
    'validates writes and reads of its prefix',
    inTabs(async (tabs) => {
      const tab = tabs.openTab();
      const schemas = {
        'seat/': seat,
        'seat/count': z.number(),
        'slow/': z.string().refine(() => Promise.resolve(true)),
      };
      const cluster = await tab.openCluster({ app: 'test', codec: 'json', schemas });
      await cluster.put('seat/1', { guest: 'Ada', extra: 1 } as never);
      await cluster.put('seat/count', 1);
      const bad = { guest: 7 } as never;
      const writes = [
        cluster.put('seat/2', bad),
        cluster.update('seat/2', () => bad),
        cluster.presence('seat').set(bad),
      ];
      for (const write of await Promise.allSettled(writes))
        expect(write).toMatchObject({
          reason: { code: 'invalid', message: expect.stringContaining('value.guest: ') as string },
        });
      await expect(cluster.put('slow/1', 'v')).rejects.toThrow('asynchronous');

      const loose = await tab.openCluster<unknown>({ app: 'test', codec: 'json' });
      await loose.put('seat/3', 'not an object');
      await expect(cluster.get('seat/3')).rejects.toMatchObject({ code: 'undecodable' });
      const view = cluster.live({ prefix: 'seat/' });
      await tabs.until(() => view.getSnapshot().loaded);
      expect(view.getSnapshot().entries.map(({ value }) => value)).toEqual([{ guest: 'Ada' }, 1]);
      expect(view.getSnapshot().error?.code).toBe('undecodable');
      await cluster.delete('seat/3');
      expect(view.getSnapshot().error).toBeNull();
    }),
  );
});

it(
  'the bytes codec preserves every byte, and rejects other types',
  inTabs(async (tabs) => {
    const cluster = await tabs.openTab().openCluster<Uint8Array>({ app: 'test', codec: 'bytes' });
    for (const length of [0, 1, 256, 49_152]) {
      const bytes = Uint8Array.from({ length }, (_, at) => at);
      await cluster.put('k', bytes);
      expect((await cluster.get('k'))?.value).toEqual(bytes);
    }
    await expect(cluster.put('k', 'text' as never)).rejects.toThrow('expected a Uint8Array');
  }),
);

it(
  'the bytes codec accepts a Buffer of another realm, as in Jest',
  inTabs(async (tabs) => {
    const cluster = await tabs.openTab().openCluster<Uint8Array>({ app: 'test', codec: 'bytes' });
    const foreign = runInNewContext('new (class Buffer extends Uint8Array {})([1, 2, 3])') as Uint8Array;
    await cluster.put('k', foreign.subarray(1));
    expect((await cluster.get('k'))?.value).toEqual(Uint8Array.of(2, 3));
  }),
);

it(
  'the bytes codec rejects an array whose buffer was transferred, and keeps the stored value',
  inTabs(async (tabs) => {
    const cluster = await tabs.openTab().openCluster<Uint8Array>({ app: 'test', codec: 'bytes' });
    const bytes = Uint8Array.of(1, 2);
    await cluster.put('k', bytes);
    structuredClone(bytes, { transfer: [bytes.buffer] });
    await expect(cluster.put('k', bytes)).rejects.toMatchObject({ code: 'invalid' });
    expect((await cluster.get('k'))?.value).toEqual(Uint8Array.of(1, 2));
  }),
);
