import { once } from 'node:events';
import { createClient } from '@redis/client';
import { afterEach, beforeEach, describe, expect, type MockInstance, onTestFinished, test, vi } from 'vitest';
import { MAX_PAYLOAD_CHARS } from '../../../../signaling/protocol/messages.ts';
import type { SignalingLimits } from '../../../../signaling/options/options.ts';
import { GUEST, guestRoom, HOST, OTHER_GUEST } from '../../../support/guest-room.ts';
import { startRedisCluster } from '../../../support/redis-cluster.ts';
import { REDIS_SERVER, RedisServer } from '../../../support/redis-server.ts';
import { type Received, SignalingPeer } from '../../../support/signaling-peer.ts';
import { flood, joinRoom, sendJoin, startSite, type Site } from '../../../support/signaling-site.ts';

const ROOM = 'room-0123456789abcdef';
const ALICE = 'alice-0123456789abcdef';
const BOB = 'bob-0123456789abcdef';
const CAROL = 'carol-0123456789abcdef';
const PAYLOAD = 'c2VhbGVk';

describe.skipIf(REDIS_SERVER === undefined)('servers that share a Redis', () => {
  let redis: RedisServer;
  let errors: MockInstance<typeof console.error>;

  beforeEach(async () => {
    errors = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    vi.spyOn(console, 'log').mockImplementation(() => undefined);
    redis = new RedisServer();
    await redis.start();
    onTestFinished(async () => {
      await redis.stop();
      vi.restoreAllMocks();
    });
  });

  // The servers must then come back.
  afterEach(async () => {
    if (!redis.isRunning) await redis.start();
  });

  function start(limits: Partial<SignalingLimits> = {}, { url } = redis, relay = true): Promise<Site> {
    return startSite({ redis: url, limits, relay });
  }

  /** Starts servers and waits until each hears the others. */
  async function startTwo(limits: Partial<SignalingLimits> = {}): Promise<[Site, Site]> {
    const servers: [Site, Site] = [await start(limits), await start(limits)];
    await linked(servers, 1);
    return servers;
  }

  async function linked(servers: readonly Site[], others: number): Promise<void> {
    for (const server of servers)
      await expect
        .poll(() => server.metrics(), { timeout: 20_000 })
        .toContain(`\ntabraft_other_servers ${others}\n`);
  }

  async function open({ port }: Site): Promise<SignalingPeer> {
    const peer = new SignalingPeer(port);
    onTestFinished(() => peer.socket.terminate());
    await once(peer.socket, 'open');
    return peer;
  }

  /** Joins the room and waits until the peer has heard of these others, from whichever server. */
  async function join(server: Site, id: string, others: readonly string[] = []): Promise<SignalingPeer> {
    const peer = await open(server);
    peer.send({ type: 'join', room: ROOM, peer: id });
    const first = await peer.next();
    if (first.type !== 'joined') throw new Error(`expected to join, received ${JSON.stringify(first)}`);
    const known = new Set(first.peers);
    while (!others.every((other) => known.has(other))) {
      const message = await peer.next();
      if (message.type === 'peer-joined') known.add(message.peer);
    }
    expect([...known].sort()).toEqual([...others].sort());
    return peer;
  }

  /** Skips what comes before. */
  async function until(peer: SignalingPeer, expected: Partial<Received>): Promise<Received> {
    for (;;) {
      const message = await peer.next();
      if (Object.entries(expected).every(([key, value]) => message[key as keyof Received] === value))
        return message;
    }
  }

  const relay = (to: string) => ({ type: 'relay', to, payload: PAYLOAD });
  const relayed = (from: string) => ({ type: 'relayed', from, payload: PAYLOAD }) as const;

  test('announce peers that join and leave', async () => {
    const [north, south] = await startTwo();
    const alice = await join(north, ALICE);
    const bob = await join(south, BOB, [ALICE]);
    expect(await alice.next()).toEqual({ type: 'peer-joined', peer: BOB });
    bob.send(relay(ALICE));
    expect(await alice.next()).toEqual(relayed(BOB));
    alice.send(relay(BOB));
    expect(await bob.next()).toEqual(relayed(ALICE));
    alice.send({ type: 'leave' });
    expect(await bob.next()).toEqual({ type: 'peer-left', peer: ALICE });
    bob.send(relay(ALICE));
    expect(await bob.refusal()).toBe('no-such-peer');
  });

  test('enforce the rules of a guest room', async () => {
    const [north, south] = await startTwo({ guestsPerRoom: 2, peersPerRoom: 1 });
    const other = await joinRoom(north, OTHER_GUEST, guestRoom.asGuest);
    const guest = await joinRoom(south, GUEST, guestRoom.asGuest);
    const host = await joinRoom(north, HOST, guestRoom.asHost);
    expect(await guest.next()).toEqual({ type: 'peer-joined', peer: HOST });
    guest.send(relay(OTHER_GUEST));
    expect(await guest.refusal()).toBe('no-such-peer');
    guest.sendFrame(OTHER_GUEST, 'sealed');
    expect(await guest.next()).toEqual({ type: 'frame', peer: OTHER_GUEST, payload: '' });
    expect(await (await sendJoin(south, `${GUEST}3`, guestRoom.asGuest)).refusal()).toBe('room-full');
    guest.send(relay(HOST), { type: 'leave' });
    expect(await host.next()).toEqual(relayed(GUEST));
    expect(await host.next()).toEqual({ type: 'peer-left', peer: GUEST });
    expect(await other.drain()).toEqual([{ type: 'peer-joined', peer: HOST }]);
  });

  test('relay between the nodes of a Redis Cluster, and report no failure', async () => {
    const [first, second] = await startRedisCluster();
    const north = await start({}, first);
    const south = await start({}, second);
    await linked([north, south], 1);
    const alice = await join(north, ALICE);
    const bob = await join(south, BOB, [ALICE]);
    expect(await alice.next()).toEqual({ type: 'peer-joined', peer: BOB });
    bob.send(relay(ALICE));
    expect(await alice.next()).toEqual(relayed(BOB));
    alice.send(relay(BOB));
    expect(await bob.next()).toEqual(relayed(ALICE));
    expect(south.health().refused).toEqual({});
  });

  test('reject a relayed message that Redis does not accept', async () => {
    const [north, south] = await startTwo();
    await join(north, ALICE);
    const bob = await join(south, BOB, [ALICE]);
    await redis.stop();
    bob.send(relay(ALICE));
    expect(await bob.refusal()).toBe('no-such-peer');
  });

  describe('have relays that', () => {
    const closing = { type: 'frame', peer: BOB, payload: '' };

    /** Alice and Bob join with circuits, and Alice hears of Bob. */
    async function meet([north, south]: readonly [Site, Site], circuits = true) {
      await linked([north, south], 1);
      const alice = await joinRoom(north, ALICE);
      const bob = await joinRoom(south, BOB, { circuits });
      await alice.nextOf('peer-joined');
      // A message takes the same way as the news of Alice's join.
      alice.send(relay(BOB));
      await bob.nextOf('relayed');
      return { alice, bob };
    }

    test('forward arbitrary binary frames in order, in both directions', async () => {
      const { alice, bob } = await meet(await startTwo());
      const payloads = ['\x00\xff\xfe{', 'x'.repeat(65_536), ''];
      for (const payload of payloads) alice.sendFrame(BOB, payload);
      for (const payload of payloads)
        expect(await bob.next()).toEqual({ type: 'frame', peer: ALICE, payload });
      bob.sendFrame(ALICE, 'back');
      expect(await alice.next()).toEqual({ type: 'frame', peer: BOB, payload: 'back' });
    });

    test.each([
      ['a page from an older release', true, false],
      ['a page on a server without a relay', false, true],
    ])('close a circuit to %s', async (_name, hasRelay, circuits) => {
      const { alice, bob } = await meet([await start(), await start({}, redis, hasRelay)], circuits);
      alice.sendFrame(BOB, 'sealed');
      expect([await alice.next(), await bob.drain()]).toEqual([closing, []]);
    });

    test('close a circuit to a receiver that does not read', async () => {
      const [north, south] = await startTwo({ relayReceiverBufferBytes: 100_000 });
      const { alice, bob } = await meet([north, south]);
      bob.socket.pause();
      const responses = await flood(alice, BOB, () => north.health().refused['peer-busy'] === 1);
      responses.push(...(await alice.drain()));
      expect(responses.slice(0, 2)).toMatchObject([closing, { code: 'peer-busy' }]);
    });

    test('drop frames if Redis is down or its queue limit is exceeded', async () => {
      const [north, south] = await startTwo({ relayRedisBufferBytes: 2000 });
      const { alice, bob } = await meet([north, south]);
      for (let frames = 0; frames < 5; frames += 1) {
        alice.sendFrame(BOB, 'x'.repeat(100));
        await bob.nextOf('frame');
      }
      alice.sendFrame(BOB, 'x'.repeat(2000));
      expect(await alice.next()).toEqual(closing);
      await redis.stop();
      alice.sendFrame(BOB, 'sealed');
      expect(await alice.next()).toEqual(closing);
      expect(north.health().relay.drops).toEqual({ absent: 0, busy: 0, redis: 2 });
    });
  });

  test('send the current peers to a server that starts later', async () => {
    const north = await start();
    await join(north, ALICE);
    const south = await start();
    await join(south, BOB, [ALICE]);
  });

  test('enforce the room size limit across servers', async () => {
    const [north, south] = await startTwo({ peersPerRoom: 2 });
    await join(north, ALICE);
    await join(south, BOB, [ALICE]);
    const carol = await open(south);
    carol.send({ type: 'join', room: ROOM, peer: CAROL });
    expect(await carol.refusal()).toBe('room-full');
  });

  test('reject messages for a receiver that does not read', async () => {
    const [north, south] = await startTwo({
      sendBufferBytes: 100_000,
      messagesBurst: 10_000,
      textConnectionBytesPerSecond: 2 ** 30,
      textAddressBytesPerSecond: 2 ** 30,
      textServerBytesPerSecond: 2 ** 30,
    });
    const bob = await join(south, BOB);
    const alice = await join(north, ALICE, [BOB]);
    bob.socket.pause();
    let response: Received = { type: 'pong' };
    while (response.type === 'pong') {
      alice.send({ ...relay(BOB), payload: 'A'.repeat(MAX_PAYLOAD_CHARS) }, { type: 'ping' });
      response = await alice.next();
    }
    expect(response).toMatchObject({ type: 'refused', code: 'peer-busy' });
  });

  test('let a page move between servers without announcing that it left', async () => {
    const [north, south] = await startTwo({ heartbeatMs: 3000 });
    const older = await join(north, ALICE);
    const bob = await join(south, BOB, [ALICE]);
    const newer = await join(south, ALICE, [BOB]);
    expect(await bob.next()).toEqual({ type: 'peer-joined', peer: ALICE });
    await until(older, { type: 'refused', code: 'replaced' });
    expect(await older.closed).toBe(4001);

    // The page connects to the other server while its own one stops.
    await south.close();
    for (const peer of [bob, newer]) expect(await peer.refusal()).toBe('shutting-down');
    const carol = await join(north, CAROL, [ALICE, BOB]);
    await join(north, ALICE, [BOB, CAROL]);
    expect(await carol.next()).toEqual({ type: 'peer-joined', peer: ALICE });
    // Bob does not come back.
    expect(await carol.next()).toEqual({ type: 'peer-left', peer: BOB });
    await linked([north], 0);
    carol.send({ type: 'ping' });
    expect(await carol.next()).toEqual({ type: 'pong' });
  });

  test('keep running and keep remote peers during a Redis outage, and resync their rooms afterwards', async () => {
    const [north, south] = await startTwo({ heartbeatMs: 300 });
    const alice = await join(north, ALICE);
    const bob = await join(south, BOB, [ALICE]);
    await redis.stop();
    await linked([north, south], 0);
    const carol = await join(south, CAROL, [ALICE, BOB]);
    expect(await bob.next()).toEqual({ type: 'peer-joined', peer: CAROL });
    carol.send(relay(BOB));
    await until(bob, relayed(CAROL));

    await redis.start();
    await until(alice, { type: 'peer-joined', peer: CAROL });
    alice.send(relay(BOB));
    await until(bob, relayed(ALICE));
    await north.close();
    await until(bob, { type: 'peer-left', peer: ALICE });
    expect(errors).toHaveBeenCalledWith(
      expect.stringContaining('Redis cannot be reached, so tabs on this server cannot find tabs'),
    );
  });

  test('keep the older of two peers that took a room’s last slot at the same time', async () => {
    await redis.stop();
    const limits = { peersPerRoom: 1, heartbeatMs: 300 };
    const north = await start(limits);
    const south = await start(limits);
    const alice = await join(north, ALICE);
    const bob = await join(south, BOB);
    await redis.start();
    await until(bob, { type: 'refused', code: 'room-full' });
    expect(await bob.closed).toBe(1008);
    await linked([north, south], 1);
    alice.send({ type: 'ping' });
    await until(alice, { type: 'pong' });
    expect([north, south].map((server) => server.health().peers)).toEqual([1, 0]);
  });

  test('ignore invalid messages from Redis', async () => {
    const [north, south] = await startTwo();
    const alice = await join(north, ALICE);
    const client = await createClient({ url: redis.url }).connect();
    const from = 'f'.repeat(24);
    const place = { room: ROOM, peer: 'x', joinedAt: 1 };
    const nonsense = ['{', 'null', { type: 'joined', from, count: 1, place }, { type: 'shout', from }];
    for (const text of nonsense)
      expect(
        await client.publish('tabraft:all', typeof text === 'string' ? text : JSON.stringify(text)),
      ).toBe(2);
    client.destroy();
    await join(south, BOB, [ALICE]);
    expect(await alice.next()).toEqual({ type: 'peer-joined', peer: BOB });
    await linked([north, south], 1);
  });
});
