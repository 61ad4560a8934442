import { expect, it, vi } from 'vitest';
import { CacheStore } from '../../../../../src/rooms/library/guests/cache/cache-store.ts';
import { Permit } from '../../../../../src/rooms/library/guests/protocol/rights.ts';
import type { HintStorage } from '../../../../../src/rooms/library/platform.ts';
import { hintStorage } from '../../../../../src/rooms/simulated-browser/device/browser.ts';

const RIGHTS = { read: [], readOwn: [], actions: [], channels: [], presence: [] };
const TERMS = { ...RIGHTS, id: 'invitation', name: null, label: null, expiresAt: null };
const memory = hintStorage(new Map<string, string>());

function denied(): HintStorage {
  throw new DOMException('Access is denied.', 'SecurityError');
}

it.each([
  ['the browser denies all access', denied, ''],
  ['the invitation’s permissions alone exceed the size limit', () => memory, 'x'.repeat(256 * 1024)],
])('a store keeps nothing and warns if %s', (_, storage, prefix) => {
  const warn = vi.fn<(text: string) => void>();
  const store = new CacheStore({
    storage,
    app: 'test',
    grant: { invitation: TERMS.id, guest: 'guest' },
    warn,
  });
  store.write({ terms: { ...TERMS, read: [prefix] }, expiresOn: null, views: [] });
  expect(store.read()).toBeNull();
  expect(warn).toHaveBeenCalledOnce();
});

it('a store omits the views that an older release cached under a wider reading of the same rights', () => {
  const deps = { storage: () => memory, app: 'test', grant: { invitation: TERMS.id, guest: 'guest' } };
  const viewOf = (key: string) => ({
    scope: `=${key}`,
    revision: 5,
    items: [{ key, value: 'bill', revision: 5, createdRevision: 5, version: 1 }],
  });
  const views = [viewOf('table/1'), viewOf('table/12')];
  const allows = vi.spyOn(Permit.prototype, 'allows').mockReturnValue(true);
  const store = new CacheStore({ ...deps, warn: () => undefined });
  store.write({ terms: { ...TERMS, read: ['table/1'] }, expiresOn: null, views });
  allows.mockRestore();
  expect(store.read()?.views).toEqual([viewOf('table/1')]);
});
