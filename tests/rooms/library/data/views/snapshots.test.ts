import { describe, expect, it, vi } from 'vitest';
import { z } from 'zod';
import { RESERVED } from '../../../../../src/core/kv/reserved.ts';
import { createLiveView } from '../../../../../src/rooms/library/data/views/live.ts';
import { createPredictingView } from '../../../../../src/rooms/library/data/views/predicting-view.ts';
import type { ViewCache } from '../../../../../src/rooms/library/data/views/view-cache.ts';
import { viewScopeOf, withSpareKeys } from '../../../../../src/rooms/library/data/views/view-scope.ts';
import type { CopyStanding } from '../../../../../src/node/contract/contract.ts';
import type { ItemView } from '../../../../../src/node/contract/item-view.ts';
import { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import { JSON_CODEC } from '../../../../../src/tab/api/codec.ts';
import type { LiveOptions, LiveView } from '../../../../../src/tab/api/types.ts';
import { itemOf, ScriptedData } from '../../../../support/scripted-data.ts';

type Open = <V>(data: ScriptedData<V>, options: object) => LiveView<V>;

const openPlain: Open = (data, options) => createLiveView(data, options as LiveOptions);
const openPredicting: Open = (data, given) => {
  const options = { ...given, predict: true } as LiveOptions;
  return createPredictingView(data, viewScopeOf(data, options), options);
};
const valuesOf = (view: LiveView<unknown>) => view.getSnapshot().entries.map(({ value }) => value);

function sendState<V>(data: ScriptedData<V>, revision: number, items: ItemView[], standing?: CopyStanding) {
  return data.send({ type: 'state', revision, items, ...(standing && { standing }) });
}

function sendChange<V>(data: ScriptedData<V>, revision: number, key: string, value: string | null) {
  return data.send({ type: 'changes', revision, changes: [{ key, value, revision, previous: null }] });
}

describe.each([
  ['a plain view', openPlain],
  ['a predicting view', openPredicting],
])('%s', (_, open) => {
  it('publishes each standing of its replica, but not a mere revision', async () => {
    const data = new ScriptedData();
    const view = open(data, { prefix: '' });
    const seen: unknown[] = [];
    view.subscribe(({ loaded, stale, revision }) => seen.push([loaded, stale, revision]));
    expect(data.feeds[0]?.scope).toEqual({ prefix: '', standing: 'early', takesState: true });
    await sendState(data, 1, [], 'early');
    await data.send({ type: 'changes', revision: 2, changes: [], standing: 'unconfirmed' });
    await data.send({ type: 'changes', revision: 3, changes: [] });
    await data.send({ type: 'changes', revision: 4, changes: [] });
    expect(seen).toEqual([
      [false, false, 0],
      [false, true, 1],
      [true, true, 2],
      [true, false, 3],
    ]);
  });

  it('applies its range to a whole prefix, and decodes only the items that enter it', async () => {
    const decode = vi.fn<(text: string) => string>((text) => text);
    const data = new ScriptedData({ codec: { decode, encode: String } });
    const view = open(data, { limit: 2, reverse: true });
    await sendState(data, 1, [itemOf('a'), itemOf('b'), itemOf('c')]);
    expect(valuesOf(view)).toEqual(['c1', 'b1']);
    await sendChange(data, 2, 'c', 'new');
    await sendChange(data, 3, 'b', null);
    expect([valuesOf(view), decode.mock.calls.flat().sort()]).toEqual([
      ['new', 'a1'],
      ['a1', 'b1', 'c1', 'new'],
    ]);
  });

  it('hides undecodable entries, and reports the first until it is repaired', async () => {
    const data = new ScriptedData({ codec: JSON_CODEC });
    const view = open(data, { prefix: '' });
    await sendState(data, 1, [itemOf('a', 1, '1'), itemOf('b', 1, '2'), itemOf('c')]);
    await sendChange(data, 2, 'b', 'no JSON');
    expect([valuesOf(view), view.getSnapshot().error?.message]).toEqual([
      [1],
      expect.stringContaining('"b"'),
    ]);
    await sendChange(data, 3, 'b', '3');
    await sendChange(data, 4, 'c', null);
    expect([valuesOf(view), view.getSnapshot().error]).toEqual([[1, 3], null]);
  });

  it('warns once of undecodable entries, and does not decode them again for other changes', async () => {
    const decode = vi.fn<(text: string) => unknown>((text) => JSON.parse(text));
    const log = vi.fn<() => void>();
    const data = new ScriptedData({ codec: { decode, encode: String }, log });
    open(data, { prefix: '' });
    await sendState(data, 1, [itemOf('a'), itemOf('b')]);
    await sendChange(data, 2, 'c', '1');
    expect(decode.mock.calls.flat()).toEqual(['a1', 'b1', '1']);
    expect(log.mock.calls).toEqual([
      ['warn', expect.stringMatching(/^A view hides.*first\.$/), { type: 'notice' }],
    ]);
  });

  it('does not show a key beyond its limit when the schemas change', async () => {
    const data = new ScriptedData();
    const view = open(data, { limit: 1 });
    await sendState(data, 1, [itemOf('a'), itemOf('b')]);
    data.replaceSchemas({ '': z.string().toUpperCase() });
    await data.pass();
    expect(valuesOf(view)).toEqual(['A1']);
  });

  it('counts an undecodable entry when it compares an older state with what it has shown', async () => {
    const data = new ScriptedData({ codec: JSON_CODEC });
    const old = open(data, { limit: 1 });
    await sendState(data, 5, [itemOf('a')]);
    const view = open(data, { limit: 2, replaces: old });
    await sendState(data, 4, [itemOf('a'), itemOf('b', 1, '7')], 'early');
    expect(valuesOf(view)).toEqual([7]);
  });

  it('freezes plain data at any depth, but not class instances', async () => {
    const value = { list: [{ date: new Date(0) }], none: null };
    const data = new ScriptedData({ codec: { decode: () => value, encode: () => '' } });
    Object.assign(value, { self: value });
    open(data, { key: 'a' });
    await sendState(data, 1, [itemOf('a')]);
    const parts = [value, value.list, value.list[0], value.list[0]?.date];
    expect(parts.map((part) => Object.isFrozen(part))).toEqual([true, true, true, false]);
  });

  it.each([{ prefix: '' }, { limit: 3 }])('of %j parses its entries with new schemas', async (options) => {
    const data = new ScriptedData({ schemas: { '': z.string().max(2) } });
    const view = open(data, options);
    const replace = async (schema: z.ZodType) => {
      data.replaceSchemas({ '': schema });
      await data.pass();
      return view.getSnapshot();
    };
    expect(await replace(z.string().max(2))).toBe(view.getSnapshot());
    await sendState(data, 1, [itemOf('a', 1, 'A'), itemOf('b', 1, 'b'), itemOf('c', 1, 'long')]);
    const before = view.getSnapshot();
    expect(await replace(z.string().max(3))).toBe(before);
    const after = await replace(z.string().toUpperCase());
    expect([valuesOf(view), after.error]).toEqual([['A', 'B', 'LONG'], null]);
    expect(after.entries[0]).toBe(before.entries[0]);
    expect((await replace(z.never())).entries).toEqual([]);
  });

  it('keeps the entries that it has inherited until it has its own, even if the schemas change', async () => {
    const data = new ScriptedData();
    const old = open(data, { prefix: '' });
    await sendState(data, 5, [itemOf('a'), itemOf('b'), itemOf('c')]);
    const view = open(data, { prefix: '', replaces: old });
    data.replaceSchemas({ b: z.string().toUpperCase() });
    await sendState(data, 4, [itemOf('a', 0), itemOf('b'), itemOf('x')], 'early');
    expect(valuesOf(view)).toEqual(['a1', 'b1', 'c1']);
    const inherited = view.getSnapshot().entries;
    await sendState(data, 4, [itemOf('a'), itemOf('b'), itemOf('c', 2, 'c1')]);
    const { entries } = view.getSnapshot();
    expect(entries).toEqual([itemOf('a'), itemOf('b', 1, 'B1'), itemOf('c', 2, 'c1')]);
    expect(entries[0]).toBe(inherited[0]);
  });

  it.each([
    [1, ['a1', 'b1']],
    [0, ['a1']],
  ])('shows an older state of a longer list only if it agrees (revision %i)', async (revision, values) => {
    const data = new ScriptedData();
    const old = open(data, { limit: 1 });
    await sendState(data, 5, [itemOf('a')]);
    const view = open(data, { limit: 2, replaces: old });
    await sendState(data, 4, [itemOf('a', revision), itemOf('b')], 'early');
    expect(valuesOf(view)).toEqual(values);
  });

  it.each([null, new ClusterError('not-running', 'failed', '')])('ends cleanly with %s', async (error) => {
    const data = new ScriptedData();
    const view = open(data, { prefix: '' });
    await sendState(data, 1, [itemOf('a')]);
    if (error === null) view.close();
    else data.end(error);
    await data.pass();
    expect([valuesOf(view), view.getSnapshot().error]).toEqual([['a1'], error]);
    expect([data.schemaListeners.size, data.views.isEmpty]).toEqual([0, true]);
  });
});

describe('a predicting view', () => {
  function put(data: ScriptedData, key: string, text: string | null) {
    const write = data.pendingWrites.create({ key }, () => text);
    data.pendingWrites.add(write);
    return write;
  }

  it.each([{ prefix: '' }, { limit: 2 }])('of %j shows a write at once, before any message', (options) => {
    const data = new ScriptedData();
    const listener = vi.fn<() => void>();
    openPredicting(data, options).subscribe(listener);
    expect(listener.mock.lastCall).toMatchObject([{ pending: false }]);
    put(data, 'a', 'x');
    expect(listener.mock.lastCall).toMatchObject([
      { loaded: false, stale: false, pending: true, entries: [{ value: 'x', pending: true }] },
    ]);
  });

  it('is pending while it deletes an absent key', async () => {
    const data = new ScriptedData();
    const view = openPredicting(data, { prefix: '' });
    await sendState(data, 1, []);
    const write = put(data, 'a', null);
    expect(view.getSnapshot()).toMatchObject({ pending: true });
    data.pendingWrites.delete(write);
    expect(view.getSnapshot()).toMatchObject({ pending: false });
  });

  it('shows a pending key once its window reaches it', async () => {
    const data = new ScriptedData();
    const view = openPredicting(data, { limit: 1 });
    await sendState(
      data,
      1,
      Array.from({ length: 33 }, (_, at) => itemOf(`a${at}`)),
    );
    put(data, 'z', 'x');
    await sendState(data, 2, []);
    expect(valuesOf(view)).toEqual(['x']);
  });

  it('includes the writes until it is closed, and no later one', async () => {
    const data = new ScriptedData();
    const view = openPredicting(data, { prefix: '' });
    await sendState(data, 1, []);
    const writes = ['a', 'b', 'c', 'd', 'e'].map((key) => put(data, key, key));
    view.close();
    for (const write of writes) data.pendingWrites.delete(write);
    await data.pass();
    expect(valuesOf(view)).toEqual(['a', 'b', 'c', 'd', 'e']);
  });

  it('does not mistake its empty mirror for an empty range', async () => {
    const data = new ScriptedData();
    const old = openPredicting(data, { to: 'm' });
    await sendState(data, 5, [itemOf('a')]);
    const view = openPredicting(data, { from: 'm', replaces: old });
    put(data, 'x', 'x');
    expect(valuesOf(view)).toEqual(['a1']);
  });
});

describe('a guest’s view', () => {
  function setUp() {
    const save = vi.fn<ViewCache['save']>();
    const cache = { load: () => ({ revision: 1, items: [itemOf('a')] }), save };
    return { data: new ScriptedData(), cache, save };
  }

  it('starts from the cache, and saves only states that have loaded', async () => {
    const { data, cache, save } = setUp();
    const view = createLiveView(data, { prefix: '' }, cache);
    expect(view.getSnapshot()).toStrictEqual({
      loaded: false,
      stale: true,
      revision: 1,
      entries: [itemOf('a')],
      error: null,
    });
    await sendState(data, 2, [], 'early');
    await sendState(data, 3, [itemOf('b')]);
    expect(save.mock.calls).toMatchObject([[{ prefix: '' }, { revision: 3, items: [itemOf('b')] }]]);
  });

  it('shows no cached entries after the connection has failed for good', () => {
    const { data, cache } = setUp();
    data.calls.setNode(null, { code: 'closed', outcome: 'failed', reason: '' });
    expect(valuesOf(createLiveView(data, { prefix: '' }, cache))).toEqual([]);
  });

  it('is not pending once it has a state, even if the view that it replaced was', async () => {
    const { data } = setUp();
    const old = openPredicting(data, { prefix: '' });
    data.pendingWrites.add(data.pendingWrites.create({ key: 'a' }, () => 'x'));
    const view = openPlain(data, { prefix: '', predict: true, replaces: old });
    await sendState(data, 1, []);
    expect(view.getSnapshot()).toMatchObject({ pending: false });
  });
});

describe('the options of a view', () => {
  const scopeOf = (options: object) => viewScopeOf(new ScriptedData(), options as LiveOptions);
  const method = () => undefined;

  it.each<[object, string]>([
    [{ prefix: '', order: 1 }, 'live: '],
    [{ prefix: '', predict: 1 }, 'predict: expected true or false'],
    [{ prefix: '', replaces: null }, 'replaces: expected a view'],
    [{ prefix: '', replaces: { getSnapshot: method } }, 'replaces: expected a view'],
    [{ prefix: '', replaces: { close: method } }, 'replaces: expected a view'],
    [{ key: 'a', reverse: false }, '"key" cannot be combined with "reverse"'],
    [{ from: RESERVED }, 'cannot start at a reserved key'],
  ])('%j are invalid', (options, message) => {
    expect(() => scopeOf(options)).toThrow(message);
  });

  it('select the keys to watch', () => {
    expect(scopeOf({ key: 'a' })).toEqual({ scope: { key: 'a' }, range: null });
    const window = { from: 'ab1', to: 'ab5' };
    expect(scopeOf(window)).toMatchObject({ scope: { prefix: 'ab', window }, range: window });
    expect(scopeOf({ ...window, prefix: 'a' }).scope).toMatchObject({ prefix: 'a' });
  });

  it.each([
    [1, 33],
    [50, 100],
    [Number.MAX_SAFE_INTEGER, Number.MAX_SAFE_INTEGER],
  ])('with the limit %i watch %i keys for predictions', (limit, watched) => {
    expect(withSpareKeys(scopeOf({ limit }))).toMatchObject({
      scope: { window: { limit: watched } },
      range: { limit },
    });
  });
});
