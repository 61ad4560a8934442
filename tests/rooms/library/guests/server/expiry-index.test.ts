import { expect, test } from 'vitest';
import { invitationIn } from '../../../../../src/rooms/library/guests/protocol/grants.ts';
import { withInvitation } from './fake-member.ts';

test('the index returns the invitations that have expired, earliest first, up to a limit', async () => {
  const { server, invite } = await withInvitation();
  for (const expiresAt of [5000, 3000, 4000, 2000]) await invite({ expiresAt });
  const expired = (limit: number) =>
    server.expiries.expired(4000, limit).map((item) => invitationIn(item).terms.expiresAt);
  expect(expired(9)).toEqual([2000, 3000, 4000]);
  expect(expired(2)).toEqual([2000, 3000]);
});

test('the index forgets the former expiry of an updated invitation', async () => {
  const { server, invite } = await withInvitation({ name: 'n', expiresAt: 2000 });
  await invite({ name: 'n', expiresAt: 3000, update: true });
  expect(server.expiries.expired(2000, 9)).toEqual([]);
  expect(server.expiries.expired(3000, 9)).toHaveLength(1);
});
