import { describe, expect, it, vi } from 'vitest';
import type { KeyScope } from '../../../../../src/node/contract/key-scope.ts';
import { PendingWrites, type PendingWrite } from '../../../../../src/tab/data/writes/pending-writes.ts';

const K = { key: 'k' };

function rig() {
  const writes = new PendingWrites();
  const add = (scope: KeyScope, textAfter: PendingWrite['textAfter'] = () => null): PendingWrite => {
    const write = writes.create(scope, textAfter);
    writes.add(write);
    return write;
  };
  const append = (suffix: string): PendingWrite => add(K, (text) => `${text}${suffix}`);
  return { writes, add, append };
}

/** A view of all keys listens. */
function predicting() {
  const created = rig();
  created.writes.listen({ prefix: '' }, () => undefined);
  return created;
}

describe('a listener', () => {
  it('is told of the earlier writes in its scope, and of each start, commit and end', () => {
    const { writes, add } = rig();
    add({ prefix: '' });
    add({ key: 'other' });
    writes.delete(add(K));
    const listener = vi.fn();
    const stop = writes.listen(K, listener);
    const write = add(K);
    writes.onCommitted([], 7);
    writes.onCommitted([write], 7);
    writes.delete(write);
    add({ key: 'other' });
    stop();
    add(K);
    expect(listener.mock.calls).toEqual([
      [{ prefix: '' }, { order: 1, isNew: false }],
      [K, { order: 4, isNew: true }],
      [K, { order: 4, isNew: false }],
      [K, { order: 4, isNew: false }],
    ]);
  });

  it('keeps its predictions when another leaves, and never gets a write that ended while none listened', () => {
    const { writes, append } = rig();
    const stops = [1, 2].map(() => writes.listen(K, () => undefined));
    const first = append('1');
    stops[0]?.();
    expect(writes.predict('k', '', 1)).toBe('1');
    stops[1]?.();
    writes.delete(first);
    writes.delete(append('2'));
    append('3');
    writes.listen(K, () => undefined);
    expect(writes.predict('k', '', 1)).toBe('3');
  });
});

describe('a prediction', () => {
  it('applies the writes in call order, across keys and prefixes', () => {
    const { writes, add, append } = predicting();
    expect(writes.predict('k', 's', 1)).toBeUndefined();
    append('1');
    add({ prefix: '' });
    append('3');
    const upTo = [1, 2, 3].map((order) => writes.predict('k', 's', 1, undefined, order));
    expect(upTo).toEqual(['s1', null, 'null3']);
  });

  it('omits the writes that the view’s revision includes', () => {
    const { writes, append } = predicting();
    writes.onCommitted([append('1'), append('2')], 7);
    append('3');
    expect([6, 7].map((revision) => writes.predict('k', 's', revision))).toEqual(['s123', 's3']);
  });

  it('continues from a pending action, which accounts for the earlier writes', () => {
    const { writes, append } = predicting();
    append('1');
    const action = { order: writes.nextOrder(), val: 'action' };
    expect(writes.predict('k', 's', 1, action)).toBe('action');
    append('3');
    expect(writes.predict('k', 's', 1, action)).toBe('action3');
  });

  it('does not count the deletion of a prefix for a key that is absent', () => {
    const { writes, add } = predicting();
    add({ prefix: '' });
    expect(writes.predict('k', null, 1)).toBeUndefined();
  });

  it('shows the stored value to each write until one has replaced it', () => {
    const { writes, add } = predicting();
    const steps = [undefined, 'new', undefined].map((after) => vi.fn(() => after));
    for (const step of steps) add(K, step);
    expect(writes.predict('k', 's', 1)).toBe('new');
    expect(steps.map(({ mock }) => mock.lastCall)).toEqual([
      ['s', 's'],
      ['s', 's'],
      ['new', undefined],
    ]);
  });
});

it('a commit overtakes only the earlier writes of its key that have not committed by then', () => {
  const { writes, add } = predicting();
  const all = [add(K), add(K), add({ key: 'other' }), add(K), add(K)];
  writes.onCommitted(all.slice(0, 1), 7);
  writes.onCommitted(all.slice(3, 4), 7);
  expect(all.map(({ isOvertaken }) => isOvertaken)).toEqual([false, true, false, false, false]);
});

it('the affected keys of a scope include those under a deleted prefix, each once', () => {
  const { writes, add } = predicting();
  for (const scope of [{ key: 'a1' }, { key: 'a3' }, { key: 'b' }, { prefix: 'a' }]) add(scope);
  expect(writes.keysIn({ prefix: 'a' }, () => ['a1', 'a2']).sort()).toEqual(['a1', 'a2', 'a3']);
});
