import { describe, expect, test } from 'vitest';
import { GUEST_KEYS_KEY, ORIGIN_KEY } from '../../../../../src/rooms/library/contract/room-keys.ts';
import { RECEIPTS_PREFIX } from '../../../../../src/rooms/library/seam/action-protocol.ts';
import { hold, OWN_TIMEOUT_MS, settle } from './fake-data.ts';
import {
  digestOf,
  fakeMember,
  idOf,
  keyOf,
  KEYS,
  refusal,
  RIGHTS,
  times,
  withGuest,
  withInvitation,
  type Served,
} from './fake-member.ts';

const ORIGIN = digestOf('origin');
const QUESTION = { type: 'origin', origin: ORIGIN, proof: digestOf(`tabraft 1 origin ${KEYS.secret}`) };
const PACKET = { channel: 'chat', from: 'bob', json: '1', tab: 'page', count: 1 };

describe('a member', () => {
  test('opens no mirror before the first invitation', async () => {
    const { data, report } = fakeMember();
    await report({ hasGuestKeys: false });
    expect(data.mirrors).toEqual([]);
  });

  test('without a guest network opens no mirror', async () => {
    const { data, report } = fakeMember({ guestNetwork: undefined });
    await report();
    expect(data.mirrors).toEqual([]);
  });

  test('without a guest network cannot invite', async () => {
    const { invite } = fakeMember({ guestNetwork: undefined });
    await expect(invite()).rejects.toMatchObject({ code: 'not-running', outcome: 'failed' });
  });

  test('listens once, with one mirror, although an update rewrites the guest keys', async () => {
    const { data, network, invite } = await withInvitation({ name: 'n' });
    await invite({ name: 'n', label: 'new', update: true });
    expect(network.listen).toHaveBeenCalledExactlyOnceWith(
      KEYS,
      { app: 'test', signalingUrl: 'url' },
      expect.anything(),
      expect.anything(),
    );
    expect(data.mirrors).toHaveLength(1);
  });

  test.each<[string, number, (member: Served) => unknown]>([
    ['its node stops', 0, ({ data }) => (data.calls.node = null)],
    ['its run ends', 0, ({ tab }) => (tab.supervisor.run = null)],
    ['it departs', 0, ({ run }) => (run.hasDeparted = true)],
    ['the guest keys are deleted', 0, ({ data }) => data.set(GUEST_KEYS_KEY, null)],
    ['its node is replaced', 1, ({ data }) => (data.calls.node = {})],
    [
      'the guest keys are replaced',
      1,
      ({ data }) => data.set(GUEST_KEYS_KEY, JSON.stringify({ ...KEYS, secret: 'new' })),
    ],
  ])('disconnects its guests when %s, and starts %i new listeners', async (_, restarts, change) => {
    const member = await withGuest();
    await change(member);
    await member.report();
    await member.report();
    expect(member.guest.isClosed).toBe(true);
    expect(member.listener.close).toHaveBeenCalledOnce();
    expect(member.network.listen).toHaveBeenCalledTimes(1 + restarts);
  });

  test('warns once if it cannot listen, and starts no probe', async () => {
    const { data, network, onNotice, invite } = fakeMember();
    network.listen.mockImplementation(() => {
      throw new Error('Bad keys.');
    });
    await invite();
    await data.set(ORIGIN_KEY, ORIGIN);
    expect(onNotice).toHaveBeenCalledExactlyOnceWith({
      level: 'warning',
      text: 'This tab cannot serve guests: Bad keys.',
    });
    expect(network.search).not.toHaveBeenCalled();
  });

  test('replaces a mirror that has ended, and its index of expiries', async () => {
    const { server, data, report, link } = await withInvitation({ expiresAt: 2000 });
    await data.mirror.reader.return();
    await data.set(keyOf(link), null);
    await report();
    expect([...server.items.keys()]).toEqual([GUEST_KEYS_KEY]);
    expect(server.expiries.expired(2000, 9)).toEqual([]);
  });

  test('deletes the receipts of a revoked guest once it leads', async () => {
    const { data, report, link, guest } = await withGuest();
    await data.set(RECEIPTS_PREFIX + guest.tab, '{}');
    await data.set(keyOf(link), null);
    expect(data.stored.has(RECEIPTS_PREFIX + guest.tab)).toBe(true);
    await report({ role: 'leader' });
    expect(data.stored.has(RECEIPTS_PREFIX + guest.tab)).toBe(false);
  });

  test('tells its guests of each change in the room’s problems once', async () => {
    const { server, guest } = await withGuest();
    server.setProblems(['forked']);
    server.setProblems(['forked']);
    server.setProblems([]);
    await settle();
    expect(guest.bodiesOn('problems')).toEqual([['forked'], []]);
  });

  test('reports only the guests that are still connected', async () => {
    const { server, join, link, guest } = await withGuest();
    await (await join(link, 'bob')).leave();
    expect(server.diagnose()).toEqual({
      invitations: 1,
      connected: [{ id: guest.id, tabs: 1 }],
      servedTabs: 1,
    });
    expect(server.inspect().servedTabs()).toMatchObject([{ ...guest.grant, path: 'direct' }]);
    expect(server.inspect().streams.all.map(({ wire }) => wire)).toEqual([guest]);
  });

  test('announces each guest that joins or leaves at once', async () => {
    const { topics, guest } = await withGuest();
    await guest.leave();
    const tab = expect.stringContaining(guest.grant.guest) as string;
    expect(topics.broadcastsOn('guests')).toEqual([[{ ...guest.grant, tab }], []]);
  });

  test('counts only the guests that may use a channel as its audience', async () => {
    const { server, invite, join } = await withGuest();
    await join(await invite({}));
    expect(server.audienceOf('chat')).toBe(1);
  });

  test('holds a channel value until its mirror has the sender’s revision', async () => {
    const { data, channels, invite, guest } = await withGuest();
    channels.onPacket({ ...PACKET, grantsRevision: 2 });
    expect(data.mirror.requests).toContainEqual({ reach: 2 });
    expect(guest.bodiesOn('channel')).toEqual([]);
    await invite();
    expect(guest.bodiesOn('channel')).toEqual([['chat', 'bob', '1', 'page', 1]]);
  });

  test('holds no channel value while it has no guests', async () => {
    const { clock, channels } = await withInvitation();
    channels.onPacket({ ...PACKET, grantsRevision: 2 });
    expect(clock.pendingTimers).toBe(0);
  });

  test('keeps a guest whose invitation has not reached the mirror', async () => {
    const { data, forks, invite, join } = await withInvitation();
    data.isMirrorStale = true;
    const guest = await join(await invite());
    await data.pass(1000);
    expect(guest.isClosed).toBe(false);
    expect(forks.sendsGuestsOn).toHaveBeenLastCalledWith(0);
  });

  test('disconnects an idle guest as soon as the mirror shows its revocation', async () => {
    const { data, link, guest } = await withGuest();
    await data.set(keyOf(link), null);
    expect(guest.responses).toEqual([refusal('revoked')]);
  });
});

describe('a member remembers', () => {
  test('the revocations and removals of other members', async () => {
    const { known, data, invite, link } = await withInvitation();
    await invite({ name: 'kept' });
    await data.set(`${keyOf(link)}/guest`, '1');
    await data.set(keyOf(link), null);
    expect((await known()).keys).toEqual([`${keyOf(link)}/guest`, keyOf(link)]);
  });

  test('no revocation for an invitation that is missing from a replaced state', async () => {
    const { known, data, link } = await withInvitation();
    data.stored.delete(keyOf(link));
    await data.reloadMirror();
    expect((await known()).keys).toEqual([]);
  });

  test('no removal for a removal key that is deleted', async () => {
    const { known, data, link } = await withInvitation();
    await data.set(`${keyOf(link)}/guest`, null);
    expect((await known()).keys).toEqual([]);
  });

  test('the updates of other members', async () => {
    const { known, data, link } = await withInvitation();
    const update = { terms: { id: idOf(link), expiresAt: null }, updatedAt: 7 };
    await data.set(keyOf(link), JSON.stringify(update));
    expect((await known()).updates).toMatchObject([update]);
  });
});

describe('a grant that the executor reads', () => {
  test.each([
    { now: 1999, action: 'add', isValid: true },
    { now: 1999, action: undefined, isValid: true },
    { now: 1999, action: 'other', isValid: false },
    { now: 2000, action: undefined, isValid: false },
  ])('is valid at $now for the action $action: $isValid', async ({ now, action, isValid }) => {
    const { server, data, link, guest } = await withGuest({ ...RIGHTS, label: 'Ada', expiresAt: 2000 });
    const invitationAt = await server.readGrant(guest.grant, {
      item: (key: string) => data.stored.get(key),
    } as never);
    expect(invitationAt(now, action)).toEqual(isValid ? { id: idOf(link), label: 'Ada' } : null);
  });
});

describe('a tick', () => {
  test.each([
    [899, false],
    [900, true],
  ])('runs on a mirror message after %i ms: %s', async (ms, isClosed) => {
    const { data, clock, guest } = await withGuest({ expiresAt: 1001 });
    clock.skip(ms);
    await data.mirror.push({ type: 'changes', revision: 1, changes: [] });
    expect(guest.isClosed).toBe(isClosed);
  });

  test('is requested again after a mirror message, for the remaining time', async () => {
    const { data, clock } = await withGuest();
    clock.skip(300);
    await data.reloadMirror();
    expect(data.mirror.requests).toContain(700);
  });

  test('that is overdue is requested without delay', async () => {
    const { data, clock, dial } = await withGuest();
    clock.skip(5000);
    dial();
    expect(data.mirror.requests.at(-1)).toBe(0);
  });

  test('is no longer requested once the member has stopped listening', async () => {
    const { data, clock, report } = await withGuest();
    await report({ hasGuestKeys: false });
    clock.skip(300);
    await data.reloadMirror();
    expect(data.mirror.requests).not.toContain(700);
  });

  test('reads nothing while all grants are valid', async () => {
    const { data } = await withGuest();
    await data.pass(3000);
    expect(data.items).not.toHaveBeenCalled();
  });

  test('disconnects the guests after four election timeouts without a quorum', async () => {
    const { data, report, guest } = await withGuest();
    for (const hasQuorum of [false, true, false]) {
      await report({ hasQuorum });
      await data.pass(1000);
    }
    expect(guest.isClosed).toBe(false);
    await data.pass(1000);
    expect(guest.responses).toEqual([refusal('no-quorum')]);
  });

  test('does not count an earlier outage against a new guest', async () => {
    const { data, report, join, link } = await withGuest();
    await report({ hasQuorum: false });
    await data.pass(2000);
    await report({ hasQuorum: true });
    const guest = await join(link);
    await report({ hasQuorum: false });
    await data.pass(1000);
    expect(guest.isClosed).toBe(false);
  });

  test('sends guests to the other side of a fork', async () => {
    const { data, forks, guest } = await withGuest();
    forks.sendsGuestsOn.mockReturnValue(true);
    await data.pass(1000);
    expect(guest.responses).toEqual([refusal('other-copy')]);
  });

  test('renews the guests’ sightings', async () => {
    const { data, report, guest } = await withGuest();
    await report({ appliedIndex: 1 });
    await data.pass(1000);
    expect(guest.bodiesOn('sighting')).toMatchObject([{ replaced: [] }]);
  });

  test('follows the last guest’s departure until that is announced', async () => {
    const { data, topics, join, link } = await withGuest();
    await data.pass(900);
    const others = [];
    for (const name of ['ada', ...times(12, String)]) others.push(await join(link, name));
    for (const guest of others) await guest.leave();
    await data.pass(100);
    expect(topics.broadcastsOn('guests').at(-1)).not.toEqual([]);
    await data.pass(1000);
    expect(topics.broadcastsOn('guests').at(-1)).toEqual([]);
  });
});

describe('the probe for other origins', () => {
  test('does not run in a room that was never restored', async () => {
    const { network } = await withInvitation();
    expect(network.search).not.toHaveBeenCalled();
  });

  test.each([{ hasQuorum: false }, { role: 'learner' }, { hasGuestKeys: false }])(
    'pauses while the status has %j',
    async (change) => {
      const { data, network, search, report } = await withInvitation();
      await data.set(ORIGIN_KEY, ORIGIN);
      await report();
      await report(change);
      expect(network.search).toHaveBeenCalledOnce();
      expect(search.close).toHaveBeenCalledOnce();
      await report({ hasQuorum: true, role: 'leader', hasGuestKeys: true });
      expect(network.search).toHaveBeenCalledTimes(2);
    },
  );

  test('reports a fork to all members', async () => {
    const { data, search, topics, forks } = await withInvitation();
    await data.set(ORIGIN_KEY, ORIGIN);
    await data.pass(1);
    expect(search.wires[0]?.received).toEqual([QUESTION]);
    await search.wires[0]?.say({ type: 'origin', isSame: false });
    expect(forks.onOtherOrigin).toHaveBeenCalledOnce();
    expect(topics.broadcastsOn('other-origin')).toEqual([null]);
  });

  test('is believed by the other members', () => {
    const { topics, forks } = fakeMember();
    topics.receive('other-origin', null);
    expect(forks.onOtherOrigin).toHaveBeenCalledOnce();
  });
});

describe('a member that is asked for its origin', () => {
  test('reports no fork if the origins match', async () => {
    const { data, dial, forks } = await withInvitation();
    await data.set(ORIGIN_KEY, ORIGIN);
    const wire = dial();
    await wire.say(QUESTION);
    expect(wire).toMatchObject({ received: [{ type: 'origin', isSame: true }], isClosed: false });
    expect(forks.onOtherOrigin).not.toHaveBeenCalled();
  });

  test('reports a fork once a read has confirmed its quorum', async () => {
    const { data, dial, forks } = await withInvitation();
    const release = hold(data.items);
    const wire = dial();
    await wire.say(QUESTION);
    expect(data.items).toHaveBeenLastCalledWith([ORIGIN_KEY], { timeout: OWN_TIMEOUT_MS }, 'apart');
    expect(wire.received).toEqual([]);
    await release();
    expect(wire.received).toEqual([{ type: 'origin', isSame: false }]);
    expect(forks.onOtherOrigin).toHaveBeenCalledOnce();
  });

  test('records the other cluster, but does not answer, if it has no quorum', async () => {
    const { report, dial, forks } = await withInvitation();
    await report({ hasQuorum: false });
    const wire = dial();
    await wire.say(QUESTION);
    expect(wire).toMatchObject({ received: [], isClosed: true });
    expect(forks.onOtherOrigin).toHaveBeenCalledOnce();
  });

  test('hangs up if the proof is wrong', async () => {
    const { dial, forks } = await withInvitation();
    const wire = dial();
    await wire.say({ ...QUESTION, proof: digestOf('wrong') });
    expect(wire).toMatchObject({ received: [], isClosed: true });
    expect(forks.onOtherOrigin).not.toHaveBeenCalled();
  });
});
