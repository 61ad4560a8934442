import { describe, expect, it } from 'vitest';
import { rangeOfPrefix } from '../../../../../src/core/kv/range.ts';
import { RESERVED } from '../../../../../src/core/kv/reserved.ts';
import type { Cluster, LiveView } from '../../../../../src/rooms/library/index.ts';
import type { SimTab } from '../../../../../src/rooms/simulated-browser/tab.ts';
import { add, openWith, type Tx } from '../../../../support/sim-actions.ts';
import { rawGuest, visit, visitWith } from '../../../../support/sim-guests.ts';
import { inTabs, type SimTabs } from '../../../../support/sim-tabs.ts';
import { frameOf, framesIn, VIEW_KINDS } from '../../../../support/view-frames.ts';

const keyOf = (number: number): string => `t/${String(number).padStart(6, '0')}`;

async function fill(room: Cluster, from: number, to: number): Promise<void> {
  for (let start = from; start < to; start += 128) {
    const numbers = Array.from({ length: Math.min(128, to - start) }, (_, at) => start + at);
    await room.transact({ then: numbers.map((number) => ({ put: keyOf(number), value: `${number}` })) });
  }
}

const untilLoaded = (tabs: SimTabs, view: LiveView<unknown>): Promise<void> =>
  tabs.until(() => view.getSnapshot().loaded && !view.getSnapshot().stale);

/** Returns a function that counts the keys that the tab's watches have delivered since its last call. */
function countKeys(tab: SimTab): () => number {
  const messages: unknown[] = [];
  tab.stallPorts(0, (_, message) => {
    const type = (message as { type?: unknown } | null)?.type;
    if (type === 'state' || type === 'changes') messages.push(message);
    return false;
  });
  return () => JSON.stringify(messages.splice(0)).split('"key":"t/').length - 1;
}

describe.each(VIEW_KINDS)('%s with a range', (kind, live) => {
  it.each([
    ['member', 200],
    ['member', 2000],
    ['guest', 2000],
  ])('sends a %s only the requested window out of %i keys', (role, size) =>
    inTabs(async (tabs) => {
      const { tab, cluster } = await tabs.open();
      await fill(cluster, 0, size);
      const { guest } = await visit(tabs, await cluster.invite({ read: ['t/'] }));
      const delivered = countKeys(tab);
      const costOf = async (work: Promise<unknown>): Promise<number> => {
        await work;
        await tabs.sleep(500);
        return delivered();
      };
      const range = { prefix: 't/', limit: 50, reverse: true };
      const view = role === 'guest' ? live(guest, range) : live(cluster, range);
      const watched = kind === 'a view' ? 50 : 100;
      expect(await costOf(untilLoaded(tabs, view))).toBe(watched);
      const [newest] = view.getSnapshot().entries;
      expect(await costOf(fill(cluster, 0, 50))).toBe(0);
      expect(await costOf(cluster.delete(keyOf(size - 2)))).toBe(2);
      expect(await costOf(cluster.put(keyOf(size), '1'))).toBe(1);
      expect(view.getSnapshot().entries[1]).toBe(newest);
      expect(await costOf(fill(cluster, size, size + 128))).toBe(watched);
      expect(view.getSnapshot().entries).toHaveLength(50);
    })(),
  );

  it(
    'has its own entry in the guest cache',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      await fill(cluster, 1, 100);
      const link = await cluster.invite({ read: ['t/'] });
      const ranges = [
        { prefix: 't/', limit: 2 },
        { prefix: 't/', limit: 2, reverse: true },
        { from: keyOf(7), to: keyOf(9) },
      ];
      const first = await visit(tabs, link, undefined, { cache: true });
      for (const range of ranges) await untilLoaded(tabs, live(first.guest, range));
      await first.guest.close();
      const { guest } = await visit(tabs, link, first.tab, { cache: true });
      const frames = [...ranges, { prefix: 't/' }].map((range) => frameOf(live(guest, range).getSnapshot()));
      expect(frames).toEqual(['stale 1 2', 'stale 99 98', 'stale 7 8', '']);
    }),
  );

  it(
    'shows a guest only what it may read',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      // These keys precede every presence entry, and must not count towards the limit.
      await cluster.put('people/!/secret', '1');
      await cluster.put('people/!', '3');
      await cluster.presence('people').set('2');
      const { guest } = await visit(tabs, await cluster.invite({ read: ['t/'], presence: ['people'] }));
      const views = [live(guest, { prefix: 'people/', limit: 1 }), live(guest, { from: 't/' })];
      await tabs.sleep(3000);
      expect(views.map((view) => frameOf(view.getSnapshot()))).toEqual(['loaded 2', 'forbidden']);
    }),
  );

  it(
    'rejects invalid options',
    inTabs(async (tabs) => {
      const { cluster } = await tabs.open();
      for (const options of [
        {},
        { key: 'a', limit: 1 },
        { limit: 0 },
        { prefix: '', from: 1 },
        { from: RESERVED },
      ])
        expect(() => live(cluster, options as never)).toThrow(expect.objectContaining({ code: 'invalid' }));
    }),
  );
});

it(
  'a member ignores a window that covers keys the guest may not read',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    await cluster.put('people/a/secret', '1');
    const { stream, received } = await rawGuest(
      tabs,
      await cluster.invite({ read: ['t/'], presence: ['people'] }),
    );
    const window = { ...rangeOfPrefix('people/'), limit: 1 };
    stream.send({ type: 'watch', id: 1, scope: { prefix: 't/' }, window });
    stream.send({
      type: 'watch',
      id: 2,
      scope: { key: 't/' },
      also: [{ prefix: 'people/' }],
      windows: [window],
    });
    await tabs.until(() => received.filter(({ type }) => type === 'watch').length === 2);
    expect(JSON.stringify(received)).not.toMatch(/secret|windows/);
  }),
);

it(
  'a member ignores a guest’s window that lies outside the watched prefix',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    for (const key of ['a/1', 'b/1']) await cluster.put(key, '1');
    const { stream, received } = await rawGuest(tabs, await cluster.invite({ read: [''] }));
    stream.send({ type: 'watch', id: 1, scope: { prefix: 'a/' }, window: rangeOfPrefix('b/') });
    await tabs.until(() => received.some(({ type }) => type === 'watch'));
    expect(JSON.stringify(received).match(/[ab]\/1/g)).toEqual(['a/1']);
  }),
);

it(
  'overlapping action views receive their shared keys once',
  inTabs(async (tabs) => {
    const { tab, cluster, live } = await openWith(tabs, { version: 1, actions: { add } });
    await fill(cluster as Cluster, 0, 10);
    await tabs.sleep(500);
    const delivered = countKeys(tab);
    const views = [2, 0, 4].map((first) => live({ from: keyOf(first), to: keyOf(first + 3) }));
    for (const view of views) await untilLoaded(tabs, view);
    expect(views.map((view) => frameOf(view.getSnapshot()))).toEqual([
      'loaded 2 3 4',
      'loaded 0 1 2',
      'loaded 4 5 6',
    ]);
    expect(delivered()).toBe(7);
  }),
);

it(
  'predicted writes move keys into and out of a window at once',
  inTabs(async (tabs) => {
    const { cluster } = await tabs.open();
    await fill(cluster, 1, 200);
    const view = cluster.live({ prefix: 't/', limit: 2, predict: true });
    await untilLoaded(tabs, view);
    const during = async (write: Promise<unknown>): Promise<[string, boolean]> => {
      const snapshot = view.getSnapshot();
      await write;
      return [frameOf(snapshot), snapshot.pending];
    };
    expect(await during(cluster.delete(keyOf(1)))).toEqual(['loaded 2 3', true]);
    expect(await during(cluster.put(keyOf(0), 'new'))).toEqual(['loaded new 2', true]);
    expect(await during(cluster.put(keyOf(3), 'beyond'))).toEqual(['loaded new 2', false]);
    // The view does not know what follows so many keys.
    expect(await during(cluster.delete({ prefix: 't/0000' }))).toEqual(['loaded new 2', true]);
    expect(frameOf(view.getSnapshot())).toBe('loaded 100 101');
  }),
);

it(
  'an action that reads within a window is predicted without a round trip',
  inTabs(async (tabs) => {
    const serveNext = async (tx: Tx): Promise<void> => {
      for (const { key } of await tx.entries({ prefix: 't/', limit: 1 })) tx.delete(key);
      await add(tx, keyOf(3), 100);
    };
    const options = { version: 1, actions: { serveNext } };
    const { cluster } = await openWith(tabs, options);
    await fill(cluster as Cluster, 1, 100);
    const guest = await visitWith(
      tabs,
      await cluster.invite({ read: ['t/'], actions: ['serveNext'] }),
      options,
    );
    const view = guest.live({ prefix: 't/', limit: 2 });
    await untilLoaded(tabs, view);
    const frames = framesIn(view);
    const call = guest.run('serveNext');
    await tabs.sleep(0);
    expect(frames).toEqual(['loaded 1 2', 'loaded 2 103']);
    await call;
    expect(frames).toEqual(['loaded 1 2', 'loaded 2 103', 'loaded 2 103']);
  }),
);
