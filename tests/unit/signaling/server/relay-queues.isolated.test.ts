import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import {
  MAX_CIRCUIT_FRAME_BYTES,
  readCircuitFrame,
  writeCircuitFrame,
} from '../../../../signaling/protocol/circuit-frames.ts';
import { RelayQueues } from '../../../../signaling/server/relay-queues.ts';
import { Relay } from '../../../../signaling/server/relay.ts';
import type { Rooms } from '../../../../signaling/server/rooms.ts';
import { FakeConnections, type FakePage } from '../../../support/fake-connections.ts';

const GUESTS = { room: `guests-${'x'.repeat(22)}` };
/** With a one-letter id and its overhead, a frame with this payload costs 1000 bytes. */
const PAYLOAD = 486;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

class Rig extends FakeConnections {
  readonly rooms = {
    fleet: null as object | null,
    find: (room: string, peer: string) =>
      [...this.all].find(({ place }) => place?.room === room && place.peer === peer),
  };
  readonly queues = new RelayQueues(this.limits, this.all, this.counts.relay);
  readonly relay = new Relay(this.limits, this.rooms as unknown as Rooms, this.queues, this.counts.relay);

  forward({ connection }: FakePage, frame: Buffer) {
    return this.relay.forward(connection, connection.place ?? expect.unreachable(), frame);
  }

  send(from: FakePage, to: string, payloadBytes = PAYLOAD) {
    return this.forward(from, Buffer.from(writeCircuitFrame(to, new Uint8Array(payloadBytes))));
  }
}

/** The peer and the payload size of each received frame. Size 0 closes the circuit. */
function framesOf({ socket }: FakePage): string[] {
  return socket.frames.map(readCircuitFrame).map(({ peer, payload }) => `${peer} ${payload.length}`);
}

describe('a frame', () => {
  test.each(['a', 'longer'])('arrives with the id of its sender, "%s"', (name) => {
    const rig = new Rig();
    const sender = rig.join(name);
    const receiver = rig.join('b');
    rig.send(sender, 'b', 5);
    expect(framesOf(receiver)).toEqual([`${name} 5`]);
    expect(framesOf(sender)).toEqual([]);
  });

  test.each([0, 5])('with %i bytes is not copied if both ids have the same length', (bytes) => {
    const rig = new Rig();
    const { socket } = rig.join('b');
    const frame = Buffer.from(writeCircuitFrame('b', new Uint8Array(bytes)));
    rig.forward(rig.join('a'), frame);
    expect(socket.frames[0]).toBe(frame);
  });

  test('that ends within its id still arrives with the sender’s whole id', () => {
    const rig = new Rig();
    const receiver = rig.join('b');
    rig.forward(rig.join('abc'), Buffer.from('\x03b'));
    expect(framesOf(receiver)).toEqual(['abc 0']);
  });

  test('is counted up to the maximum size, and rejected above it', () => {
    const rig = new Rig();
    const sender = rig.join('a');
    rig.send(sender, 'b', 8);
    expect(rig.send(sender, 'b', MAX_CIRCUIT_FRAME_BYTES - 2)).toBeNull();
    expect(rig.send(sender, 'b', MAX_CIRCUIT_FRAME_BYTES - 1)?.code).toBe('too-large');
    expect(rig.counts.relay).toMatchObject({ frames: 2, bytes: MAX_CIRCUIT_FRAME_BYTES + 10 });
  });

  test.each([
    ['in another room', {}, { room: 'elsewhere' }],
    ['without circuits', {}, { circuits: false }],
    ['that is a guest, like its sender,', GUESTS, GUESTS],
  ])('for a page %s is dropped, and closes the circuit', (_, from, to) => {
    const rig = new Rig();
    const sender = rig.join('a', from);
    const receiver = rig.join('b', to);
    rig.send(sender, 'b', 1);
    expect(framesOf(receiver)).toEqual([]);
    expect(framesOf(sender)).toEqual(['b 0']);
    expect(sender.socket.messages).toEqual([]);
  });

  test('that closes a circuit is dropped without a response', () => {
    const rig = new Rig();
    const sender = rig.join('a');
    rig.send(sender, 'b', 0);
    rig.send(sender, 'c', 0);
    expect(framesOf(sender)).toEqual([]);
    expect(rig.counts.relay.drops).toEqual({ absent: 2, busy: 0, redis: 0 });
  });

  test('that another server drops is not reported to a page without circuits', () => {
    const rig = new Rig();
    const sender = rig.join('a', { circuits: false });
    rig.relay.onDropped({ room: 'room', sender: 'a', to: 'b' }, 'busy');
    expect(framesOf(sender)).toEqual([]);
  });
});

describe('a receiver’s queue', () => {
  test('drops the frames above its limit, and tells their sender', () => {
    const rig = new Rig({ relayReceiverBufferBytes: 2000 });
    const sender = rig.join('a');
    const receiver = rig.join('b');
    for (let count = 0; count < 3; count += 1) rig.send(sender, 'b');
    expect(framesOf(receiver)).toHaveLength(2);
    expect(sender.socket.messages).toMatchObject([
      { code: 'peer-busy', reason: 'b is not reading its frames' },
    ]);
  });

  test('gives each guest a quarter of the free space, and frees that share as the host reads', () => {
    const rig = new Rig({ relayReceiverBufferBytes: 14_000 });
    const { connection, socket } = rig.join('host-a', GUESTS);
    const acceptedFrom = (guest: string): number =>
      Array.from({ length: 20 }).filter(() => rig.queues.send(connection, guest, new Uint8Array(488))).length;
    expect(acceptedFrom('g')).toBe(3);
    socket.flush(1);
    expect(acceptedFrom('g')).toBe(1);
    expect(acceptedFrom('h')).toBe(2);
    socket.flush();
    expect(connection.relayQueueShares.size).toBe(0);
    expect(rig.counts.relay.queuedBytes).toBe(0);
  });

  test.each([
    ['copies a waiting frame out of a larger buffer', 1, 10, true],
    ['does not copy a frame that need not wait', 0, 10, false],
    ['does not copy a frame that fills its buffer', 1, 100, false],
  ])('%s', (_, bufferedAmount, length, isCopied) => {
    const rig = new Rig();
    const { connection, socket } = rig.join('b');
    const frame = new Uint8Array(100).fill(7).subarray(0, length);
    socket.bufferedAmount = bufferedAmount;
    rig.queues.send(connection, 'a', frame);
    expect(socket.frames).toEqual([frame]);
    expect(socket.frames[0]?.buffer !== frame.buffer).toBe(isCopied);
  });
});

describe.each([
  ['room', 'relayRoomBytesPerSecond', { address: 'elsewhere' }],
  ['address', 'relayAddressBytesPerSecond', { room: 'elsewhere' }],
  ['server', 'relayServerBytesPerSecond', { room: 'elsewhere', address: 'elsewhere' }],
] as const)('the relay’s rate for one %s', (scope, limit, neighborsPlace) => {
  const RATE = MAX_CIRCUIT_FRAME_BYTES;
  const ONE_SECOND = RATE - 514;

  function afterBurst(): Rig {
    const rig = new Rig({ [limit]: RATE });
    rig.send(rig.join('a'), 'x', ONE_SECOND);
    return rig;
  }

  test('pauses the next sender until the excess is paid, and tells it why', () => {
    const rig = afterBurst();
    const sender = rig.join('b', neighborsPlace);
    rig.send(sender, 'x', ONE_SECOND);
    const reason = `the relay carries at most ${RATE} bytes a second for one ${scope}`;
    expect(sender.socket.messages).toEqual([{ type: 'refused', code: `relay-${scope}-rate`, reason }]);
    vi.advanceTimersByTime(999);
    expect(sender.socket.isPaused).toBe(true);
    vi.advanceTimersByTime(1);
    expect(sender.socket.isPaused).toBe(false);
  });

  test('counts each pause once', () => {
    const rig = afterBurst();
    const sender = rig.join('b');
    for (const page of [sender, sender, rig.join('c')]) rig.send(page, 'x', ONE_SECOND);
    expect(rig.counts.relay.pauses).toEqual({ room: 0, address: 0, server: 0, [scope]: 2 });
  });

  test('pauses no sender outside its scope', () => {
    const rig = afterBurst();
    const stranger = rig.join('b', { room: 'elsewhere', address: 'elsewhere' });
    rig.send(stranger, 'x', ONE_SECOND);
    expect(stranger.socket.isPaused).toBe(scope === 'server');
  });
});

describe('a relay whose fleet has the page b', () => {
  function inFleet() {
    const rig = new Rig({ relayRedisBufferBytes: 2000 });
    const publish = vi.fn(() => Promise.resolve());
    rig.rooms.fleet = {
      circuitServerOf: ({ to }: { to: string }) => (to === 'b' ? 'other' : undefined),
      forward: publish,
    };
    return { rig, publish, sender: rig.join('a') };
  }

  test('publishes only the frames for that page', () => {
    const { rig, publish, sender } = inFleet();
    rig.send(sender, 'b', 1);
    rig.send(sender, 'c', 1);
    expect(publish.mock.calls).toEqual([
      ['other', { room: 'room', sender: 'a', to: 'b' }, Buffer.from('\x01a\x00')],
    ]);
  });

  test('prefers its own page with that id', () => {
    const { rig, sender } = inFleet();
    const receiver = rig.join('b');
    rig.send(sender, 'b', 1);
    expect(framesOf(receiver)).toEqual(['a 1']);
  });

  test('limits the bytes that Redis has not confirmed', async () => {
    const { rig, publish, sender } = inFleet();
    for (let count = 0; count < 3; count += 1) rig.send(sender, 'b');
    expect(publish).toHaveBeenCalledTimes(2);
    expect(framesOf(sender)).toEqual(['b 0']);
    await new Promise(setImmediate);
    expect(rig.relay.redisBytes).toBe(0);
  });

  test('closes the circuit if Redis rejects a frame, unless that frame closes it', async () => {
    const { rig, publish, sender } = inFleet();
    publish.mockRejectedValue(new Error('disconnected'));
    rig.send(sender, 'b', 1);
    rig.send(sender, 'b', 0);
    await new Promise(setImmediate);
    expect(framesOf(sender)).toEqual(['b 0']);
    expect(rig.counts.relay.drops.redis).toBe(2);
  });
});
