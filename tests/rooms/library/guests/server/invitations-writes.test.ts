import { describe, expect, test } from 'vitest';
import { GUEST_KEYS_KEY, NAMES_PREFIX } from '../../../../../src/rooms/library/contract/room-keys.ts';
import type { InviteOptions } from '../../../../../src/rooms/library/api/types.ts';
import { hold, settle } from './fake-data.ts';
import { digestOf, fakeMember, idOf, keyOf, times, withGuest, withInvitation } from './fake-member.ts';

const NAMED = { name: 'n' };
const UPDATE = { name: 'n', label: 'new', update: true };
const INVALID = { code: 'invalid' };

describe('invite', () => {
  test.each([
    ['an unknown option', { reed: [] }, 'reed'],
    ['an update that is not a boolean', { name: 'n', update: 1 }, 'update: expected true or false'],
    ['an update without a name', { update: true }, 'update: expected the name'],
    ['an invalid name', { name: 1 }, 'name: expected'],
    ['invalid own prefixes', { readOwn: [1] }, 'readOwn: expected'],
    ['rights that are too long', { read: times(100, (at) => String(at).padEnd(1000)) }, 'too long'],
  ])('rejects %s', async (_, options, message) => {
    await expect(fakeMember().invite(options as InviteOptions)).rejects.toThrow(message);
  });

  test.each([
    ['creation', { name: 'other' }],
    ['update', UPDATE],
    ['confirmation', { ...NAMED, update: true }],
  ])(
    'commits the %s of an invitation ahead of other calls, within the remaining time',
    async (_, options) => {
      const { data, invite } = await withInvitation(NAMED);
      const release = hold(data.items);
      const done = invite({ ...options, timeoutMs: 500 });
      await data.pass(200);
      await release();
      await done;
      expect(data.items).toHaveBeenLastCalledWith(expect.anything(), { timeout: 500 });
      expect(data.commit.mock.lastCall?.slice(1, 3)).toEqual([300, 'first']);
    },
  );

  test('checks the expiry again once it knows the cluster time', async () => {
    const { clock, invite } = fakeMember();
    const done = invite({ expiresAt: 2000 });
    clock.skip(1000);
    await expect(done).rejects.toThrow('expiresAt');
  });

  test('creates the guest keys once, and uses no name key for an unnamed invitation', async () => {
    const { data, network, invite, link } = await withInvitation();
    const second = await invite();
    expect([...data.stored.keys()]).toEqual([GUEST_KEYS_KEY, keyOf(link), keyOf(second)]);
    expect(data.items).toHaveBeenLastCalledWith([GUEST_KEYS_KEY], expect.anything());
    expect(data.stored.get(GUEST_KEYS_KEY)?.version).toBe(1);
    expect(network.createGuestKeys).toHaveBeenCalledOnce();
  });

  test('gives concurrent calls with one name the same link', async () => {
    const { invite } = await withInvitation();
    const [first, second] = await Promise.all([invite(NAMED), invite(NAMED)]);
    expect(second).toBe(first);
  });

  test('finds a mirrored name with one read and no write, in any order of the rights', async () => {
    const { data, invite, link } = await withGuest({ name: 'n', read: ['a', 'b'] });
    expect(await invite({ name: 'n', read: ['b', 'a'] })).toBe(link);
    expect(data.items).toHaveBeenCalledOnce();
    expect(data.commit).not.toHaveBeenCalled();
  });

  test('needs only one read to learn that a mirrored name is free', async () => {
    const { data, invite } = await withGuest(NAMED);
    data.stored.delete(`${NAMES_PREFIX}n`);
    await invite(NAMED);
    expect(data.items).toHaveBeenCalledOnce();
  });

  test('says in which option an existing invitation differs', async () => {
    const { invite } = await withInvitation(NAMED);
    await expect(invite({ ...NAMED, label: 'new' })).rejects.toThrow('"n" exists, and differs in label.');
  });

  test('replaces an expired namesake that the mirror lacks', async () => {
    const { data, clock, invite } = await withInvitation();
    data.isMirrorStale = true;
    const expired = await invite({ ...NAMED, expiresAt: 2000 });
    clock.skip(1000);
    expect(await invite(NAMED)).not.toBe(expired);
    expect(data.stored.has(keyOf(expired))).toBe(false);
  });

  test('deletes up to 50 expired invitations', async () => {
    const { server, clock, invite } = fakeMember();
    for (let count = 0; count < 52; count += 1) await invite({ expiresAt: 2000 });
    clock.skip(1000);
    await invite();
    expect(server.expiries.expired(2000, 99)).toHaveLength(2);
  });

  test('keeps an extended invitation that has expired in a stale mirror', async () => {
    const { data, clock, invite, link } = await withInvitation({ ...NAMED, expiresAt: 2000 });
    data.isMirrorStale = true;
    await invite(UPDATE);
    clock.skip(1000);
    await invite();
    expect(data.stored.has(keyOf(link))).toBe(true);
  });

  test('does not wait for a pending update unless it is an update itself', async () => {
    const { data, invite, link } = await withInvitation(NAMED);
    hold(data.commit);
    void invite(UPDATE);
    expect(await Promise.race([invite(NAMED), data.pass(1000)])).toBe(link);
  });
});

describe('an update', () => {
  test('is dated with the cluster time, and always later than the previous one', async () => {
    const { known, invite } = await withInvitation(NAMED);
    await invite(UPDATE);
    expect((await known()).updates).toMatchObject([{ updatedAt: 1000 }]);
    await invite({ ...UPDATE, label: 'newer' });
    expect((await known()).updates).toMatchObject([{ updatedAt: 1001 }]);
  });

  test('is known to its tab before the mirror shows it', async () => {
    const { known, data, channels, invite } = await withInvitation(NAMED);
    data.isMirrorStale = true;
    await invite(UPDATE);
    expect((await known()).updates).toMatchObject([{ terms: { label: 'new' } }]);
    expect(channels.grantsRevision()).toBe(data.revision);
  });

  test.each(['new', null])(
    'to the label %j creates a new invitation after a concurrent revocation',
    async (label) => {
      const { known, data, invite, link } = await withInvitation(NAMED);
      const release = hold(data.commit);
      const done = invite({ ...NAMED, update: true, ...(label !== null && { label }) });
      await settle();
      await data.set(keyOf(link), null);
      await release();
      expect(await done).not.toBe(link);
      expect((await known()).updates).toEqual([]);
    },
  );

  test('is rejected if its date makes the invitation too long', async () => {
    const { data, invite, link } = await withInvitation(NAMED);
    const valueBytes = (data.stored.get(keyOf(link))?.value.length ?? 0) + 5;
    Object.assign(data.deps.config.limits, { valueBytes });
    await expect(invite(UPDATE)).rejects.toThrow('too long');
  });

  test('waits for the second of two earlier updates after the first has finished', async () => {
    const { data, invitations, invite } = await withInvitation(NAMED);
    const commitFirst = hold(data.commit);
    const commitSecond = hold(data.commit);
    const earlier = ['first', 'second'].map((label) => invite({ ...UPDATE, label }));
    await commitFirst();
    const last = invite({ ...UPDATE, label: 'last' });
    await settle();
    await commitSecond();
    await Promise.all([...earlier, last]);
    expect(await invitations.list({})).toMatchObject([{ label: 'last' }]);
  });

  test('starts at once after the earlier ones have finished, and leaves no timer behind', async () => {
    const { clock, invite } = await withInvitation(NAMED);
    await Promise.all([invite(UPDATE), invite(UPDATE)]);
    const last = invite(UPDATE);
    expect(clock.pendingTimers).toBe(0);
    await last;
  });
});

describe('revoke', () => {
  test('is known to its tab before the mirror shows it', async () => {
    const { known, data, channels, invitations, link } = await withInvitation();
    data.isMirrorStale = true;
    expect(await invitations.revoke(idOf(link), undefined)).toBe(true);
    expect((await known()).keys).toEqual([keyOf(link)]);
    expect(channels.grantsRevision()).toBe(data.revision);
  });

  test('is recorded for the room to which the tab has moved', async () => {
    const { known, server, invitations, link } = await withInvitation();
    Object.assign(server.tab.supervisor.keys, { clusterId: 'successor' });
    await invitations.revoke(link, undefined);
    expect((await known()).keys).toEqual([keyOf(link)]);
  });

  test('remembers nothing for an unknown invitation', async () => {
    const { known, invitations } = await withInvitation();
    expect(await invitations.revoke(digestOf('unknown'), {})).toBe(false);
    expect((await known()).keys).toEqual([]);
  });

  test('commits ahead of other calls, within its timeout', async () => {
    const { data, invitations, link } = await withInvitation();
    await invitations.revoke(link, { timeoutMs: 500 });
    expect(data.items).toHaveBeenLastCalledWith([GUEST_KEYS_KEY], { timeout: 500 });
    expect(data.commit).toHaveBeenLastCalledWith(expect.anything(), 500, 'first');
  });

  test.each([
    { guest: undefined },
    { guest: 'ada' },
    { guest: [`guest-${digestOf('ada')}`] },
    { gest: 'ada' },
  ])('rejects the options %o', async (options) => {
    const { invitations, link } = await withInvitation();
    await expect(invitations.revoke(link, options as never)).rejects.toMatchObject(INVALID);
  });

  test('rejects a link of another cluster', async () => {
    const { invitations, link } = await withInvitation();
    await expect(invitations.revoke(link.replace('a', 'b'), {})).rejects.toThrow('another cluster');
    await expect(fakeMember().invitations.revoke(link, {})).rejects.toThrow('another cluster');
  });
});

describe('invitations', () => {
  test('reads with the given options', async () => {
    const { data, invitations } = fakeMember();
    await invitations.list({ consistency: 'local' });
    expect(data.items).toHaveBeenCalledWith(expect.anything(), { consistency: 'local' });
  });

  test('rejects an unknown option', async () => {
    const { invitations } = fakeMember();
    await expect(invitations.list({ limit: 1 } as never)).rejects.toMatchObject(INVALID);
  });
});
