import { deleteDB } from 'idb';
import { expect, it } from 'vitest';
import {
  DATABASE_VERSION,
  databaseName,
  openDatabase,
} from '../../src/node/storage/indexeddb/member-database.ts';

it('a new member’s database is not recreated if it was deleted while closed for an upgrade', async () => {
  const identity = { clusterId: crypto.randomUUID(), memberId: 'new' };
  const [db, upgrade] = await openDatabase(identity, false, () => undefined);
  db.close();
  await deleteDB(databaseName(identity));

  await expect(upgrade(DATABASE_VERSION)).rejects.toThrow('storage has been deleted');
  const names = (await indexedDB.databases()).map(({ name }) => name);
  expect(names).not.toContain(databaseName(identity));
});
