import { expect, test } from 'vitest';
import { GUEST, guestRoom, HOST, OTHER_GUEST, OTHER_HOST } from '../../../support/guest-room.ts';
import { flood, joinRoom, sendJoin, startSite } from '../../../support/signaling-site.ts';

const { asGuest, asHost } = guestRoom;
const relay = (to: string, payload = 'c2VhbGVk') => ({ type: 'relay', to, payload });
const FAST = {
  guestBytesPerSecond: 2 ** 30,
  roomGuestsBytesPerSecond: 2 ** 30,
  relayRoomBytesPerSecond: 2 ** 30,
};

test('a host needs the room’s key to join, even when it replaces another host', async () => {
  const site = await startSite();
  const host = await joinRoom(site, HOST, asHost);
  for (const options of [asGuest, { ...asHost, key: 'wrong-0123456789abcdef' }])
    expect(await (await sendJoin(site, HOST, options)).refusal()).toBe('malformed');
  expect(await host.drain()).toEqual([]);
  await joinRoom(site, HOST);
});

test('guests are notified only about hosts, and hosts only about guests that leave', async () => {
  const site = await startSite();
  const host = await joinRoom(site, HOST, asHost);
  const guest = await joinRoom(site, GUEST, asGuest);
  const other = await sendJoin(site, OTHER_GUEST, asGuest);
  expect(await other.next()).toMatchObject({ type: 'joined', peers: [HOST] });
  const cohost = await sendJoin(site, OTHER_HOST, asHost);
  expect(await cohost.next()).toMatchObject({ type: 'joined', peers: [] });
  for (const peer of [cohost, other]) {
    peer.send({ type: 'leave' });
    await peer.drain();
  }
  expect(await host.drain()).toEqual([{ type: 'peer-left', peer: OTHER_GUEST }]);
  expect(await guest.drain()).toEqual([
    { type: 'peer-joined', peer: OTHER_HOST },
    { type: 'peer-left', peer: OTHER_HOST },
  ]);
});

test('a guest can send to a host, but not to another guest', async () => {
  const site = await startSite();
  const host = await joinRoom(site, HOST, asHost);
  const guest = await joinRoom(site, GUEST, asGuest);
  const other = await joinRoom(site, OTHER_GUEST, asGuest);
  for (const to of [HOST, OTHER_GUEST]) {
    guest.send(relay(to));
    guest.sendFrame(to, 'sealed');
  }
  expect(await guest.drain()).toMatchObject([{ code: 'no-such-peer' }, { peer: OTHER_GUEST, payload: '' }]);
  expect(await host.drain()).toMatchObject([{ from: GUEST }, { peer: GUEST, payload: 'sealed' }]);
  expect(await other.drain()).toEqual([]);
});

test('guests and hosts have separate limits', async () => {
  const site = await startSite({ limits: { guestsPerRoom: 1, peersPerRoom: 1 } });
  await joinRoom(site, GUEST, asGuest);
  expect(await (await sendJoin(site, OTHER_GUEST, asGuest)).refusal()).toBe('room-full');
  await joinRoom(site, HOST, asHost);
  expect(await (await sendJoin(site, OTHER_HOST, asHost)).refusal()).toBe('room-full');
});

// macOS has only one loopback address by default.
test.skipIf(process.platform === 'darwin')(
  'a full room’s slots are shared between IP addresses, so one address cannot lock out the others',
  async () => {
    const site = await startSite({ limits: { guestsPerRoom: 5, peersPerRoom: 2 } });
    const from = (last: number) => ({ ...asGuest, localAddress: `127.0.0.${last}` });
    const host = await joinRoom(site, HOST, asHost);
    const early = await joinRoom(site, `${GUEST}e`, from(2));
    const crowd = [];
    for (const at of '0123') crowd.push(await joinRoom(site, GUEST + at, from(1)));
    const left = (at: number) => ({ type: 'peer-left', peer: `${GUEST}${at}` });

    await joinRoom(site, `${GUEST}f`, from(2));
    expect(await crowd[3]?.next()).toMatchObject({
      code: 'room-full',
      reason: 'a room has at most 5 guests',
    });
    expect(await host.drain()).toEqual([left(3)]);
    // The addresses have three places and two. Neither gets one of the other's.
    for (const last of [1, 2])
      expect(await (await sendJoin(site, OTHER_GUEST, from(last))).refusal()).toBe('room-full');
    await joinRoom(site, `${GUEST}g`, from(3));
    expect(await host.drain()).toEqual([left(2)]);
    expect(await early.drain()).toEqual([]);

    // Hosts keep their places, and take none from guests.
    await joinRoom(site, OTHER_HOST, asHost);
    const third = await sendJoin(site, `${HOST}3`, { ...from(4), ...asHost });
    expect(await third.refusal()).toBe('room-full');
  },
);

test('a quarter of each IP address’s connection limit is reserved for members', async () => {
  const site = await startSite({ limits: { connectionsPerAddress: 4 } });
  for (const at of '123') await joinRoom(site, GUEST + at, asGuest);
  const late = await sendJoin(site, GUEST, asGuest);
  expect(await late.refusal()).toBe('too-many-connections');
  await expect.poll(() => site.health().connections).toBe(3);
  await joinRoom(site, 'member-0123456789abcdef');
});

test.each([
  ['guestBytesPerSecond', 'one guest'],
  ['roomGuestsBytesPerSecond', 'the guests of one room'],
])('the server throttles a guest that exceeds %s, but not a light guest or the host', async (limit, whom) => {
  const site = await startSite({ limits: { [limit]: 40_000 } });
  const host = await joinRoom(site, HOST, asHost);
  const heavy = await joinRoom(site, GUEST, asGuest);
  const light = await joinRoom(site, OTHER_GUEST, asGuest);
  heavy.send(relay(HOST, 'x'.repeat(45_000)));
  expect((await heavy.nextOf('refused')).reason).toBe(
    `the server reads at most 40000 bytes a second from ${whom}`,
  );
  light.sendFrame(HOST, 'sealed');
  expect(await light.drain()).toEqual([]);
  host.sendFrame(OTHER_GUEST, 'x'.repeat(65_536));
  expect(await host.drain()).toMatchObject([{ from: GUEST }, { peer: OTHER_GUEST }]);
});

test('a guest that floods a slow host leaves space for others, and the host stays connected', async () => {
  const site = await startSite({
    limits: { ...FAST, relayReceiverBufferBytes: 2 ** 20, sendBufferBytes: 1000 },
  });
  const host = await joinRoom(site, HOST, asHost);
  const heavy = await joinRoom(site, GUEST, asGuest);
  const light = await joinRoom(site, OTHER_GUEST, asGuest);
  host.socket.pause();
  await flood(heavy, HOST, () => site.health().relay.drops.busy > 0);
  for (let count = 0; count < 10; count += 1) heavy.send(relay(HOST, 'x'.repeat(45_000)));
  expect(await heavy.drain()).toContainEqual(expect.objectContaining({ code: 'peer-busy' }));
  light.sendFrame(HOST, 'x'.repeat(65_536));
  light.send(relay(HOST), { type: 'leave' });
  expect(await light.drain()).toEqual([]);
  host.socket.resume();
  expect((await host.drain()).slice(-3)).toMatchObject([
    { type: 'frame', peer: OTHER_GUEST },
    { type: 'relayed', from: OTHER_GUEST },
    { type: 'peer-left', peer: OTHER_GUEST },
  ]);
});
