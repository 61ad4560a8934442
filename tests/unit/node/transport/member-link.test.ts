import { describe, expect, it } from 'vitest';
import type { Message } from '../../../../src/core/message.ts';
import { MAX_FRAME_BYTES, type Carrier } from '../../../../src/node/transport/link.ts';
import { FrameKind } from '../../../../src/node/transport/framing.ts';
import { createMemoryLink } from '../../../support/memory-carrier.ts';
import { encodeMessage } from '../../../../src/core/message-codec.ts';
import { MemberLink } from '../../../../src/node/transport/member-link.ts';
import type { Stamp } from '../../../../src/instruments/trace/log/tracer.ts';
import { traceStamps } from '../../../../src/instruments/trace/log/stamps.ts';
import { id, nameOf } from '../../../support/core-cluster.ts';
import { framesOf, helloFrame } from '../../../support/frames.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const CLUSTER = 'cluster-of-tests';
const HELLO_PERIOD_MS = 250;
const RETRY_PERIOD_MS = 10;

const ping = (from: string, to: string, nonce = 1): Message => ({
  type: 'ping',
  from: id(from),
  to: id(to),
  nonce,
});

/** An append of so many bytes, that is of several frames where there are many. */
const append = (from: string, to: string, length: number, term = 1): Message => ({
  type: 'appendRequest',
  from: id(from),
  to: id(to),
  term,
  prevIndex: 0,
  prevTerm: 0,
  entries: [{ index: 1, term: 1, payload: { kind: 'command', command: new Uint8Array(length), timeMs: 0 } }],
  commitIndex: 0,
});

function textOf(message: Message): string {
  if (message.type === 'ping') return `ping ${message.nonce}`;
  return message.type === 'appendRequest' ? `append ${message.term}` : message.type;
}

/** A carrier that counts what it is given, and loses it when told so. */
class LossyCarrier implements Carrier {
  framesSent = 0;
  isLosing = false;
  /** Frames that still fit; a real carrier has a buffer of so many bytes. */
  room = Number.POSITIVE_INFINITY;

  constructor(private readonly carrier: Carrier) {}

  send(frame: Uint8Array<ArrayBuffer>): boolean {
    if (this.room === 0) return false;
    this.room -= 1;
    this.framesSent += 1;
    return this.isLosing || this.carrier.send(frame);
  }

  bufferedBytes = 0;

  close(): void {
    this.carrier.close();
  }

  set onOpen(callback: () => void) {
    this.carrier.onOpen = callback;
  }
  set onFrame(callback: (frame: Uint8Array) => void) {
    this.carrier.onFrame = callback;
  }
  set onClose(callback: () => void) {
    this.carrier.onClose = callback;
  }
}

/** A link between two workers, and what each session told its owner. */
class Scene {
  readonly clock = new ManualClock();
  readonly ends = createMemoryLink((callback) => this.clock.soon(callback)).map(
    (carrier) => new LossyCarrier(carrier),
  ) as [LossyCarrier, LossyCarrier];

  session(end: 0 | 1, name: string, clusterId = CLUSTER): { session: MemberLink<Stamp>; log: string[] } {
    const log: string[] = [];
    const session = new MemberLink(
      this.ends[end],
      {
        clusterId,
        self: id(name),
        stamps: traceStamps(),
        clock: this.clock,
      },
      {
        onOpen: (member) => log.push(`open to ${nameOf(member)}`),
        onMessage: (message) => log.push(textOf(message)),
        onTooOld: () => log.push('too old'),
        onRejected: (reason) => log.push(`refused: ${reason}`),
        onClose: () => log.push('closed'),
      },
    );
    return { session, log };
  }

  /** Both sides introduced, nothing in flight. */
  introduced(): { a: MemberLink<Stamp>; b: MemberLink<Stamp>; logA: string[]; logB: string[] } {
    const left = this.session(0, 'A');
    const right = this.session(1, 'B');
    this.clock.settle();
    expect([left.log, right.log]).toEqual([['open to B'], ['open to A']]);
    left.log.length = 0;
    right.log.length = 0;
    return { a: left.session, b: right.session, logA: left.log, logB: right.log };
  }
}

describe('the hello message', () => {
  it.each([
    [2, FrameKind.hello, 'too old'],
    [3, FrameKind.hello, 'too old'],
    [5, FrameKind.hello, 'refused: a frame has version 5, and this tab reads 4'],
    [2, FrameKind.whole, 'refused: a frame has version 2, and this tab reads 4'],
  ])('does not open the link if a frame of version %i and kind %i arrives instead', (version, kind, told) => {
    const scene = new Scene();
    const { log } = scene.session(0, 'A');
    scene.ends[1].send(Uint8Array.of(version, kind, 0));
    scene.clock.advance(1);
    expect(log).toEqual([told]);
  });

  it('opens the link once on each side, and identifies the member', () => {
    const scene = new Scene();
    const { a, b } = scene.introduced();
    expect([a.member, b.member]).toEqual([id('B'), id('A')]);
  });

  it('is no longer resent once both sides have an acknowledgement', () => {
    const scene = new Scene();
    scene.introduced();
    const sent = scene.ends.map(({ framesSent }) => framesSent);
    expect(scene.clock.pendingTimers).toBe(0);
    scene.clock.advance(10 * HELLO_PERIOD_MS);
    expect(scene.ends.map(({ framesSent }) => framesSent)).toEqual(sent);
    expect(Math.max(...sent)).toBeLessThanOrEqual(8);
  });

  it.each<[string, (0 | 1)[]]>([
    ['from the first peer', [0]],
    ['from the second peer', [1]],
    ['from both peers', [0, 1]],
  ])('is resent if the first hellos %s are lost', (_who, losing) => {
    const scene = new Scene();
    for (const end of losing) scene.ends[end].isLosing = true;
    const { log: logA } = scene.session(0, 'A');
    const { log: logB } = scene.session(1, 'B');
    scene.clock.advance(3 * HELLO_PERIOD_MS);
    expect(logA.length + logB.length).toBe(2 - losing.length);
    for (const end of losing) scene.ends[end].isLosing = false;
    scene.clock.advance(HELLO_PERIOD_MS);
    expect([logA, logB]).toEqual([['open to B'], ['open to A']]);
    expect(scene.clock.pendingTimers).toBe(0);
  });

  it('is repeated until the other side exists', () => {
    const scene = new Scene();
    scene.session(0, 'A');
    scene.clock.advance(8 * HELLO_PERIOD_MS);
    expect(scene.ends[0].framesSent).toBeGreaterThanOrEqual(9);
    const { log } = scene.session(1, 'B');
    scene.clock.advance(HELLO_PERIOD_MS);
    expect(log).toEqual(['open to A']);
  });

  it('is no longer resent after the link closes, even if it is unacknowledged', () => {
    const scene = new Scene();
    const { session, log } = scene.session(0, 'A');
    session.close();
    session.close();
    expect(scene.clock.pendingTimers).toBe(0);
    expect(log).toEqual(['closed']);
  });

  it('from another cluster is rejected by both sides, and no link opens', () => {
    const scene = new Scene();
    const left = scene.session(0, 'A', 'cluster-one');
    const right = scene.session(1, 'B', 'cluster-two');
    scene.clock.settle();
    expect(new Set(left.log)).toEqual(new Set(['refused: the other tab belongs to another cluster']));
    expect(new Set(right.log)).toEqual(new Set(['refused: the other tab belongs to another cluster']));
    expect([left.session.member, right.session.member]).toEqual([null, null]);
    expect(left.session.send(ping('A', 'B'))).toBe(false);
  });

  it('from a tab that claims to be this member is rejected', () => {
    const scene = new Scene();
    const { log } = scene.session(0, 'A');
    scene.session(1, 'A');
    scene.clock.settle();
    expect(new Set(log)).toEqual(new Set(['refused: the other tab claims to be this member']));
  });

  it('from a different member is rejected on an open link, which keeps its member', () => {
    const scene = new Scene();
    const { a, logA } = scene.introduced();
    scene.session(1, 'C');
    scene.clock.settle();
    expect(new Set(logA)).toEqual(new Set(['refused: a link never changes its member']));
    expect(a.member).toBe(id('B'));
  });
});

describe('messages', () => {
  it('arrive in order on both sides, large ones too', () => {
    const scene = new Scene();
    const { a, b, logA, logB } = scene.introduced();
    expect([
      a.send(ping('A', 'B', 1)),
      a.send(append('A', 'B', 1024 * 1024)),
      a.send(ping('A', 'B', 2)),
    ]).toEqual([true, true, true]);
    expect(b.send(ping('B', 'A', 3))).toBe(true);
    scene.clock.settle();
    expect([logA, logB]).toEqual([['ping 3'], ['ping 1', 'append 1', 'ping 2']]);
  });

  it('are neither sent nor accepted before the hello', () => {
    const scene = new Scene();
    const { session, log } = scene.session(0, 'A');
    expect(session.send(ping('A', 'B'))).toBe(false);
    for (const frame of framesOf(Uint8Array.of(0, ...encodeMessage(ping('B', 'A'))), 1))
      scene.ends[1].send(frame);
    scene.clock.settle();
    expect(log).toEqual(['refused: a message comes before the hello']);
  });

  it('larger than the transport’s buffer arrive as the buffer drains', () => {
    const scene = new Scene();
    const { a, logB } = scene.introduced();
    scene.ends[0].room = 1;
    expect(a.send(append('A', 'B', 5 * MAX_FRAME_BYTES))).toBe(true);
    scene.clock.advance(1000);
    expect(logB).toEqual([]);
    for (let count = 0; count < 5; count += 1) {
      scene.ends[0].room = 1;
      scene.clock.advance(RETRY_PERIOD_MS);
    }
    expect(logB).toEqual(['append 1']);
    expect(scene.clock.pendingTimers).toBe(0);
  });

  it('overtake log entries that wait for buffer space, while entries of any size stay in order', () => {
    const scene = new Scene();
    const { a, logB } = scene.introduced();
    scene.ends[0].room = 1;
    expect(a.send(append('A', 'B', 3 * MAX_FRAME_BYTES, 1))).toBe(true);
    expect(a.send(ping('A', 'B', 1))).toBe(false);
    scene.ends[0].room = 1;
    expect(a.send(append('A', 'B', 2 * MAX_FRAME_BYTES, 2))).toBe(true);
    expect(a.send(append('A', 'B', 10, 3))).toBe(true);
    expect(a.send(ping('A', 'B', 2))).toBe(true);
    scene.ends[0].room = Number.POSITIVE_INFINITY;
    scene.clock.advance(RETRY_PERIOD_MS);
    expect(a.send(append('A', 'B', 10, 4))).toBe(true);
    scene.clock.settle();
    expect(logB).toEqual(['ping 2', 'append 1', 'append 2', 'append 3', 'append 4']);
  });

  it('are not delayed by large appends, which wait until the transport’s buffer drains', () => {
    const scene = new Scene();
    const { a, logB } = scene.introduced();
    const [carrier] = scene.ends;
    carrier.bufferedBytes = 1_000_000;
    for (const term of [1, 2, 3]) expect(a.send(append('A', 'B', 60_000, term))).toBe(true);
    a.send(ping('A', 'B', 1));
    scene.clock.advance(10 * RETRY_PERIOD_MS);
    expect(logB).toEqual(['ping 1']);
    carrier.bufferedBytes = 100_000;
    scene.clock.advance(RETRY_PERIOD_MS);
    expect(logB).toEqual(['ping 1', 'append 1', 'append 2', 'append 3']);
    expect(scene.clock.pendingTimers).toBe(0);
  });

  it('count as in flight if they are appends, but not if they are pings', () => {
    const { a } = new Scene().introduced();
    a.onGreeted();
    a.send(ping('A', 'B'));
    expect(a.bytesInFlight).toBe(0);
    a.send(append('A', 'B', 500));
    expect(a.bytesInFlight).toBeGreaterThan(500);
  });

  it('are rejected once 8 MiB are queued', () => {
    const scene = new Scene();
    const { a, logB } = scene.introduced();
    scene.ends[0].room = 0;
    const accepted = [1, 2, 3, 4].map((term) => a.send(append('A', 'B', 3_000_000, term)));
    expect(accepted).toEqual([true, true, true, false]);
    scene.ends[0].room = Number.POSITIVE_INFINITY;
    scene.clock.advance(RETRY_PERIOD_MS);
    expect(logB).toEqual(['append 1', 'append 2', 'append 3']);
  });

  it('that are still queued are dropped when the link closes', () => {
    const scene = new Scene();
    const { a, logB } = scene.introduced();
    scene.ends[0].room = 1;
    a.send(append('A', 'B', 3 * MAX_FRAME_BYTES));
    a.close();
    expect(scene.clock.pendingTimers).toBe(0);
    scene.clock.settle();
    expect(logB).toEqual(['closed']);
  });

  it('are neither sent nor received after the link closes', () => {
    const scene = new Scene();
    const { a, b, logA, logB } = scene.introduced();
    b.send(ping('B', 'A'));
    a.close();
    expect(a.send(ping('A', 'B'))).toBe(false);
    scene.clock.settle();
    expect(b.send(ping('B', 'A'))).toBe(false);
    expect(logA).toEqual(['closed']);
    expect(logB).toEqual(['closed']);
  });
});

describe('invalid bytes', () => {
  it.each<[string, Uint8Array<ArrayBuffer>]>([
    ['a frame has version 0, and this tab reads 4', new Uint8Array()],
    ['a frame has version 77, and this tab reads 4', Uint8Array.of(77, 1, 2, 3)],
    ['99 is not a kind of frame', Uint8Array.of(4, 99)],
    ['200 is not a type of message', Uint8Array.of(4, 1, 0, 200)],
    ['the data ends too early', Uint8Array.of(4, 1)],
    ['3 is not a known stamp format', Uint8Array.of(4, 1, 3)],
    ['the data ends too early', helloFrame(Uint8Array.of(1))],
    ['90 bytes, but the limit is 64', helloFrame(new Uint8Array(91).fill(90))],
  ])('are rejected (%s), and the link stays open', (reason, frame) => {
    const scene = new Scene();
    const { a, logB } = scene.introduced();
    scene.ends[0].send(frame);
    a.send(ping('A', 'B'));
    scene.clock.settle();
    expect(logB).toEqual([`refused: ${reason}`, 'ping 1']);
  });

  it('after a valid hello make it invalid', () => {
    const scene = new Scene();
    const { log } = scene.session(1, 'B');
    const hello = [CLUSTER, id('A')].flatMap((text) => [text.length, ...new TextEncoder().encode(text)]);
    scene.ends[0].send(helloFrame(Uint8Array.of(...hello, 0, 0, 0)));
    scene.clock.settle();
    scene.ends[0].send(helloFrame(Uint8Array.of(...hello, 0, 2)));
    scene.clock.settle();
    scene.ends[0].send(helloFrame(Uint8Array.of(...hello, 0, 0)));
    scene.clock.settle();
    expect(log).toEqual([
      'refused: 1 bytes follow the end',
      'refused: 2 is neither true nor false',
      'open to A',
    ]);
  });
});
