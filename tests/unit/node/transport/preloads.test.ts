import { describe, expect, it, vi } from 'vitest';
import { encoded } from '../../../../src/core/common/bytes.ts';
import { createRandom, nextInteger } from '../../../../src/core/common/random.ts';
import { encodeMessage } from '../../../../src/core/message-codec.ts';
import type { Message } from '../../../../src/core/message.ts';
import { crc32 } from '../../../../src/core/raft/checksum.ts';
import { MemberLink } from '../../../../src/node/transport/member-link.ts';
import { Preload, ReceivedPreloads } from '../../../../src/node/transport/preloads.ts';
import { WITHOUT_STAMPS } from '../../../../src/node/transport/stamps.ts';
import { id } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';
import { createMemoryLink } from '../../../support/memory-carrier.ts';

const MIB = 1024 * 1024;
const ENDS = { from: id('A'), to: id('B') };

const append = (commands: readonly Uint8Array[]): Message => ({
  type: 'appendRequest',
  ...ENDS,
  term: 1,
  prevIndex: 0,
  prevTerm: 0,
  commitIndex: 0,
  entries: commands.map((command, at) => ({
    index: at + 1,
    term: 1,
    payload: { kind: 'command', command, timeMs: 0 },
  })),
});
const digestOf = (message: Message) => crc32(encodeMessage(message));

function connect(isGreeted = true) {
  const clock = new ManualClock();
  const carriers = createMemoryLink((deliver) => void clock.after(10, deliver));
  const seen = { received: [] as unknown[], wireBytes: 0 };
  const open = (end: 0 | 1) => {
    const link = new MemberLink(
      carriers[end],
      {
        clusterId: 'test',
        self: end === 0 ? ENDS.from : ENDS.to,
        stamps: WITHOUT_STAMPS,
        clock,
        linkCount: () => 2,
      },
      {
        onOpen: () => undefined,
        onMessage: (message) => seen.received.push(digestOf(message)),
        onRejected: (reason) => seen.received.push(reason),
        onClose: () => seen.received.push('closed'),
      },
    );
    if (isGreeted) link.onGreeted();
    return link;
  };
  const ends = { leader: open(0), follower: open(1) };
  clock.advance(1000);
  const send = carriers[0].send.bind(carriers[0]);
  carriers[0].send = (frame) => {
    seen.wireBytes += frame.length;
    return send(frame);
  };
  return { ...ends, clock, seen, carriers };
}

it.each([1, 2, 3, 4, 5, 6, 7, 8])(
  'appends arrive unchanged and in order, whatever was preloaded (seed %i)',
  (seed) => {
    const { leader, follower, clock, seen } = connect();
    const random = createRandom(seed);
    const draw = (min: number, max: number) => nextInteger(random, min, max);
    const preloads: Preload[] = [];
    const sent: number[] = [];
    for (let step = 0; step < 60; step += 1) {
      const commands = Array.from({ length: draw(1, 3) }, () =>
        new Uint8Array(draw(1, 2 ** draw(1, 16))).map(() => draw(0, 255)),
      );
      const preload = new Preload(commands);
      preloads.push(preload);
      if (draw(0, 3) > 0) leader.preloads.start(preload, draw(0, 1) === 0);
      const chosen = preloads.at(-draw(1, 3)) ?? preload;
      if (draw(0, 5) === 0) leader.preloads.discard(chosen);
      const message = append(chosen.commands.slice(draw(0, 1), draw(1, 3)));
      expect(leader.send(message)).toBe(true);
      sent.push(digestOf(message));
      clock.advance(draw(0, 1) * draw(0, 15));
    }
    for (const preload of preloads) leader.preloads.onAdmitted(preload);
    clock.advance(11_000);
    expect(seen.received).toEqual(sent);
    expect([
      leader.isTransferring,
      follower.isTransferring,
      leader.backlogBytes,
      clock.pendingTimers,
    ]).toEqual([false, false, 0, 0]);
  },
);

it.each([true, false])(
  'a preload does not block other appends, and is sent only once (forwarded: %s)',
  (isOrigin) => {
    const { leader, follower, clock, seen } = connect();
    const preload = new Preload([new Uint8Array(MIB), new Uint8Array(MIB)]);
    leader.preloads.start(preload, isOrigin);
    leader.send(append([Uint8Array.of(1)]));
    clock.advance(50);
    expect([seen.received.length, follower.isDelivering]).toEqual([1, isOrigin]);
    expect(leader.preloads.leftBytesOf(preload)).toBeGreaterThan(MIB);
    leader.preloads.onAdmitted(preload);
    for (const command of preload.commands) leader.send(append([command]));
    clock.advance(1000);
    expect([seen.received.length, follower.isTransferring, clock.pendingTimers]).toEqual([3, false, 0]);
    expect(seen.wireBytes).toBeLessThan(2.01 * MIB);
  },
);

it('a preload reference in the middle of an append does not affect how either side re-encodes it', () => {
  const { leader, clock, seen } = connect();
  const preload = new Preload([Uint8Array.of(2)]);
  const commands = [Uint8Array.of(1), ...preload.commands, Uint8Array.of(3)];
  const expected = digestOf(append(commands));
  const message = append(commands);
  leader.preloads.start(preload, false);
  leader.send(message);
  const forAnotherLink = digestOf(message);
  clock.advance(100);
  expect([forAnotherLink, ...seen.received]).toEqual([expected, expected]);
});

it('a preload does not start until the receiver has space for it', () => {
  const { leader, clock, seen } = connect();
  const first = new Preload([new Uint8Array(40 * MIB)]);
  const second = new Preload([new Uint8Array(40 * MIB)]);
  leader.preloads.start(first, false);
  leader.preloads.discard(first);
  leader.preloads.start(second, false);
  expect(leader.preloads.leftBytesOf(second)).toBeNull();
  clock.advance(100);
  leader.preloads.start(second, false);
  clock.advance(100);
  expect(leader.preloads.leftBytesOf(second)).toBeLessThan(40 * MIB);
  expect(seen.received).toEqual([]);
});

it.each([true, false])(
  'bulk data waits for the peer’s greeting or a timeout (greeting arrives: %s)',
  (comes) => {
    const { leader, clock, seen } = connect(false);
    const messages = [10, MIB, 10].map((bytes) => append([new Uint8Array(bytes)]));
    leader.awaitGreeting(3000);
    for (const message of messages) leader.send(message);
    clock.advance(1000);
    expect(seen.received).toHaveLength(1);
    expect(leader.deliveredBytes).toBe(0);
    if (comes) leader.onGreeted();
    clock.advance(comes ? 1000 : 2100);
    expect([seen.received, clock.pendingTimers]).toEqual([messages.map(digestOf), 0]);
    expect(leader.deliveredBytes).toBeGreaterThan(MIB / 2);
  },
);

it('an incoming preload counts towards received bytes only once an append depends on it', () => {
  const { leader, follower, clock } = connect();
  const early = new Uint8Array(MIB);
  const late = new Uint8Array(4 * MIB);
  leader.preloads.start(new Preload([early]), false);
  expect(leader.deliveredBytes).toBe(0);
  clock.advance(1000);
  expect(leader.deliveredBytes).toBeGreaterThan(MIB / 2);
  expect(follower.receivedBytes).toBe(0);
  leader.preloads.start(new Preload([late]), false);
  leader.send(append([late]));
  clock.advance(1000);
  expect(follower.receivedBytes).toBeGreaterThan(MIB);
});

it('a node’s links share the initial send window', () => {
  expect(connect().leader.windowBytes).toBe(16 * 1024);
});

it.each([true, false])('no frame exceeds 64 KiB (flow control: %s)', (hasFlowControl) => {
  const { leader, clock, seen, carriers } = connect(hasFlowControl);
  const send = vi.spyOn(carriers[0], 'send');
  if (hasFlowControl) leader.preloads.start(new Preload([new Uint8Array(MIB)]), false);
  leader.send(append([new Uint8Array(MIB)]));
  clock.advance(1000);
  const largest = Math.max(...send.mock.calls.map(([frame]) => frame.length));
  expect([Math.ceil(largest / 1024), seen.received.length]).toEqual([64, 1]);
});

it('a link closes if it cannot send an ack', () => {
  const { leader, clock, seen, carriers } = connect();
  carriers[1].send = () => false;
  leader.send(append([new Uint8Array(MIB)]));
  clock.advance(100);
  expect(seen.received).toEqual(['closed', 'closed']);
});

describe('the receiver rejects', () => {
  const part = (length: number, offset: number, bytes: number) =>
    encoded((writer) => {
      for (const value of [1, length, 0, offset]) writer.integer(value);
      writer.raw(new Uint8Array(bytes));
    });

  it.each([
    ['an empty preload', part(0, 0, 0), 'is empty'],
    ['a preload that exceeds the size limit', part(65 * MIB, 0, 1), 'exceeds the limit'],
    ['a gap', part(10, 1, 1), 'does not continue'],
    ['a part that extends past the end of its preload', part(10, 0, 11), 'does not continue'],
  ])('%s', (_, body, reason) => {
    expect(() => new ReceivedPreloads().addPart(body)).toThrow(reason);
  });

  it.each([
    ['an unknown preload', { id: 2 }, 'not preloaded'],
    ['bytes that have not arrived', { offset: 1 }, 'not preloaded'],
    ['an entry that the append lacks', { position: 1 }, 'names no command'],
  ])('a reference to %s', (_, change, reason) => {
    const received = new ReceivedPreloads();
    received.addPart(part(10, 0, 5));
    const reference = { position: 0, id: 1, offset: 0, length: 5, ...change };
    expect(() => received.restore(append([new Uint8Array()]), [reference])).toThrow(reason);
  });
});

it('a preload outlasts a long backlog, so that its commands are sent only once', () => {
  const { leader, clock, seen, carriers } = connect();
  const command = new Uint8Array(20_000).fill(7);
  const preload = new Preload([command]);
  leader.preloads.start(preload, false);
  clock.advance(1000);
  leader.preloads.onAdmitted(preload);
  const send = carriers[0].send.bind(carriers[0]);
  carriers[0].send = () => false;
  leader.send(append([new Uint8Array(200_000)]));
  clock.advance(15_000);
  carriers[0].send = send;
  leader.send(append([command]));
  clock.advance(1000);
  expect(seen.received.at(-1)).toBe(digestOf(append([command])));
  expect(seen.wireBytes).toBeLessThan(225_000);
});

it('a progress report counts towards received bytes, and leaves no preload behind', () => {
  const { leader, follower, clock } = connect();
  leader.preloads.reportProgress();
  clock.advance(1000);
  expect(follower.receivedBytes).toBeGreaterThan(0);
  expect([follower.isTransferring, leader.preloads.heldBytes]).toEqual([false, 0]);
});

it('a progress report is not dropped by a busy link', () => {
  const { leader, follower, clock } = connect();
  leader.preloads.start(new Preload([new Uint8Array(MIB)]), false);
  leader.preloads.reportProgress();
  clock.advance(1000);
  expect(follower.receivedBytes).toBeGreaterThan(0);
});
