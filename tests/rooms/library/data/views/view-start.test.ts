import { describe, expect, it, vi } from 'vitest';
import { startView } from '../../../../../src/rooms/library/data/views/view-start.ts';
import type { ItemView } from '../../../../../src/node/contract/item-view.ts';
import type { LiveOptions } from '../../../../../src/tab/api/types.ts';
import { itemOf, ScriptedData } from '../../../../support/scripted-data.ts';

const itemsOf = (keys: string, revision = 1) => keys.split('').map((key) => itemOf(key, revision));

/** Each view replaces the one before it. */
function setUp() {
  const data = new ScriptedData();
  let replaces: object | undefined;
  function open(options: object, owner = data) {
    const view = startView(owner, { ...options, replaces } as LiveOptions);
    const close = vi.fn<() => void>();
    replaces = { ...view, close };
    const show = (revision: number, items: ItemView[], flags = {}) =>
      view.publish({ loaded: true, stale: true, revision, ...view.entries.replace(items), ...flags });
    const keys = () => view.getSnapshot().entries.reduce((all, { key }) => all + key, '');
    const accepts = (revision: number, items: ItemView[]) => !view.keepsNewerThan(revision, () => items);
    return { ...view, close, show, keys, accepts };
  }
  return open;
}

describe('a view that replaces another', () => {
  it.each([
    [{ loaded: true, stale: false }, true],
    [{ loaded: false, stale: true }, true],
    [{ loaded: false, stale: false }, false],
  ])('is loading, and is stale if the other had entries (%j)', (flags, stale) => {
    const open = setUp();
    const old = open({ key: 'a' });
    old.show(5, itemsOf('a'), flags);
    const snapshot = open({ key: 'a' }).getSnapshot();
    expect(snapshot).toStrictEqual({ loaded: false, stale, revision: 5, entries: itemsOf('a'), error: null });
    expect(old.close).toHaveBeenCalledTimes(1);
  });

  it('starts empty if the other never had entries', () => {
    const open = setUp();
    open({ limit: 1 });
    const view = open({ limit: 2 });
    expect([view.keys(), view.getSnapshot().stale, view.accepts(0, itemsOf('a'))]).toEqual(['', false, true]);
  });

  it('inherits `pending` only if it predicts', () => {
    const open = setUp();
    open({ key: 'a' }).show(5, itemsOf('a'));
    const predicting = open({ key: 'a', predict: true });
    expect(predicting.getSnapshot().pending).toBe(false);
    predicting.publish({ pending: true });
    expect(open({ key: 'a', predict: true }).getSnapshot().pending).toBe(true);
    expect(open({ key: 'a' }).getSnapshot()).not.toHaveProperty('pending');
  });

  it.each([
    [{ key: 'a' }, { key: 'b' }, undefined],
    [{ prefix: 'a' }, { prefix: '' }, undefined],
    [{ key: 'a' }, { key: 'a' }, new ScriptedData()],
  ])('inherits nothing from another subject (%#)', (from, to, data) => {
    const open = setUp();
    open(from).show(5, itemsOf('a'));
    const view = open(to, data);
    expect([view.keys(), view.getSnapshot().revision, view.accepts(1, [])]).toEqual(['', 0, true]);
  });

  it.each([
    [{ limit: 5 }, { limit: 2, reverse: true }, 'cb'],
    [{ limit: 3 }, { from: 'b', limit: 2 }, 'bc'],
    [{ limit: 3 }, { limit: 1 }, 'a'],
    [{ limit: 3 }, { limit: 2, reverse: true }, 'abc'],
    [{ limit: 3 }, { from: 'b', limit: 3 }, 'abc'],
  ])('goes from %j to %j with the keys %s, which are its range only if all are known', (from, to, keys) => {
    const open = setUp();
    open(from).show(5, itemsOf('abc'));
    const view = open(to);
    expect([view.keys(), Object.isFrozen(view.getSnapshot().entries)]).toEqual([keys, true]);
  });
});

describe('an older, unconfirmed state', () => {
  it('is ignored for the same range, but only while the view is loading', () => {
    const open = setUp();
    const view = open({ limit: 2 });
    view.show(5, itemsOf('ab'), { loaded: false });
    expect([4, 5].map((revision) => view.accepts(revision, itemsOf('ab')))).toEqual([false, true]);
    view.publish({ loaded: true });
    expect(view.accepts(4, [])).toBe(true);
  });

  it('is ignored if the origin of the shown entries is unknown', () => {
    const view = setUp()({ limit: 2 });
    view.publish({ revision: 5 });
    expect(view.accepts(4, [])).toBe(false);
  });

  it.each([
    [{ from: 'a', to: 'y', limit: 2 }, 'ab'],
    [{ from: 'b', to: 'z', limit: 2 }, 'bx'],
    [{ from: 'b', to: 'y', limit: 3 }, 'bc'],
    [{ from: 'b', to: 'y', limit: 2, reverse: true }, 'bc'],
  ])('is shown for the other range %j if it agrees with the shown keys', (range, keys) => {
    const open = setUp();
    open({ from: 'b', to: 'y', limit: 2 }).show(5, itemsOf(keys === 'bx' ? 'b' : 'bc'));
    const view = open(range);
    expect(view.accepts(4, itemsOf(keys.replace('x', 'y')))).toBe(true);
    expect(view.keepsNewerThan(4)).toBe(true);
  });

  it.each<[string, ItemView[], boolean]>([
    ['has the same keys where they overlap', itemsOf('acde'), true],
    ['has an older value', [itemOf('a'), itemOf('c', 0), ...itemsOf('de')], false],
    ['lacks a key', itemsOf('ade'), false],
    ['has a deleted key', itemsOf('abcd'), false],
  ])('of a longer list is shown only if it undoes no change: it %s', (_, items, isShown) => {
    const open = setUp();
    open({ limit: 2 }).show(5, itemsOf('ac'));
    expect(open({ limit: 4 }).accepts(4, items)).toBe(isShown);
  });

  describe('after a detour through another page', () => {
    const page = { to: 'm' };
    const otherPage = { from: 'm' };

    function detour(flags: object, revision = 3) {
      const open = setUp();
      open(page).show(5, itemsOf('a', 5));
      open(otherPage).show(revision, itemsOf('x'), flags);
      return open(page);
    }

    it('is shown only if it agrees with what the page showed, or is as new', () => {
      const view = detour({});
      expect([view.accepts(4, itemsOf('a')), view.accepts(4, itemsOf('a', 5))]).toEqual([false, true]);
      expect([view.accepts(5, itemsOf('a')), view.keepsNewerThan(5)]).toEqual([true, false]);
    });

    it.each([
      [{ stale: false }, 3, true],
      [{ stale: false }, 5, false],
      [{ loaded: false, stale: false }, 3, false],
    ])('is shown if a confirmed state proves that the room was rolled back (%j at %i)', (flags, at, is) => {
      expect(detour(flags, at).accepts(4, itemsOf('a'))).toBe(is);
    });

    it('is compared with a newer range, even if an older one has contained it since', () => {
      const open = setUp();
      open({ to: 'c' }).show(5, itemsOf('a', 5));
      open(page).show(3, itemsOf('a', 5));
      open(otherPage).show(3, itemsOf('x'));
      expect(open(page).accepts(4, itemsOf('a'))).toBe(false);
    });

    it.each([
      [31, false],
      [32, true],
    ])('is compared with the last 32 ranges (%i detours)', (count, isShown) => {
      const open = setUp();
      open(page).show(5, itemsOf('a', 5));
      for (let at = 10; at < 10 + count; at += 1) open({ from: `x${at}`, to: `x${at + 1}` }).show(3, []);
      expect(open(page).accepts(4, itemsOf('a'))).toBe(isShown);
    });

    it('is still compared after any number of ranges that contain their predecessors', () => {
      const open = setUp();
      open(page).show(5, itemsOf('a', 5));
      for (let at = 10; at < 60; at += 1) open({ from: 'x', to: `x${at}` }).show(3, []);
      expect(open(page).accepts(4, itemsOf('a'))).toBe(false);
    });
  });
});
