import { describe, expect, it, vi } from 'vitest';
import { createStore, createViewStore } from '../../../../../src/rooms/library/data/views/view-store.ts';
import { ClusterError } from '../../../../../src/tab/api/cluster-error.ts';
import type { PredictedSnapshot } from '../../../../../src/tab/api/types.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';
import { itemOf } from '../../../../support/scripted-data.ts';

function setUp() {
  const store = createStore({ deps: { platform: { clock: new ManualClock() } } }, { n: 0 }, {});
  const seen: number[] = [];
  const stop = store.subscribe(({ n }) => seen.push(n));
  const invalidate = (n: number, isUrgent: boolean) => store.invalidate(() => store.publish({ n }), isUrgent);
  return { store, seen, stop, invalidate };
}

describe('a store', () => {
  it('calls a listener at once and with each frozen snapshot, until it unsubscribes', () => {
    const { store, seen, stop } = setUp();
    store.publish({ n: 1 });
    stop();
    store.publish({ n: 2 });
    expect([seen, Object.isFrozen(store.getSnapshot())]).toEqual([[0, 1], true]);
  });

  it('reports four urgent changes of each burst at once, and the rest together', async () => {
    const { seen, invalidate } = setUp();
    for (let n = 1; n <= 7; n += 1) invalidate(n, true);
    expect(seen).toEqual([0, 1, 2, 3, 4]);
    await Promise.resolve();
    invalidate(8, true);
    expect(seen).toEqual([0, 1, 2, 3, 4, 7, 8]);
  });

  it('refreshes once when it is read, but notifies only in a microtask', async () => {
    const { store, seen } = setUp();
    const refresh = vi.fn<() => void>(() => store.publish({ n: 1 }));
    store.invalidate(refresh, false);
    expect(refresh).not.toHaveBeenCalled();
    expect([store.getSnapshot(), store.getSnapshot(), seen]).toEqual([{ n: 1 }, { n: 1 }, [0]]);
    await Promise.resolve();
    expect([seen, refresh.mock.calls.length]).toEqual([[0, 1], 1]);
  });

  it('does not notify if a refresh publishes nothing', async () => {
    const { store, seen } = setUp();
    store.publish({ n: 1 });
    store.invalidate(() => undefined, true);
    await Promise.resolve();
    expect(seen).toEqual([0, 1]);
  });

  it('still notifies an earlier listener if another subscribes before the microtask', async () => {
    const { store, seen, invalidate } = setUp();
    invalidate(1, false);
    store.subscribe(() => undefined);
    await Promise.resolve();
    expect(seen).toEqual([0, 1]);
  });

  it('does not repeat a snapshot to its first listener', async () => {
    const { store, stop, invalidate } = setUp();
    const listener = vi.fn<() => void>();
    stop();
    invalidate(1, false);
    store.subscribe(listener);
    await Promise.resolve();
    expect(listener.mock.calls).toEqual([[{ n: 1 }]]);
  });

  it('does not nest refreshes, and recovers from one that throws', () => {
    const { store, seen, invalidate } = setUp();
    store.invalidate(() => {
      invalidate(1, false);
      throw new Error(`The snapshot was ${store.getSnapshot().n}.`);
    }, false);
    expect(() => store.getSnapshot()).toThrow('The snapshot was 0.');
    invalidate(2, true);
    expect(seen).toEqual([0, 2]);
  });
});

describe.each([{}, { pending: true }])('a view with the fields %j that fails', (fields) => {
  const empty = { loaded: false, stale: false, revision: 0, entries: [] };

  it.each([
    ['forbidden', false, 'loses'],
    ['forbidden', true, 'keeps'],
    ['not-running', false, 'keeps'],
  ] as const)('with `%s` (loaded: %s) %s its entries', (code, loaded, fate) => {
    const store = createViewStore<string, PredictedSnapshot<string>>({
      deps: { platform: { clock: new ManualClock() } },
    });
    const error = new ClusterError(code, 'failed', '');
    const shown = { loaded, stale: true, revision: 1, entries: [itemOf('a')], ...fields };
    store.publish(shown);
    store.fail(error);
    const lost = { ...empty, ...('pending' in fields && { pending: false }) };
    expect(store.getSnapshot()).toStrictEqual({ ...(fate === 'keeps' ? shown : lost), error });
  });
});
