import { once } from 'node:events';
import { describe, expect, onTestFinished, test } from 'vitest';
import WebSocket from 'ws';
import {
  MAX_PAYLOAD_CHARS,
  parseServerMessage,
  type RefusalCode,
  type ServerMessage,
} from '../../../../signaling/protocol/messages.ts';
import type { SignalingLimits } from '../../../../signaling/options/options.ts';
import { SignalingPeer } from '../../../support/signaling-peer.ts';
import { startSite, type Site } from '../../../support/signaling-site.ts';

const ROOM = 'room-0123456789abcdef';
const ALICE = 'alice-0123456789abcdef';
const BOB = 'bob-0123456789abcdef';
const CAROL = 'carol-0123456789abcdef';
const PAYLOAD = 'c2VhbGVk';

let site: Site;

async function start(limits: Partial<SignalingLimits> = {}): Promise<Site> {
  site = await startSite({ limits });
  return site;
}

async function open(options: WebSocket.ClientOptions = {}): Promise<SignalingPeer> {
  const client = new SignalingPeer(site.port, options);
  onTestFinished(() => client.socket.terminate());
  await once(client.socket, 'open');
  return client;
}

async function join(
  peer: string,
  room = ROOM,
  options: WebSocket.ClientOptions = {},
): Promise<SignalingPeer> {
  const client = await open(options);
  client.send({ type: 'join', room, peer });
  expect(await client.next()).toMatchObject({ type: 'joined' });
  return client;
}

describe('a room', () => {
  test('responds to a join with the peer list, and notifies the other peers', async () => {
    await start();
    const alice = await join(ALICE);
    const bob = await open();
    bob.send({ type: 'join', room: ROOM, peer: BOB });
    expect(await bob.next()).toEqual({ type: 'joined', peers: [ALICE] });
    expect(await alice.next()).toEqual({ type: 'peer-joined', peer: BOB });
  });

  test('delivers a payload only to its recipient, with the sender’s id', async () => {
    await start();
    const alice = await join(ALICE);
    const bob = await join(BOB);
    const carol = await join(CAROL);
    bob.send({ type: 'relay', to: ALICE, payload: PAYLOAD }, { type: 'ping' });
    expect(await alice.next()).toEqual({ type: 'peer-joined', peer: BOB });
    expect(await alice.next()).toEqual({ type: 'peer-joined', peer: CAROL });
    expect(await alice.next()).toEqual({ type: 'relayed', from: BOB, payload: PAYLOAD });
    carol.send({ type: 'ping' });
    expect(await carol.next()).toEqual({ type: 'pong' });
  });

  test('fits the longest payload into one frame', async () => {
    await start();
    const alice = await join(ALICE);
    const payload = 'A'.repeat(MAX_PAYLOAD_CHARS);
    alice.send({ type: 'relay', to: ALICE, payload });
    expect(await alice.next()).toEqual({ type: 'relayed', from: ALICE, payload });
  });

  test('does not deliver to peers in another room', async () => {
    await start();
    const alice = await join(ALICE);
    await join(BOB, `other-${ROOM}`);
    alice.send({ type: 'relay', to: BOB, payload: PAYLOAD });
    expect(await alice.refusal()).toBe('no-such-peer');
  });

  test.each(['leave', 'close', 'crash'])('notifies the other peers of a %s', async (how) => {
    const server = await start();
    const alice = await join(ALICE);
    const bob = await join(BOB);
    expect(await alice.next()).toEqual({ type: 'peer-joined', peer: BOB });
    if (how === 'leave') bob.send({ type: 'leave' });
    if (how === 'close') bob.socket.close();
    if (how === 'crash') bob.socket.terminate();
    expect(await alice.next()).toEqual({ type: 'peer-left', peer: BOB });
    expect(server.health()).toMatchObject({ rooms: 1, peers: 1 });
  });

  test('lets a connection join again after it leaves', async () => {
    const server = await start();
    const alice = await join(ALICE);
    alice.send({ type: 'leave' }, { type: 'join', room: ROOM, peer: CAROL });
    expect(await alice.next()).toEqual({ type: 'joined', peers: [] });
    expect(server.health()).toMatchObject({ connections: 1, rooms: 1, peers: 1 });
  });

  test('replaces a reconnecting peer’s old connection without announcing that it left', async () => {
    const server = await start();
    const bob = await join(BOB);
    const older = await join(ALICE);
    expect(await bob.next()).toEqual({ type: 'peer-joined', peer: ALICE });
    const newer = await join(ALICE);
    expect(await older.next()).toMatchObject({ type: 'refused', code: 'replaced' });
    expect(await older.closed).toBe(4001);
    bob.send({ type: 'relay', to: ALICE, payload: PAYLOAD }, { type: 'ping' });
    expect(await newer.next()).toEqual({ type: 'relayed', from: BOB, payload: PAYLOAD });
    expect(await bob.next()).toEqual({ type: 'peer-joined', peer: ALICE });
    expect(await bob.next()).toEqual({ type: 'pong' });
    await expect.poll(() => server.health()).toMatchObject({ connections: 2, rooms: 1, peers: 2 });
  });
});

describe('an invalid message is rejected with a reason, and the connection stays open', () => {
  test.each<[string, object | string | Buffer]>([
    ['not JSON', '{'],
    ['no object', '5'],
    ['null', 'null'],
    ['a list', '[]'],
    ['no type', {}],
    ['a join without a room', { type: 'join', peer: ALICE }],
    ['a join without a peer', { type: 'join', room: ROOM }],
    ['a room id that is too short', { type: 'join', room: 'r'.repeat(15), peer: ALICE }],
    ['a room id that is too long', { type: 'join', room: 'r'.repeat(65), peer: ALICE }],
    ['a room id with invalid characters', { type: 'join', room: `${ROOM}/`, peer: ALICE }],
    ['a peer id that is not a string', { type: 'join', room: ROOM, peer: 5 }],
    ['a peer id that is too long', { type: 'join', room: ROOM, peer: 'p'.repeat(65) }],
    ['a relay message without a recipient', { type: 'relay', payload: PAYLOAD }],
    ['a relay message without a payload', { type: 'relay', to: ALICE }],
    ['an empty payload', { type: 'relay', to: ALICE, payload: '' }],
    ['a payload that is not base64', { type: 'relay', to: ALICE, payload: '{}' }],
    ['a payload that is too long', { type: 'relay', to: ALICE, payload: 'A'.repeat(MAX_PAYLOAD_CHARS + 1) }],
    ['a binary frame', Buffer.from('{"type":"ping"}')],
  ])('%s', async (_name, message) => {
    const server = await start();
    const client = await open();
    client.send(message, { type: 'ping' });
    expect(await client.refusal()).toBe('malformed');
    expect(await client.next()).toEqual({ type: 'pong' });
    expect(server.health().refused).toEqual({ malformed: 1 });
  });

  test('a message from a later release is reported as such, and does not count as a violation', async () => {
    const server = await start({ violations: 1 });
    const client = await open();
    for (let i = 0; i < 5; i++) client.send({ type: 'shout' });
    for (let i = 0; i < 5; i++) expect(await client.refusal()).toBe('unknown-type');
    client.send({ type: 'ping' });
    expect(await client.next()).toEqual({ type: 'pong' });
    expect(server.health().refused).toEqual({ 'unknown-type': 5 });
  });

  test('a relay and a leave before a join, and a second join', async () => {
    await start();
    const client = await open();
    client.send({ type: 'relay', to: BOB, payload: PAYLOAD }, { type: 'leave' });
    expect(await client.refusal()).toBe('not-joined');
    expect(await client.refusal()).toBe('not-joined');
    client.send({ type: 'join', room: ROOM, peer: ALICE }, { type: 'join', room: ROOM, peer: BOB });
    expect(await client.next()).toEqual({ type: 'joined', peers: [] });
    expect(await client.refusal()).toBe('already-joined');
  });
});

describe('limits', () => {
  test('a frame over the limit is rejected and its connection closed', async () => {
    const server = await start({ frameBytes: 1000 });
    const client = await open();
    client.send('x'.repeat(1001));
    expect(await client.refusal()).toBe('too-large');
    expect(await client.closed).toBe(1009);
    await expect.poll(() => server.health().connections).toBe(0);
  });

  test('a frame far over the limit is not even read', async () => {
    const server = await start({ frameBytes: 1000 });
    const client = await open();
    client.send('x'.repeat(1_000_000));
    expect(await client.closed).toBe(1009);
    await expect.poll(() => server.health().connections).toBe(0);
  });

  test('peers per room are limited, and a reconnecting peer is not counted twice', async () => {
    await start({ peersPerRoom: 1 });
    const alice = await join(ALICE);
    const bob = await open();
    bob.send({ type: 'join', room: ROOM, peer: BOB });
    expect(await bob.refusal()).toBe('room-full');
    await join(ALICE);
    expect(await alice.refusal()).toBe('replaced');
  });

  test('the number of rooms is limited, and an emptied room frees its slot', async () => {
    await start({ rooms: 1 });
    const alice = await join(ALICE);
    const bob = await open();
    bob.send({ type: 'join', room: `other-${ROOM}`, peer: BOB });
    expect(await bob.refusal()).toBe('too-many-rooms');
    alice.send({ type: 'leave' }, { type: 'ping' });
    expect(await alice.next()).toEqual({ type: 'pong' });
    bob.send({ type: 'join', room: `other-${ROOM}`, peer: BOB });
    expect(await bob.next()).toEqual({ type: 'joined', peers: [] });
  });

  test('connections per address are limited, and a closed connection frees its slot', async () => {
    const server = await start({ connectionsPerAddress: 1 });
    const alice = await join(ALICE);
    const bob = await open();
    expect(await bob.refusal()).toBe('too-many-connections');
    expect(await bob.closed).toBe(1013);
    alice.socket.close();
    await expect.poll(() => server.health().connections).toBe(0);
    await join(BOB);
  });

  test('the message rate is limited, and the token bucket refills', async () => {
    await start({ messagesBurst: 3, messagesPerSecond: 2, violations: 1000 });
    const client = await open();
    for (let i = 0; i < 4; i++) client.send({ type: 'ping' });
    for (let i = 0; i < 3; i++) expect(await client.next()).toEqual({ type: 'pong' });
    expect(await client.refusal()).toBe('rate-limited');
    await expect
      .poll(
        async () => {
          client.send({ type: 'ping' });
          return (await client.next()).type;
        },
        { timeout: 5000 },
      )
      .toBe('pong');
  });

  test('violations close the connection', async () => {
    await start({ violations: 2 });
    const client = await open();
    client.send('1', '2', '3', '4');
    for (let i = 0; i < 3; i++) expect(await client.refusal()).toBe('malformed');
    expect(await client.refusal()).toBe('too-many-violations');
    expect(await client.closed).toBe(1008);
  });

  test('a message to an absent peer is rejected, but does not count as a violation', async () => {
    await start({ violations: 1 });
    const alice = await join(ALICE);
    for (let i = 0; i < 5; i++) alice.send({ type: 'relay', to: BOB, payload: PAYLOAD });
    for (let i = 0; i < 5; i++) expect(await alice.refusal()).toBe('no-such-peer');
    alice.send({ type: 'ping' });
    expect(await alice.next()).toEqual({ type: 'pong' });
  });

  test('a connection must join before a timeout, which also applies after it leaves', async () => {
    await start({ joinTimeoutMs: 300 });
    const idle = await open();
    expect(await idle.refusal()).toBe('join-timeout');
    expect(await idle.closed).toBe(1008);
    const alice = await join(ALICE);
    alice.send({ type: 'leave' });
    expect(await alice.refusal()).toBe('join-timeout');
  });

  test('the queue for a receiver that does not read is bounded', async () => {
    await start({
      sendBufferBytes: 100_000,
      messagesBurst: 10_000,
      textConnectionBytesPerSecond: 1e9,
      textAddressBytesPerSecond: 1e9,
      textServerBytesPerSecond: 1e9,
    });
    const bob = await join(BOB);
    const alice = await join(ALICE);
    bob.socket.pause();
    const payload = 'A'.repeat(MAX_PAYLOAD_CHARS);
    let rejected: RefusalCode | undefined;
    while (rejected === undefined) {
      alice.send({ type: 'relay', to: BOB, payload }, { type: 'ping' });
      const response = await alice.next();
      if (response.type === 'refused') rejected = response.code;
    }
    expect(rejected).toBe('peer-busy');
  });
});

test('the default limits allow 500 tabs per cluster and 1000 per IP address', async () => {
  const server = await start();
  const { port } = server;
  const sockets: WebSocket[] = [];
  const joined = async (number: number, room: string): Promise<ServerMessage> => {
    const socket = new WebSocket(`ws://127.0.0.1:${port}/signaling`);
    sockets.push(socket);
    await once(socket, 'open');
    socket.send(JSON.stringify({ type: 'join', room, peer: String(number).padStart(16, '0') }));
    const [data] = (await once(socket, 'message')) as [Buffer];
    // Pages of release 0.0.1 read no longer lists either.
    const parsed = parseServerMessage(data.toString());
    if (!parsed.ok) throw new Error(parsed.reason);
    return parsed.message;
  };
  try {
    for (let others = 0; others < 500; others += 1) {
      const response = await joined(others, ROOM);
      expect(response.type === 'joined' && response.peers.length).toBe(others);
    }
    expect(await joined(500, ROOM)).toMatchObject({ type: 'refused', code: 'room-full' });
    for (let number = 501; number < 1000; number += 1) await joined(number, `${ROOM}-${number}`);
    expect(server.health()).toMatchObject({ connections: 1000, rooms: 500, peers: 999 });
    const late = await open();
    expect(await late.refusal()).toBe('too-many-connections');
  } finally {
    for (const socket of sockets) socket.terminate();
  }
});

describe('heartbeats', () => {
  test('a connection that does not answer pings is evicted, and the other peers are notified', async () => {
    const server = await start({ heartbeatMs: 40 });
    const alice = await join(ALICE);
    await join(BOB, ROOM, { autoPong: false });
    expect(await alice.next()).toEqual({ type: 'peer-joined', peer: BOB });
    expect(await alice.next()).toEqual({ type: 'peer-left', peer: BOB });
    expect(server.health()).toMatchObject({ connections: 1, peers: 1 });
  });

  test('a connection that answers pings stays open, however long it is idle', async () => {
    const server = await start({ heartbeatMs: 40 });
    const alice = await join(ALICE);
    let pings = 0;
    alice.socket.on('ping', () => (pings += 1));
    await expect.poll(() => pings).toBeGreaterThan(5);
    expect(server.health()).toMatchObject({ connections: 1, peers: 1 });
  });
});

describe('shutdown', () => {
  test('notifies every client and closes all connections, without announcing that peers left', async () => {
    const server = await start();
    const alice = await join(ALICE);
    const bob = await join(BOB);
    expect(await alice.next()).toEqual({ type: 'peer-joined', peer: BOB });
    await server.close();
    for (const client of [alice, bob]) {
      expect(await client.refusal()).toBe('shutting-down');
      expect(await client.closed).toBe(1001);
    }
    expect(server.health()).toMatchObject({ connections: 0, rooms: 0, peers: 0 });
  });

  test('terminates a client that has not closed after the grace period', async () => {
    const server = await start({ closeGraceMs: 30 });
    const alice = await join(ALICE);
    alice.socket.pause();
    await server.close();
    expect(server.health().connections).toBe(0);
  });

  test('can be requested twice', async () => {
    const server = await start();
    await join(ALICE);
    await Promise.all([server.close(), server.close()]);
    await server.close();
    expect(server.health().connections).toBe(0);
  });
});
