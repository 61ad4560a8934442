import { describe, expect, it, vi } from 'vitest';
import { rangeOfPrefix, type KeyRange } from '../../../../../src/core/kv/range.ts';
import { Mirror, type MirrorListener } from '../../../../../src/rooms/library/data/views/mirror.ts';
import type { WatchMessage, WatchScope } from '../../../../../src/node/contract/contract.ts';
import type { ItemView } from '../../../../../src/node/contract/item-view.ts';
import { sleep } from '../../../../../src/shared/base/clock.ts';
import { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import { itemOf, observe, ScriptedData } from '../../../../support/scripted-data.ts';

type Extras = Pick<WatchMessage, 'also' | 'windows' | 'standing' | 'replacesAlso' | 'changedKeys'>;

const itemsOf = (...keys: string[]) => keys.map((key) => itemOf(key));
const first = (limit: number, prefix = 'a'): KeyRange => ({ ...rangeOfPrefix(prefix), limit });

function setUp(scope: WatchScope = { prefix: 'a' }, listener?: Partial<MirrorListener>) {
  const data = new ScriptedData();
  const onMessage = vi.fn<MirrorListener['onMessage']>();
  const onEnd = vi.fn<MirrorListener['onEnd']>();
  const mirror = new Mirror(data, scope, { onMessage, onEnd, ...listener });
  const state = (revision: number, items: ItemView[], extras?: Extras) =>
    data.send({ type: 'state', revision, items, ...extras });
  const change = (revision: number, values: Record<string, string | null> = {}, extras?: Extras) => {
    const changes = Object.entries(values).map(([key, value]) => ({ key, value, revision, previous: null }));
    return data.send({ type: 'changes', revision, changes, ...extras });
  };
  const keys = () => [...mirror.items.keys()].sort();
  const delays = (key: string) => data.views.containing({ key }).size > 0;
  return { data, mirror, onMessage, onEnd, state, change, keys, delays };
}

describe('a mirror', () => {
  it('counts versions, and reports the previous item of each changed key', async () => {
    const { mirror, state, change } = setUp();
    expect([mirror.scopes, mirror.wasReplaced, mirror.revision]).toEqual([[], false, 0]);
    await state(1, itemsOf('a1', 'a2', 'a3'));
    expect([mirror.scopes, mirror.wasReplaced]).toEqual([[{ prefix: 'a' }], true]);
    await change(5, { a1: 'new', a2: null, a4: 'added' }, { changedKeys: ['a1', 'z'] });
    expect(mirror.stateOf({ prefix: 'a' })).toEqual({
      revision: 5,
      items: [
        { key: 'a1', value: 'new', revision: 5, createdRevision: 1, version: 2 },
        itemOf('a3'),
        itemOf('a4', 5, 'added'),
      ],
    });
    expect([...mirror.changed]).toEqual([
      ['a1', itemOf('a1')],
      ['a2', itemOf('a2')],
      ['a4', undefined],
    ]);
    expect([mirror.wasReplaced, mirror.changedInRoom]).toEqual([false, ['a1', 'z']]);
    expect([mirror.keysIn({ key: 'a3' }), mirror.keysIn({ key: 'a2' })]).toEqual([['a3'], []]);
    expect(mirror.keysIn({ prefix: 'a', window: first(2) })).toEqual(['a1', 'a3']);
  });

  it('keeps the unchanged items when a state replaces its keys', async () => {
    const { mirror, state, keys } = setUp();
    await state(1, itemsOf('a1', 'a2', 'a3'));
    const kept = mirror.items.get('a1');
    await state(2, [itemOf('a1'), itemOf('a2', 2)]);
    expect(mirror.items.get('a1')).toBe(kept);
    expect([keys(), mirror.items.get('a2')]).toEqual([['a1', 'a2'], itemOf('a2', 2)]);
  });

  it('lowers its revision only for a whole state', async () => {
    const { mirror, state, change } = setUp();
    await state(9, []);
    await change(4);
    expect(mirror.revision).toBe(9);
    await state(4, []);
    expect(mirror.revision).toBe(4);
  });

  it('tells its listener whether more than the revision has changed', async () => {
    const { mirror, state, change, onMessage } = setUp();
    mirror.startWith({ revision: 1, items: itemsOf('a1') });
    expect([mirror.standing, mirror.revision, mirror.items.size]).toEqual(['early', 1, 1]);
    await state(1, [], { standing: 'early' });
    await change(2, {}, { standing: 'early' });
    await change(2);
    await change(3);
    await change(4, { a1: 'x' });
    await change(4, {}, { also: { scopes: [], items: [] } });
    expect(onMessage.mock.calls.flat()).toEqual([true, true, false, true, false, true, true]);
  });

  it('stores the keys of its listener’s table only there', async () => {
    const table = Object.assign(new Map<string, ItemView>(), { prefix: 'at' });
    const { mirror, state, change, keys } = setUp({ prefix: 'a' }, { table });
    await state(1, itemsOf('a1', 'at1', 'at2'));
    await change(2, { at1: null, at3: 'x' });
    expect([keys(), [...table.keys()], mirror.changed.size]).toEqual([['a1'], ['at2', 'at3'], 0]);
    await state(3, itemsOf('at4'));
    expect([...table.keys()]).toEqual(['at4']);
  });

  it('ends at once if the cluster has failed', async () => {
    const data = new ScriptedData();
    const onEnd = vi.fn<MirrorListener['onEnd']>();
    data.calls.setNode(null, { code: 'closed', outcome: 'failed', reason: '' });
    const mirror = new Mirror(data, { key: 'a' }, { onMessage: () => undefined, onEnd });
    await data.pass();
    expect([onEnd.mock.calls, mirror.scopes]).toMatchObject([[[{ code: 'closed' }]], []]);
    expect([data.views.isEmpty, data.feeds[0]?.responses]).toEqual([true, ['end']]);
  });
});

describe('a write that waits for a mirror', () => {
  it('asks for its revision, and continues once the listener shows it', async () => {
    const { data, state, change, onMessage } = setUp();
    await state(1, []);
    const [four, five] = [4, 5].map((revision) => observe(data.untilShown([{ key: 'a1' }], revision)));
    expect(data.feeds[0]?.responses).toEqual(['more', { reach: 4 }, { reach: 5 }]);
    onMessage.mockImplementation(() => sleep(data.clock, 10));
    await change(4);
    expect(four?.state).toBe('pending');
    await data.pass(10);
    expect([four?.state, five?.state, data.clock.pendingTimers]).toEqual(['resolved', 'pending', 1]);
  });

  it('does not wait for a revision that is shown, unless the state is early', async () => {
    const { data, state, change } = setUp();
    await state(1, [], { standing: 'early' });
    const early = observe(data.untilShown([{ key: 'a1' }], 1));
    await change(1, {}, { standing: 'early' });
    expect(early.state).toBe('pending');
    await change(1, {}, { standing: 'unconfirmed' });
    const shown = observe(data.untilShown([{ key: 'a1' }], 1));
    await data.pass();
    expect([early.state, shown.state]).toEqual(['resolved', 'resolved']);
  });

  it('gives up after its time limit', async () => {
    const { data } = setUp();
    const write = observe(data.untilShown([{ key: 'a1' }], 1));
    await data.pass(4999);
    expect(write.state).toBe('pending');
    await data.pass(1);
    expect(write.state).toBe('resolved');
  });

  it.each([null, new ClusterError('not-running', 'failed', '')])(
    'continues when the mirror ends with %s',
    async (error) => {
      const { data, state, onEnd } = setUp();
      await state(1, [], { also: { scopes: [{ key: 'b' }], items: [] } });
      const write = observe(data.untilShown([{ key: 'b' }], 2));
      data.end(error);
      await data.pass();
      expect([write.state, onEnd.mock.calls]).toEqual(['resolved', [[error]]]);
      expect([data.views.isEmpty, data.clock.pendingTimers]).toEqual([true, 0]);
    },
  );
});

describe('a mirror’s additional scopes', () => {
  const b = { prefix: 'b' };
  const c = { key: 'c' };

  it('arrive with their keys, and leave with those that no other scope covers', async () => {
    const { mirror, state, change, keys, delays } = setUp();
    await state(1, itemsOf('a1'));
    expect(mirror.has(b)).toBe(false);
    await change(1, {}, { also: { scopes: [b, c], items: itemsOf('b1', 'b2', 'c') } });
    expect([keys(), mirror.has(b), delays('b1')]).toEqual([['a1', 'b1', 'b2', 'c'], true, true]);
    await change(2, {}, { also: { scopes: [{ key: 'b2' }, c], items: [] } });
    expect([keys(), mirror.has(b), mirror.has(c)]).toEqual([['a1', 'b2', 'c'], false, true]);
    expect(['a1', 'b1', 'b2', 'c'].map(delays)).toEqual([true, false, true, true]);
    expect(['a9', 'b1', 'b2'].map((key) => mirror.follows(key))).toEqual([true, false, true]);
  });

  it('need only one window to answer a read', async () => {
    const { mirror, state } = setUp();
    const windows = { bounds: [{ from: 'b', to: 'c' }], items: [] };
    await state(1, [], { also: { scopes: [{ ...b, window: first(1, 'b') }], items: [] }, windows });
    expect([mirror.has(b), mirror.has({ ...b, window: first(5, 'b1') })]).toEqual([false, true]);
  });

  it('leave no key behind if one was added and removed between two messages', async () => {
    const { state, change, keys } = setUp();
    await state(1, []);
    await change(2, { a1: 'x', b1: 'x' }, { also: { scopes: [], items: [] } });
    expect(keys()).toEqual(['a1']);
  });

  it('lose their old keys if a message replaces them', async () => {
    const { state, change, keys } = setUp();
    await state(1, itemsOf('a1'), { also: { scopes: [b], items: itemsOf('b1', 'b2') } });
    await change(2, {}, { replacesAlso: true, also: { scopes: [b], items: itemsOf('b2') } });
    expect(keys()).toEqual(['a1', 'b2']);
  });
});

describe('a mirror with a window', () => {
  const scope = { prefix: 'a', window: first(2) };
  const upTo = (to: string, ...keys: string[]) => ({ bounds: [{ from: 'a', to }], items: itemsOf(...keys) });

  it('has exactly the keys within the bounds as they move', async () => {
    const { mirror, state, change, keys } = setUp(scope);
    await state(1, itemsOf('a1', 'a3'), { windows: upTo('a4') });
    await change(2, { a2: 'x' }, { windows: upTo('a3') });
    expect([keys(), mirror.follows('a2'), mirror.follows('a3')]).toEqual([['a1', 'a2'], true, false]);
    await change(3, { a1: null }, { windows: upTo('a4', 'a3') });
    expect(mirror.range(first(5)).map(({ key }) => key)).toEqual(['a2', 'a3']);
  });

  it('can answer a read only if one window contains its result', async () => {
    const { mirror, state } = setUp(scope);
    expect(mirror.has(scope)).toBe(false);
    const bounds = [
      { from: 'a', to: 'a4' },
      { from: 'x', to: 'y' },
    ];
    await state(1, itemsOf('a1', 'a3'), { windows: { bounds, items: [] } });
    const ranges = [first(2), first(3), rangeOfPrefix('a'), rangeOfPrefix('a2'), rangeOfPrefix('x')];
    expect(ranges.map((range) => mirror.hasInWindow(range))).toEqual([true, false, false, true, true]);
    expect([mirror.has(scope), mirror.has({ prefix: 'a' })]).toEqual([true, false]);
    await state(2, []);
    expect(mirror.hasInWindow(rangeOfPrefix('x'))).toBe(false);
  });

  it('drops the rest of a whole prefix once a node applies the window', async () => {
    const { mirror, state, change, keys } = setUp();
    const b = { prefix: 'b', window: first(1, 'b') };
    await state(1, [], { also: { scopes: [b], items: itemsOf('b1', 'b2') } });
    expect(mirror.has({ prefix: 'b' })).toBe(true);
    const windows = { bounds: [{ from: 'b', to: 'b2' }], items: [] };
    await change(2, {}, { also: { scopes: [b], items: [] }, windows });
    expect([keys(), mirror.has({ prefix: 'b' }), mirror.has({ prefix: 'a' })]).toEqual([['b1'], false, true]);
  });

  it('starts again if a node that ignores windows reports a later revision', async () => {
    const { data, mirror, state, change, keys } = setUp(scope);
    await state(2, itemsOf('a1', 'a3'), { windows: upTo('a4') });
    await change(2);
    await change(3, {}, { windows: upTo('a4') });
    expect(data.feeds).toHaveLength(1);
    await change(4, { a1: null });
    expect([data.feeds.length, mirror.revision, keys()]).toEqual([2, 3, ['a1', 'a3']]);
    await state(4, itemsOf('a3', 'a5', 'a7'));
    await change(5, { a3: null });
    expect([data.feeds.length, keys()]).toEqual([2, ['a5', 'a7']]);
  });

  it('does not start again if only an additional scope had a window', async () => {
    const { data, state, change } = setUp({ key: 'k' });
    await state(1, [], { also: { scopes: [scope], items: [] }, windows: upTo('a4') });
    await change(2, { k: 'x' });
    expect(data.feeds).toHaveLength(1);
  });
});
