import { deleteDB } from 'idb';
import { describe, expect, it } from 'vitest';
import { openAppStore } from '../../src/rooms/library/browser/app-database.ts';
import { appStoreSuite } from '../contracts/app-store-suite.ts';

describe('the records of apps in IndexedDB', () => {
  appStoreSuite((test) => {
    const prefix = crypto.randomUUID();
    return test((app) => openAppStore(prefix + app));
  });

  it('lets the database be deleted while its connection is open, and creates it again', async () => {
    const store = openAppStore('app');
    await store.put('before', '1');
    await deleteDB('tabraft-sign-ins');
    await store.put('after', '1');
    expect([...(await store.read()).keys()]).toEqual(['after']);
  });
});
