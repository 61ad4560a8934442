import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { ByteRate } from '../../../../signaling/server/byte-rate.ts';
import { MAX_CIRCUIT_FRAME_BYTES } from '../../../../signaling/protocol/circuit-frames.ts';
import type { SignalingOptions } from '../../../../signaling/index.ts';
import type { Received } from '../../../support/signaling-peer.ts';
import { flood, joinRoom, sendJoin, startSite } from '../../../support/signaling-site.ts';

const ALICE = 'alice-0123456789abcdef';
const BOB = 'bob-0123456789abcdef';
/** As long as Alice's id, so the server swaps the two in place. */
const CAROL = 'carol-0123456789abcdef';
const LARGE = 'x'.repeat(65_536);

const frame = (peer: string, payload: string): Received => ({ type: 'frame', peer, payload });

/** Starts a server with Alice and Bob in one room. Neither has an unread message. */
async function meet(options: SignalingOptions = {}) {
  const site = await startSite(options);
  const alice = await joinRoom(site, ALICE);
  const bob = await joinRoom(site, BOB);
  await alice.nextOf('peer-joined');
  return { site, alice, bob };
}

describe('a frame', () => {
  test('reaches its recipient with the sender’s id, and is counted', async () => {
    const { site, alice, bob } = await meet();
    const carol = await joinRoom(site, CAROL);
    alice.sendFrame(BOB, '\x00\xff');
    alice.sendFrame(CAROL, LARGE);
    alice.sendFrame(CAROL, '');
    await alice.drain();
    expect(await bob.drain()).toEqual([{ type: 'peer-joined', peer: CAROL }, frame(ALICE, '\x00\xff')]);
    expect(await carol.drain()).toEqual([frame(ALICE, LARGE), frame(ALICE, '')]);
    const bytes = 3 + BOB.length + 2 * CAROL.length + 2 + LARGE.length;
    expect(site.health().relay).toMatchObject({ frames: 3, bytes, queuedBytes: 0 });
    expect(site.metrics()).toContain('\ntabraft_relay_frames_total 3\n');
    expect(site.metrics()).toContain(`\ntabraft_relay_bytes_total ${bytes}\n`);
  });

  test.each([
    ['in another room', { room: 'other-0123456789abcdef' }],
    ['from an older release', { circuits: false }],
  ])(
    'to a page %s gets a close frame in reply, unless it is a close frame itself',
    async (_name, options) => {
      const site = await startSite();
      const carol = await joinRoom(site, CAROL, options);
      const alice = await joinRoom(site, ALICE);
      await carol.drain();
      alice.sendFrame(CAROL, 'sealed');
      alice.sendFrame(CAROL, '');
      expect([await alice.drain(), await carol.drain()]).toEqual([[frame(CAROL, '')], []]);
      expect(site.metrics()).toContain('\ntabraft_relay_drops_total{reason="absent"} 2\n');
    },
  );

  test('that is truncated within its peer id is not delivered', async () => {
    const { alice, bob } = await meet();
    alice.send(Buffer.alloc(0), Buffer.from([ALICE.length, 98]));
    expect([await alice.drain(), await bob.drain()]).toEqual([[], []]);
  });

  test('over the maximum size closes the connection, regardless of the text message limit', async () => {
    const { alice, bob } = await meet({ limits: { frameBytes: 200 } });
    const largest = 'x'.repeat(MAX_CIRCUIT_FRAME_BYTES - 1 - ALICE.length);
    bob.sendFrame(ALICE, largest);
    expect(await alice.next()).toEqual(frame(BOB, largest));
    bob.sendFrame(ALICE, `${largest}x`);
    expect([await bob.refusal(), await bob.closed]).toEqual(['too-large', 1009]);
  });

  test('does not count towards the message rate limit', async () => {
    const { alice, bob } = await meet({ limits: { messagesBurst: 2, messagesPerSecond: 1 } });
    for (let count = 0; count < 100; count += 1) alice.sendFrame(BOB, 'sealed');
    expect(await alice.drain()).toEqual([]);
    expect(await bob.drain()).toHaveLength(100);
  });
});

test.each([
  ['a page that asks for it', {}, true, { circuits: true }, [frame(BOB, '')]],
  ['only pages that ask for it', {}, false, {}, [{ code: 'malformed' }]],
  ['no page if it is disabled', { relay: false }, true, {}, [{ code: 'malformed' }]],
])('the relay serves %s', async (_name, options, circuits, offer, responses) => {
  const alice = await sendJoin(await startSite(options), ALICE, { circuits });
  expect(await alice.next()).toEqual({ type: 'joined', peers: [], ...offer });
  alice.sendFrame(BOB, 'sealed');
  expect(await alice.drain()).toMatchObject(responses);
});

test('the server removes idle senders from all eight of its rate limiters', async () => {
  const sweep = vi.spyOn(ByteRate.prototype, 'sweep');
  onTestFinished(() => sweep.mockRestore());
  await startSite({ limits: { heartbeatMs: 400 } });
  await expect.poll(() => new Set(sweep.mock.contexts).size, { timeout: 30_000 }).toBe(8);
});

describe('a sender over a rate limit', () => {
  test.each([
    ['room', { relayRoomBytesPerSecond: 1_000_000 }],
    ['address', { relayAddressBytesPerSecond: 1_000_000 }],
    ['server', { relayServerBytesPerSecond: 1_000_000 }],
  ] as const)('for its %s is notified once, and loses no frames', async (rate, limit) => {
    const { site, alice, bob } = await meet({ limits: { ...limit, violations: 0 } });
    const payloads: string[] = [];
    // On a slow machine the bucket refills meanwhile.
    while (site.health().relay.pauses[rate] < 2 && payloads.length < 1000) {
      const next = [0, 1, 2, 3].map((number) => `${payloads.length + number}`.padEnd(LARGE.length));
      payloads.push(...next);
      for (const payload of next) alice.sendFrame(BOB, payload);
      for (const payload of next) expect(await bob.next()).toEqual(frame(ALICE, payload));
    }
    expect(await alice.nextOf('refused')).toMatchObject({
      code: `relay-${rate}-rate`,
      reason: `the relay carries at most 1000000 bytes a second for one ${rate}`,
    });
    expect(site.health()).toMatchObject({ peers: 2, refused: { [`relay-${rate}-rate`]: 1 } });
    expect(site.metrics()).toMatch(new RegExp(`\ntabraft_relay_pauses_total{rate="${rate}"} [1-9]`));
  });

  test('is paused for tiny frames too', async () => {
    const { alice } = await meet({ limits: { relayRoomBytesPerSecond: 5000 } });
    for (let count = 0; count < 50; count += 1) alice.sendFrame(BOB, 'x');
    expect(await alice.refusal()).toBe('relay-room-rate');
  });

  test('gets pongs and stays connected while it is paused, and other rooms are unaffected', async () => {
    const { site, alice } = await meet({ limits: { relayRoomBytesPerSecond: 1000, heartbeatMs: 400 } });
    alice.sendFrame(BOB, LARGE);
    expect(await alice.refusal()).toBe('relay-room-rate');
    alice.sendFrame(BOB, 'waits for a minute');
    const carol = await joinRoom(site, CAROL, { room: 'other-0123456789abcdef' });
    carol.sendFrame(CAROL, 'passes');
    expect(await carol.drain()).toEqual([frame(CAROL, 'passes')]);
    // These take longer than the two pings that would close a silent connection.
    for (let pongs = 0; pongs < 3; pongs += 1) expect(await alice.next()).toEqual({ type: 'pong' });
    expect(site.health()).toMatchObject({ peers: 3, relay: { frames: 2 } });
  });
});

describe('a receiver that does not read', () => {
  const FAST = {
    relayRoomBytesPerSecond: 1e9,
    relayAddressBytesPerSecond: 1e9,
    relayServerBytesPerSecond: 1e9,
  };

  test('loses frames beyond its queue limit, but keeps its connection and its text messages', async () => {
    const limits = { ...FAST, relayReceiverBufferBytes: 500_000, sendBufferBytes: 1000 };
    const { site, alice, bob } = await meet({ limits });
    bob.socket.pause();
    const responses = await flood(alice, BOB, () => site.health().relay.drops.busy === 2);
    expect(responses).toMatchObject([frame(BOB, ''), { code: 'peer-busy' }, frame(BOB, '')]);
    expect(site.health().relay.queuedBytes).toBeLessThanOrEqual(500_000);

    const carol = await joinRoom(site, CAROL);
    alice.sendFrame(CAROL, LARGE);
    expect(await carol.next()).toEqual(frame(ALICE, LARGE));
    bob.socket.resume();
    expect(await bob.nextOf('peer-joined')).toEqual({ type: 'peer-joined', peer: CAROL });
    await expect.poll(() => site.health().relay.queuedBytes).toBe(0);
  });

  test('is closed when the total queue limit is reached, and other receivers are unaffected', async () => {
    const { site, alice, bob } = await meet({ limits: { ...FAST, relayServerBufferBytes: 500_000 } });
    const carol = await joinRoom(site, CAROL);
    bob.socket.pause();
    // The kernel may take more of Bob's queue at any time, and so make room for Carol's frame.
    for (let round = 0; round < 100 && site.health().relay.closedReaders === 0; round += 1) {
      await flood(alice, BOB, () => site.health().relay.queuedBytes > 500_000 - LARGE.length);
      alice.sendFrame(CAROL, LARGE);
      expect(await carol.next()).toEqual(frame(ALICE, LARGE));
    }
    expect(await carol.next()).toEqual({ type: 'peer-left', peer: BOB });
    expect(site.health().relay).toMatchObject({ closedReaders: 1, queuedBytes: 0 });
  });

  test('frees its queue when it disconnects', async () => {
    const { site, alice, bob } = await meet({ limits: FAST });
    bob.socket.pause();
    await flood(alice, BOB, () => site.health().relay.queuedBytes > 300_000);
    bob.socket.terminate();
    await alice.nextOf('peer-left');
    expect(site.health().relay.queuedBytes).toBe(0);
  });
});
