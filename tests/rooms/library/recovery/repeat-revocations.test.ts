import { expect, test, vi } from 'vitest';
import { tombstoneKeyOf } from '../../../../src/rooms/library/contract/room-keys.ts';
import { invitationKeyOf } from '../../../../src/rooms/library/guests/protocol/grants.ts';
import { existenceOf } from '../../../../src/rooms/library/guests/protocol/invitation-writes.ts';
import { NO_REVOCATIONS } from '../../../../src/rooms/library/member/known-revocations.ts';
import { writeHints } from '../../../../src/rooms/library/member/revocation-hints.ts';
import { repeatRevocations } from '../../../../src/rooms/library/recovery/repeat-revocations.ts';
import type { ItemView } from '../../../../src/node/contract/item-view.ts';
import { entryOf } from '../rollbacks/support.ts';
import { OLD, TWIN } from '../successors/support.ts';
import { fakeTab, type Arrange } from './support.ts';

const A = invitationKeyOf('a');
const B = invitationKeyOf('b');
const TERMS = {
  id: 'a',
  name: 'a',
  label: null,
  expiresAt: null,
  read: [],
  readOwn: [],
  actions: ['vote', 'erase'],
  channels: [],
  presence: [],
};
const UPDATE = { terms: { ...TERMS, actions: ['vote', 'added'] }, updatedAt: 5 };
const NARROWED = { terms: { ...TERMS, actions: ['vote'] }, updatedAt: 5 };

function itemOf(key: string, createdRevision = 9, value: object = { terms: TERMS }): ItemView {
  return { key, createdRevision, revision: 30, value: JSON.stringify(value) } as ItemView;
}
const revocationOf = (key: string) => [
  { op: 'DELETE_PREFIX', key },
  { op: 'SET', key: tombstoneKeyOf(key), val: '1' },
];
const removalOf = (guest: string) => [existenceOf(A), { op: 'SET', key: `${A}/${guest}`, val: '1' }];

function roomWith(...items: ItemView[]) {
  const tab = fakeTab();
  const { browserStorage, rollbacks } = tab.platform;
  tab.ancestors.push({ secret: OLD, base: null });
  tab.setStatus({ hasGuestKeys: true });
  tab.data.items.mockResolvedValue(items);
  return {
    ...tab,
    seeRevoked: (clusterId: string, ...keys: string[]) =>
      writeHints(browserStorage, clusterId, { ...NO_REVOCATIONS, keys }),
    seeUpdate: () => writeHints(browserStorage, 'old', { ...NO_REVOCATIONS, updates: [UPDATE] }),
    saveRollback: (grantKeys?: string[]) => (rollbacks.entries = [{ ...entryOf('saved', 'own'), grantKeys }]),
    /** Returns the transactions that have completed when the call resolves. */
    repeat: async () => {
      await tab.clock.finish(repeatRevocations(tab.deps.tab, tab.handle));
      return tab.data.commit.mock.calls.slice(0, tab.steps.length).map(([instructions]) => instructions);
    },
  };
}

test('an invitation that was revoked in an ancestor is revoked again, ahead of the app’s calls', async () => {
  const { data, seeRevoked, repeat } = roomWith(itemOf(A), itemOf(B));
  seeRevoked('old', A);
  expect(await repeat()).toEqual([revocationOf(A)]);
  expect(data.items).toHaveBeenCalledWith(expect.anything(), { timeout: 123 }, 'apart');
  expect(data.commit).toHaveBeenCalledWith(expect.anything(), 123, 'first');
});

test('a guest is removed again only if its invitation exists and the removal was lost', async () => {
  const { seeRevoked, repeat } = roomWith(itemOf(A), itemOf(`${A}/kept`));
  seeRevoked('old', `${A}/kept`, `${A}/lost`, `${B}/lost`);
  expect(await repeat()).toEqual([removalOf('lost')]);
});

test('a room checks its own revocations, because a crash can undo its fork record', async () => {
  const { data, seeRevoked, repeat } = roomWith(itemOf(A));
  await repeat();
  expect(data.items).not.toHaveBeenCalled();
  seeRevoked('own', A);
  expect(await repeat()).toEqual([revocationOf(A)]);
});

test('unreadable records are reported, and do not prevent the revocations in localStorage', async () => {
  const { data, platform, seeRevoked, repeat } = roomWith(itemOf(A));
  vi.spyOn(platform.records, 'read').mockRejectedValue(new Error('Unreadable.'));
  seeRevoked('old', A);
  await expect(repeat()).rejects.toThrow('Unreadable.');
  expect(data.commit.mock.lastCall?.[0]).toEqual(revocationOf(A));
});

test('a room that was never restored ignores the revocations of an unrelated room', async () => {
  const { catalog, seeRevoked, repeat } = roomWith(itemOf(A));
  catalog.list.mockResolvedValue([{ secret: TWIN, openedAt: 0 }]);
  seeRevoked('twin', A);
  expect(await repeat()).toEqual([]);
});

test('an unreadable catalog does not prevent a revocation', async () => {
  const { catalog, seeRevoked, repeat } = roomWith(itemOf(A));
  catalog.list.mockRejectedValue(new Error('Unreadable.'));
  seeRevoked('old', A);
  expect(await repeat()).toEqual([revocationOf(A)]);
});

test('a rollback revokes only the invitations of the common history that it lacks', async () => {
  const { saveRollback, repeat } = roomWith(
    itemOf(A),
    itemOf(`${A}/kept`),
    itemOf(B),
    itemOf(invitationKeyOf('later'), 10),
  );
  saveRollback([A, `${A}/lost`]);
  expect(await repeat()).toEqual([revocationOf(B), removalOf('lost')]);
});

test.each<[string, string[] | undefined, Arrange]>([
  ['release 0.7.0 saved it', undefined, () => undefined],
  ['the node no longer serves data', [], ({ run }) => (run.servesData = false)],
  ['the room has no guest keys', [], ({ run }) => run.setStatus({ hasGuestKeys: false })],
])('a rollback revokes nothing if %s', async (_, grantKeys, arrange) => {
  const tab = roomWith(itemOf(A));
  tab.saveRollback(grantKeys);
  arrange(tab);
  expect(await tab.repeat()).toEqual([]);
});

test('a lost update removes rights without adding any, and is retried until it is stored', async () => {
  const { data, seeUpdate, repeat } = roomWith(itemOf(A, 9, NARROWED));
  const stale = [itemOf(A)];
  data.items.mockResolvedValueOnce(stale).mockResolvedValueOnce(stale);
  seeUpdate();
  const transactions = await repeat();
  expect(transactions).toHaveLength(2);
  expect(transactions[1]).toContainEqual({ op: 'SET', key: A, val: JSON.stringify(NARROWED) });
  expect(data.items).toHaveBeenCalledWith([A], { timeout: 123 }, 'apart');
});

test('an update is skipped if the room lacks the invitation', async () => {
  const { seeUpdate, repeat } = roomWith();
  seeUpdate();
  expect(await repeat()).toEqual([]);
});

test('a failed update does not prevent a rollback’s revocations', async () => {
  const { data, seeUpdate, saveRollback, repeat } = roomWith(itemOf(A));
  seeUpdate();
  saveRollback([]);
  data.items.mockRejectedValueOnce(new Error('No leader.'));
  await expect(repeat()).rejects.toThrow('No leader.');
  expect(data.commit.mock.lastCall?.[0]).toEqual(revocationOf(A));
});

test('unreadable rollbacks do not prevent an update', async () => {
  const { data, platform, seeUpdate, repeat } = roomWith();
  data.items.mockResolvedValueOnce([itemOf(A)]);
  seeUpdate();
  vi.spyOn(platform.rollbacks, 'index').mockRejectedValue(new Error('Unreadable.'));
  await expect(repeat()).rejects.toThrow('Unreadable.');
  expect(data.commit).toHaveBeenCalledOnce();
});
