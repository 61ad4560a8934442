import { expect, it } from 'vitest';
import type { AppStore } from '../../src/rooms/library/platform.ts';

/** What every store of apps' records does. `run` runs a test, and `open` returns the empty store of a new app. */
export function appStoreSuite(
  run: (test: (open: (app: string) => AppStore) => Promise<void>) => Promise<void>,
): void {
  it('adds, changes and deletes records, and keeps apps apart', () =>
    run(async (open) => {
      const store = open('app');
      const other = open('app/other');
      await other.put('kept', 'other');
      await store.update((records) => records.set('kept', '1').set('changed', '1').set('deleted', '1'));
      const result = await store.update((records) => records.set('changed', '2').delete('deleted'));
      expect(Object.fromEntries(result)).toEqual({ kept: '1', changed: '2' });
      expect(await open('app').read()).toEqual(result);
      expect([...(await other.read())]).toEqual([['kept', 'other']]);
    }));

  it('runs calls in their order, without waiting for each other', () =>
    run(async (open) => {
      const store = open('app');
      const append = (text: string) =>
        store.update((records) => records.set('log', `${records.get('log')}${text}`));
      const [, , last] = await Promise.all([store.put('log', 'a'), append('b'), append('c')]);
      expect(last.get('log')).toBe('abc');
    }));
}
