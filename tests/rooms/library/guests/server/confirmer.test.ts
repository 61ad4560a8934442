import { expect, it, vi } from 'vitest';
import { invitationKeyOf } from '../../../../../src/rooms/library/guests/protocol/grants.ts';
import { Confirmer } from '../../../../../src/rooms/library/guests/server/session/confirmer.ts';
import type { ItemView } from '../../../../../src/node/contract/item-view.ts';

const GRANT = { invitation: 'invitation', guest: 'guest', revision: 1 };
const INVITATION: ItemView = {
  key: invitationKeyOf(GRANT.invitation),
  value: JSON.stringify({ terms: { expiresAt: null } }),
  revision: 1,
  createdRevision: 1,
  version: 1,
};

it('a grant is not confirmed by a read that began before its data was ready', async () => {
  const read = vi.fn<() => Promise<ItemView[]>>().mockResolvedValueOnce([INVITATION]).mockResolvedValue([]);
  const confirmer = new Confirmer({ read, now: () => 0 });
  expect(await Promise.all([confirmer.confirm(GRANT), confirmer.confirm(GRANT)])).toEqual([true, false]);
});

it('a failed read confirms no grant', async () => {
  const confirmer = new Confirmer({ read: () => Promise.reject(new Error('no node')), now: () => 0 });
  expect(await confirmer.confirm(GRANT)).toBe(false);
});
