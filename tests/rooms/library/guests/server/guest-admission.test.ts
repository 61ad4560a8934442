import { describe, expect, test, vi } from 'vitest';
import { ORIGIN_KEY } from '../../../../../src/rooms/library/contract/room-keys.ts';
import { keysOfGrant } from '../../../../../src/rooms/library/guests/protocol/grants.ts';
import type { Welcome } from '../../../../../src/rooms/library/guests/protocol/messages.ts';
import type { ReadCounters } from '../../../../../src/shared/base/clock.ts';
import { hold, OWN_TIMEOUT_MS, settle } from './fake-data.ts';
import {
  digestOf,
  helloOf,
  keyOf,
  RANGE,
  read,
  refusal,
  RIGHTS,
  times,
  withGuest,
  withInvitation,
} from './fake-member.ts';

describe('the welcome', () => {
  test('describes the invitation and the room', async () => {
    const { server, data, join, link } = await withInvitation();
    await data.set(ORIGIN_KEY, 'origin');
    data.roundTripMs = 300;
    server.setProblems(['older-tabs']);
    expect((await join(link)).received).toMatchObject([
      {
        type: 'welcome',
        terms: RIGHTS,
        grantsOwnKeys: true,
        history: digestOf('test/room'),
        sighting: { replaced: [] },
        origin: 'origin',
        time: 1000,
        problems: ['older-tabs'],
        roundTripMs: 300,
      },
    ]);
  });

  test('follows a linearizable read that does not queue behind the member’s calls', async () => {
    const { data, join, link } = await withInvitation();
    const { grant } = await join(link);
    expect(data.items).toHaveBeenCalledWith(keysOfGrant(grant), { timeout: OWN_TIMEOUT_MS }, 'apart');
  });

  test('raises the limit on the length of requests', async () => {
    const { guest } = await withGuest();
    await guest.say(read(`public/${'x'.repeat(1100)}`));
    expect(guest.responses).toMatchObject([{ type: 'result' }]);
  });
});

describe('a member refuses a guest', () => {
  test('of another protocol version, without reading its invitation', async () => {
    const { data, dial, link } = await withInvitation();
    data.items.mockClear();
    const wire = dial();
    await wire.say({ ...helloOf(link), version: 2 });
    expect(wire.received).toEqual([refusal('version')]);
    expect(data.items).not.toHaveBeenCalled();
  });

  test('while it has no quorum', async () => {
    const { report, join, link } = await withInvitation();
    await report({ hasQuorum: false });
    expect((await join(link)).received).toEqual([refusal('no-quorum')]);
  });

  test('while it does not know the cluster time', async () => {
    const { sharedClock, join, link } = await withInvitation();
    sharedClock.isSet = false;
    expect((await join(link)).received).toEqual([refusal('no-quorum')]);
  });

  test('whose invitation it cannot read', async () => {
    const { data, join, link } = await withInvitation();
    data.items.mockRejectedValueOnce(new Error('Timed out.'));
    expect((await join(link)).received).toEqual([refusal('no-quorum')]);
  });

  test('whose invitation is revoked', async () => {
    const { invitations, join, link } = await withInvitation();
    await invitations.revoke(link, {});
    expect((await join(link)).received).toEqual([refusal('revoked')]);
  });

  test('whose invitation the other side of a fork may have, but not for good', async () => {
    const { server, invitations, join, link } = await withInvitation();
    await invitations.revoke(link, {});
    server.setProblems(['forked']);
    expect((await join(link)).received).toEqual([refusal('other-copy')]);
  });

  test('that was removed, even during a fork', async () => {
    const { server, invitations, join, link, guest } = await withGuest();
    await invitations.revoke(link, { guest: guest.id });
    server.setProblems(['forked']);
    expect((await join(link)).received).toEqual([{ ...refusal('revoked'), isRemoved: true }]);
  });

  test('whose invitation is older than the fork', async () => {
    const { forks, join, link } = await withInvitation();
    forks.sendsGuestsOn.mockImplementation((revision) => revision === 1);
    expect((await join(link)).received).toEqual([refusal('other-copy')]);
  });

  test('to which it finds no path', async () => {
    const { dial, link } = await withInvitation();
    const wire = dial();
    wire.admit = () => Promise.resolve(false);
    await wire.say(helloOf(link));
    expect(wire.received).toEqual([refusal('no-path')]);
  });

  test('whose invitation is revoked during the search for a path', async () => {
    const { invitations, dial, link } = await withInvitation();
    const wire = dial();
    wire.admit = () => invitations.revoke(link, {});
    await wire.say(helloOf(link));
    expect(wire).toMatchObject({ received: [], isClosed: true });
  });

  test('whose invitation has expired, and deletes that invitation', async () => {
    const { data, clock, join, link } = await withInvitation({ expiresAt: 2000 });
    clock.skip(1000);
    expect((await join(link)).received).toEqual([refusal('revoked')]);
    expect(data.commit).toHaveBeenLastCalledWith(
      [{ op: 'DELETE_PREFIX', key: keyOf(link) }],
      OWN_TIMEOUT_MS,
      'first',
    );
  });
});

describe('a guest', () => {
  test('is admitted if an update extends its invitation just before the member deletes it', async () => {
    const { data, clock, invitations, join, link } = await withInvitation({ name: 'n', expiresAt: 2000 });
    const commitUpdate = hold(data.commit);
    void invitations.invite({ name: 'n', update: true });
    await settle();
    clock.skip(1000);
    const commitDeletion = hold(data.commit);
    const guest = await join(link);
    await commitUpdate();
    await commitDeletion();
    expect(guest.received).toMatchObject([{ type: 'welcome', terms: { expiresAt: null } }]);
  });

  test('is welcomed only once its sighting has been examined', async () => {
    const { server, tab, run, forks, platform, dial, link, guest } = await withGuest();
    const { sighting } = guest.received[0] as Welcome;
    tab.supervisor.keys.secret = 'successor';
    run.lineage.ancestors = () => [{ secret: 'room' }];
    run.lineage.moves = [{ secret: 'slow', agoMs: 0 }];
    await dial().say(helloOf(link));
    forks.onSighting.mockImplementation(() => server.setProblems(['forked']));
    const release = hold(platform.deriveKeys);
    const wire = dial();
    await wire.say({ ...helloOf(link), sighting: sighting.token });
    await release();
    expect(wire.received).toMatchObject([{ type: 'welcome', problems: ['forked'] }]);
  });

  test('that leaves during the read of its invitation causes no search for a path', async () => {
    const { data, join, link } = await withInvitation();
    const release = hold(data.items);
    const guest = await join(link);
    guest.admit = vi.fn();
    await guest.leave();
    await release();
    expect(guest.admit).not.toHaveBeenCalled();
  });

  test('that leaves during the search for a path gets no session', async () => {
    const { server, dial, link } = await withInvitation();
    const wire = dial();
    wire.admit = () => wire.leave().then(() => true);
    await wire.say(helloOf(link));
    await settle();
    expect(server.diagnose().servedTabs).toBe(0);
  });

  test('that dials again replaces its session', async () => {
    const { server, join, link, guest } = await withGuest();
    await join(link);
    expect(guest.isClosed).toBe(true);
    expect(server.diagnose().servedTabs).toBe(1);
  });

  test('may have eight tabs, whatever other guests have', async () => {
    const { join, link } = await withGuest();
    for (const tab of '12345678') expect((await join(link, 'bob', tab)).isClosed).toBe(false);
    expect((await join(link, 'bob', '9')).received).toEqual([refusal('full')]);
  });

  test('does not fit into a member that its own invitation has filled', async () => {
    const { platform, join, link } = await withGuest();
    platform.limits.guestTabs = 1;
    expect((await join(link, 'bob')).received).toEqual([refusal('full')]);
  });

  test('displaces the newest guest of an invitation that has filled the member', async () => {
    const { platform, invite, join, link } = await withGuest();
    platform.limits.guestTabs = 2;
    const newest = await join(link, 'bob');
    expect((await join(await invite(), 'cy')).isClosed).toBe(false);
    expect(newest.responses).toEqual([refusal('full')]);
  });

  test('may send requests worth 1 MiB at once, and then 256 KiB per second', async () => {
    const { data, guest } = await withGuest();
    await guest.say(...times(200, () => read(RANGE)));
    expect(guest.responses).toHaveLength(126);
    await data.pass(1000);
    expect(guest.responses).toHaveLength(157);
  });

  test('may receive 4 MiB at once, and then 1 MiB per second', async () => {
    const { data, guest } = await withGuest();
    await data.set('public/a', 'x'.repeat(450_000));
    await guest.say(...times(13, () => read(RANGE)));
    expect(guest.responses).toHaveLength(9);
    await data.pass(1000);
    expect(guest.responses).toHaveLength(11);
  });

  test('is not read while too many of its requests are queued', async () => {
    const { platform, data, guest } = await withGuest();
    platform.limits.guestRequests = 1;
    const release = hold(data.items, 4);
    guest.isSilent = true;
    await guest.say(...times(5, () => read(RANGE)), { type: 'clock', body: [1, 2] });
    expect(guest.bodiesOn('clock')).toEqual([]);
    await release();
    expect(guest.bodiesOn('clock')).toHaveLength(1);
  });
});

describe('requests that follow the hello', () => {
  test('are answered after the welcome', async () => {
    const { dial, link } = await withInvitation();
    const wire = dial();
    await wire.say(helloOf(link), ...times(16, (id) => read('public/a', id)));
    expect(wire.responses).toHaveLength(16);
  });

  test('need no second confirmation of the quorum', async () => {
    const { data, dial, link } = await withInvitation();
    await dial().say(helloOf(link), { type: 'watch', id: 1, scope: { key: 'public/a' } });
    expect(data.watch.scope).toMatchObject({ isConfirmed: true });
  });

  test.each([
    ['are too many', times(17, (id) => read('public/a', id))],
    ['are too long', [read('x'.repeat(1024))]],
    ['have an effect', [{ type: 'presence', id: 1, name: 'people', text: '1' }]],
    ['reuse the id of a watch', times(2, () => ({ type: 'watch', id: 1, scope: { key: 'public/a' } }))],
  ])('end the connection if they %s', async (_, requests) => {
    const { server, dial, link } = await withInvitation();
    const wire = dial();
    await wire.say(helloOf(link), ...requests);
    expect(wire.isClosed).toBe(true);
    expect(wire.responses).toEqual([]);
    expect(server.diagnose().servedTabs).toBe(0);
  });
});

describe('a connection without a session', () => {
  test('is closed after 30 ticks, while a session stays', async () => {
    const { data, dial, guest } = await withGuest();
    const wire = dial();
    await data.pass(30_000);
    expect(wire.isClosed).toBe(false);
    await data.pass(1000);
    expect(wire.isClosed).toBe(true);
    expect(guest.isClosed).toBe(false);
  });

  test('is closed sooner if it answers no ping', async () => {
    const { data, dial } = await withInvitation();
    const wire = dial();
    wire.isSilent = true;
    await data.pass(21_000);
    expect(wire.isClosed).toBe(true);
  });

  test('is evicted by the 256th after it', async () => {
    const { dial } = await withInvitation();
    const oldest = dial();
    times(255, dial);
    expect(oldest.isClosed).toBe(false);
    dial();
    expect(oldest.received).toEqual([refusal('full')]);
  });

  test('causes no more ticks once it has closed', async () => {
    const { data, clock, dial } = await withInvitation();
    await dial().leave();
    await data.pass(1000);
    expect(clock.pendingTimers).toBe(0);
  });

  test('outlasts the quorum only if it has sent nothing', async () => {
    const { data, report, dial, join, link } = await withInvitation();
    const quiet = dial();
    hold(data.items);
    const waiting = await join(link);
    await report({ hasQuorum: false });
    await data.pass(2000);
    expect(waiting.received).toEqual([refusal('no-quorum')]);
    expect(quiet.isClosed).toBe(false);
  });

  test('is closed when the member stops listening', async () => {
    const { report, dial } = await withInvitation();
    const wire = dial();
    await report({ hasGuestKeys: false });
    expect(wire.isClosed).toBe(true);
  });
});

test('a guest that leaves during a download leaves no bytes on the shared uplink', async () => {
  const { data, clock, dial, guest } = await withGuest();
  const counters: ReadCounters[] = [];
  Object.assign(clock, { watchCounters: (counter: ReadCounters) => counters.push(counter) });
  const uplinkBytes = () => counters[0]?.()?.['uplinkBytes'];
  dial();
  await data.set('public/a', 'x'.repeat(60_000));
  guest.isSilent = true;
  await guest.say(read('public/a'));
  expect(uplinkBytes()).toBeGreaterThan(0);
  await guest.leave();
  expect(uplinkBytes()).toBe(0);
});
