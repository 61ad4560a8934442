import { expect, it } from 'vitest';
import { narrowedBy } from '../../../../src/rooms/library/contract/invitation-updates.ts';

const TERMS = {
  id: 'id',
  name: 'door',
  label: null,
  expiresAt: null,
  actions: [],
  channels: [],
  presence: [],
};

it.each([
  [['table/1'], ['table/12'], []],
  [['table/1'], ['table/1'], ['table/1']],
  [['table/1'], ['table/1/'], ['table/1/']],
  [['table/'], ['table/1'], ['table/1']],
])('a lost update between %j and %j leaves only what both grant', (one, other, read) => {
  const dated = (entries: string[]) => ({ terms: { ...TERMS, read: entries, readOwn: [] } });
  expect(narrowedBy(dated(one), dated(other)).terms.read).toEqual(read);
  expect(narrowedBy(dated(other), dated(one)).terms.read).toEqual(read);
});

it('a lost update keeps a `readOwn` entry only if the other terms can read its keys', () => {
  const stored = { terms: { ...TERMS, read: ['own'], readOwn: [] } };
  const update = { terms: { ...TERMS, read: [], readOwn: ['own', 'own/', 'owner/'] } };
  expect(narrowedBy(stored, update).terms.readOwn).toEqual(['own/']);
});
