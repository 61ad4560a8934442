import { expect, test, vi } from 'vitest';
import { invitationKeyOf } from '../../../../src/rooms/library/guests/protocol/grants.ts';
import { KnownRevocations, NO_REVOCATIONS } from '../../../../src/rooms/library/member/known-revocations.ts';
import { fakeRecords } from './fake-records.ts';

/** A browser whose `localStorage` keeps nothing. */
function open() {
  const records = fakeRecords();
  const browserStorage = { getItem: () => null, setItem: () => undefined, removeItem: () => undefined };
  const known = new KnownRevocations({ records, browserStorage }, 'room');
  return {
    update: vi.spyOn(records, 'update'),
    add: (...ids: string[]) => known.add({ ...NO_REVOCATIONS, keys: ids.map(invitationKeyOf) }),
    stored: async () => (await records.read('revocations', ['room']))[0]?.keys,
  };
}

test('concurrent revocations share a transaction', async () => {
  const { update, add, stored } = open();
  await Promise.all([add('a'), add('b')]);
  expect(await stored()).toEqual(['a', 'b'].map(invitationKeyOf));
  expect(update).toHaveBeenCalledOnce();
});

test('a room without revocations stores no record', async () => {
  const { update, add } = open();
  await add();
  expect(update).not.toHaveBeenCalled();
});

test('a revocation that a full disk has rejected is stored with the next one', async () => {
  const { update, add, stored } = open();
  update.mockRejectedValueOnce(new Error('The disk is full.'));
  await add('a');
  await add('b');
  expect(await stored()).toEqual(['a', 'b'].map(invitationKeyOf));
});

test('a revocation that arrives during a transaction gets the next one', async () => {
  const { update, add, stored } = open();
  let second = Promise.resolve();
  update.mockImplementationOnce(() => {
    second = add('b');
    return Promise.resolve();
  });
  await add('a');
  await second;
  expect(await stored()).toContain(invitationKeyOf('b'));
});

test('a browser keeps the latest 10,000 revocations of a room', async () => {
  const { add, stored } = open();
  const ids = Array.from({ length: 10_001 }, (_, at) => String(at));
  await add(...ids);
  expect(await stored()).toEqual(ids.slice(1).map(invitationKeyOf));
});
