import { describe, expect, it } from 'vitest';
import type { Message } from '../../../../../src/core/message.ts';
import {
  countOf,
  runOf,
  RUN_LENGTH,
  type TraceDetail,
  type TraceEvent,
} from '../../../../../src/instruments/trace/events/event.ts';
import {
  MemoryTrace,
  type TraceChunk,
  type TraceStore,
} from '../../../../../src/instruments/trace/log/store.ts';
import { isEvidence } from '../../../../../src/instruments/trace/events/evidence.ts';
import { TracePager, type TracePage } from '../../../../../src/instruments/trace/log/pages.ts';
import { Reader, Writer } from '../../../../../src/core/common/bytes.ts';
import { readBlock } from '../../../../../src/instruments/trace/log/block.ts';
import { Tracer, type Stamp } from '../../../../../src/instruments/trace/log/tracer.ts';
import {
  StampReader,
  StampWriter,
  writeWholeStamp,
} from '../../../../../src/instruments/trace/log/stamps.ts';
import { id } from '../../../../support/core-cluster.ts';
import { ManualClock } from '../../../../support/manual-clock.ts';

const MAX_BYTES = 10_000_000;

const asIs = (response: { outcome: string }): typeof response => response;

class Scene {
  readonly clock = new ManualClock();
  readonly failures: string[] = [];

  /** How far the device's clock is ahead of the node's. */
  deviceAheadMs = 0;

  tracer(name: string, store: TraceStore = new MemoryTrace(MAX_BYTES)): Tracer {
    return new Tracer(id(name), store, {
      now: () => this.clock.now(),
      deviceNow: () => this.clock.now() + this.deviceAheadMs,
      after: (delayMs, callback) => this.clock.after(delayMs, callback),
      onFailure: (reason) => this.failures.push(reason),
    });
  }
}

const ping = (from: string, to: string, nonce = 1): Message => ({
  type: 'ping',
  from: id(from),
  to: id(to),
  nonce,
});

/** As it crosses the wire. */
const copyOf = ({ seq, time, clock: { nodes, counts } }: Stamp): Stamp => ({
  seq,
  time,
  clock: { nodes: [...nodes], counts: [...counts] },
});

/** Whether `a` happened before `b` (see `EventHeader`). */
const isBefore = (a: TraceEvent, b: TraceEvent): boolean => (b.clock[a.node] ?? 0) >= a.seq && a !== b;

/** What the tracer recorded last, after whatever it is to record now. */
function recorded(tracer: Tracer, detail: TraceDetail): TraceEvent {
  tracer.record(detail);
  return newestOf(tracer);
}

function newestOf({ log, seq }: Tracer): TraceEvent {
  const [event] = log.recent(seq - 1);
  if (event === undefined) throw new Error('nothing was recorded');
  return event;
}

function pageOf({ log }: Tracer, after: number, onlyEvidence = false): TracePage {
  return new TracePager().page(
    log.chunks(after, onlyEvidence ? 'evidence' : 'lines'),
    after,
    onlyEvidence ? isEvidence : undefined,
  );
}

function storedEvents(tracer: Tracer): TraceEvent[] {
  tracer.log.flush();
  const events: TraceEvent[] = [];
  for (let after: number | null = 0; after !== null;) {
    const { lines, next } = pageOf(tracer, after);
    for (const line of lines.split('\n')) if (line !== '') events.push(JSON.parse(line) as TraceEvent);
    after = next;
  }
  return events;
}

describe('vector clocks', () => {
  it('order only events that are causally connected by messages', () => {
    const scene = new Scene();
    const [a, b, c] = ['A', 'B', 'C'].map((name) => scene.tracer(name)) as [Tracer, Tracer, Tracer];
    const alone = recorded(c, { kind: 'campaign' });
    const first = recorded(a, { kind: 'campaign' });
    const stamp = copyOf(a.sent(ping('A', 'B')));
    const later = recorded(a, { kind: 'paused' });
    const before = recorded(b, { kind: 'campaign' });
    b.received(ping('A', 'B'), stamp);
    const after = recorded(b, { kind: 'paused' });
    const relayed = copyOf(b.sent(ping('B', 'C')));
    c.received(ping('B', 'C'), relayed);
    const last = recorded(c, { kind: 'paused' });
    const ordered = [
      [first, after],
      [first, last],
      [before, last],
    ] as const;
    for (const [one, other] of ordered)
      expect([isBefore(one, other), isBefore(other, one)]).toEqual([true, false]);
    const apart = [
      [later, after],
      [before, first],
      [alone, after],
    ] as const;
    for (const [one, other] of apart)
      expect([isBefore(one, other), isBefore(other, one)]).toEqual([false, false]);
  });

  it('are unaffected by late or duplicate messages, or by an inflated count for the receiver', () => {
    const scene = new Scene();
    const a = scene.tracer('A');
    const b = scene.tracer('B');
    const old = copyOf(a.sent(ping('A', 'B', 1)));
    const recent = copyOf(a.sent(ping('A', 'B', 2)));
    b.received(ping('A', 'B', 2), recent);
    b.received(ping('A', 'B', 1), old);
    const knowing = { nodes: [...old.clock.nodes, id('B')], counts: [...old.clock.counts, RUN_LENGTH * 99] };
    b.received(ping('A', 'B', 1), { ...old, clock: knowing });
    const { seq, clock } = recorded(b, { kind: 'paused' });
    expect(clock).toEqual({ [id('A')]: recent.seq, [id('B')]: seq });
    expect(countOf(seq)).toBe(4);
  });

  it('stay bounded by evicting the oldest peer first, and never the node itself', () => {
    const tracer = new Scene().tracer('A');
    for (let peer = 0; peer < 300; peer += 1) {
      const from = id(`peer-${String(peer).padStart(3, '0')}x`);
      tracer.received(
        { type: 'ping', from, to: id('A'), nonce: 1 },
        { seq: 1, time: 0, clock: { nodes: [from], counts: [1] } },
      );
    }
    const { clock, seq } = recorded(tracer, { kind: 'paused' });
    expect(Object.keys(clock)).toHaveLength(101);
    expect(clock[id('A')]).toBe(seq);
    expect(clock[id('peer-299x')]).toBe(1);
    expect(clock[id('peer-100x')]).toBeUndefined();
  });
});

describe('a restarted node', () => {
  it('uses new sequence numbers, even if the previous run’s last events were never stored', () => {
    const scene = new Scene();
    const store = new MemoryTrace(MAX_BYTES);
    const before = scene.tracer('A', store);
    before.record({ kind: 'campaign' });
    before.log.flush();
    before.record({ kind: 'paused' }); // dies with its process
    const after = scene.tracer('A', new MemoryTrace(MAX_BYTES, store));
    after.record({ kind: 'resumed' });
    const events = storedEvents(after);
    expect(events.map(({ seq, kind }) => [runOf(seq), countOf(seq), kind])).toEqual([
      [1, 1, 'campaign'],
      [2, 1, 'resumed'],
    ]);
  });
});

describe('a device sleep that the node’s clock missed', () => {
  it('is recorded before the next event, with the time since the previous event', () => {
    const scene = new Scene();
    const tracer = scene.tracer('A');
    tracer.record({ kind: 'campaign' });
    scene.clock.skip(20);
    scene.deviceAheadMs = 3_600_000;
    tracer.record({ kind: 'campaign' });
    tracer.record({ kind: 'campaign' });
    const events = tracer.log.recent(0);
    expect(events.map(({ kind }) => kind)).toEqual(['campaign', 'gap', 'campaign', 'campaign']);
    expect(events[1]).toMatchObject({ ms: 3_600_020, time: scene.clock.now() });
  });

  it('is not reported when the device clock is slightly adjusted or set back', () => {
    const scene = new Scene();
    const tracer = scene.tracer('A');
    for (const aheadMs of [0, 900, -3_600_000]) {
      scene.deviceAheadMs = aheadMs;
      scene.clock.skip(20);
      tracer.record({ kind: 'campaign' });
    }
    expect(tracer.log.recent(0).map(({ kind }) => kind)).toEqual(['campaign', 'campaign', 'campaign']);
  });
});

describe('the trace log', () => {
  it('processes events lazily, but keeps their original name, time and clock', () => {
    const scene = new Scene();
    const a = scene.tracer('A');
    const b = scene.tracer('B');
    const begun = scene.clock.now();
    let looks = 0;
    const campaign: TraceDetail = {
      get kind(): 'campaign' {
        looks += 1;
        return 'campaign';
      },
    };
    const stamp = b.sent(ping('B', 'A'));
    a.name = 'first';
    a.record(campaign);
    scene.clock.advance(1);
    a.name = 'second';
    a.received(ping('B', 'A'), copyOf(stamp));
    a.record(campaign);
    expect(looks).toBe(0);
    const told = a.log.recent(0);
    expect(
      told.map(({ kind, name, time, clock }) => [kind, name, time - begun, clock[id('B')] ?? 0]),
    ).toEqual([
      ['campaign', 'first', 0, 0],
      ['receive', 'second', 1, stamp.seq],
      ['campaign', 'second', 1, stamp.seq],
    ]);
    looks = 0;
    a.record(campaign);
    scene.clock.advance(249);
    expect(looks).toBe(0);
    scene.clock.advance(1);
    expect(looks).toBeGreaterThan(0);
  });

  it('processes a large backlog of events without waiting for a timer', () => {
    const tracer = new Scene().tracer('A');
    const looked = new Set<number>();
    for (let count = 0; count < 1000; count += 1) {
      tracer.record({
        get kind(): 'campaign' {
          looked.add(count);
          return 'campaign';
        },
      });
    }
    expect(looked.size).toBe(1000);
  });

  it('stores new events in one batch after a short delay', () => {
    const scene = new Scene();
    const chunks: TraceChunk[] = [];
    const memory = new MemoryTrace(MAX_BYTES);
    const tracer = scene.tracer('A', {
      run: 1,
      append: (chunk) => {
        chunks.push(chunk);
        memory.append(chunk);
      },
      next: (after) => memory.next(after),
      close: () => memory.close(),
    });
    for (let count = 0; count < 3; count += 1) tracer.record({ kind: 'campaign' });
    expect(chunks).toEqual([]);
    scene.clock.advance(250);
    expect(storedEvents(tracer).map(({ kind }) => kind)).toEqual(Array(3).fill('campaign'));
    expect(chunks.map(({ bytes }) => readBlock(bytes).length)).toEqual([3]);
  });

  it('returns pages small enough for a data channel, with no events lost between pages', () => {
    const tracer = new Scene().tracer('A');
    for (let count = 0; count < 5000; count += 1) tracer.sent(ping('A', 'B', count));
    tracer.log.flush();
    const { lines } = pageOf(tracer, 0);
    expect(lines.length).toBeLessThan(32_768);
    expect(lines.split('\n').length).toBeGreaterThan(20);
    const events = storedEvents(tracer);
    expect(events.map(({ seq }) => countOf(seq))).toEqual(Array.from({ length: 5000 }, (_, at) => at + 1));
  });

  it('joins small blocks into one page', () => {
    const tracer = new Scene().tracer('A');
    for (let count = 0; count < 3; count += 1) {
      tracer.record({ kind: 'campaign' });
      tracer.log.flush();
    }
    const { lines, next } = pageOf(tracer, RUN_LENGTH + 1);
    expect([lines.trim().split('\n').length, next]).toEqual([2, RUN_LENGTH + 3]);
  });

  it.each([
    ['without decoding its idle blocks', true],
    ['that an earlier release stored without marking idle blocks', false],
  ])('finds the evidence in a long trace %s', (_, isMarked) => {
    const store = new MemoryTrace(Infinity);
    const append = store.append.bind(store);
    if (!isMarked) store.append = ({ last, bytes }) => append({ last, bytes });
    const tracer = new Scene().tracer('A', store);
    for (let block = 1; block <= 3000; block += 1) {
      if (block === 1500) tracer.record({ kind: 'role', role: 'leader', term: 2 });
      tracer.sent(ping('A', 'B', block));
      tracer.log.flush();
    }
    let lines = '';
    let chunks = 0;
    for (let after = 0; after < tracer.seq; after = pageOf(tracer, after, true).next ?? NaN) {
      lines += pageOf(tracer, after, true).lines;
      chunks += tracer.log.chunks(after, 'evidence').length;
    }
    expect(lines.match(/"kind":"role"/g)).toHaveLength(1);
    expect(chunks).toBe(isMarked ? 3 : 3000);
  });

  it('skips an unreadable block, which another release may have written', () => {
    const scene = new Scene();
    const store = new MemoryTrace(MAX_BYTES);
    store.append({ last: RUN_LENGTH + 3, bytes: Uint8Array.of(0, 1, 2, 3) });
    const tracer = scene.tracer('A', new MemoryTrace(MAX_BYTES, store));
    tracer.record({ kind: 'paused' });
    tracer.log.flush();
    expect(pageOf(tracer, 0)).toEqual({ lines: '', next: RUN_LENGTH + 3 });
    expect(storedEvents(tracer).map(({ kind }) => kind)).toEqual(['paused']);
  });

  it('returns the recent events after a given sequence number', () => {
    const tracer = new Scene().tracer('A');
    for (let count = 0; count < 20_000; count += 1) tracer.record({ kind: 'campaign' });
    const recent = tracer.log.recent(RUN_LENGTH + 19_990);
    expect(recent.map(({ seq }) => countOf(seq))).toEqual(Array.from({ length: 10 }, (_, at) => 19_991 + at));
    expect(tracer.log.recent(tracer.seq)).toEqual([]);
    expect(tracer.log.recent(0).length).toBeLessThanOrEqual(20_000);
  });

  it('returns the same events to a polling reader as to one that reads once at the end', () => {
    const tracer = new Scene().tracer('A');
    const watched: TraceEvent[] = [];
    for (let count = 0; count < 300; count += 1) {
      tracer.sent(ping('A', 'B', count));
      if (count === 150) tracer.name = 'A';
      if (count % 7 === 0) watched.push(...tracer.log.recent(watched.at(-1)?.seq ?? 0));
    }
    watched.push(...tracer.log.recent(watched.at(-1)?.seq ?? 0));
    expect(watched).toHaveLength(300);
    expect(watched).toEqual(tracer.log.recent(0));
  });

  it('reports a store failure once and continues without the store', () => {
    const scene = new Scene();
    const tracer = scene.tracer('A', {
      run: 1,
      append: () => {
        throw new Error('no space');
      },
      next: () => null,
      close: () => undefined,
    });
    for (let count = 0; count < 3; count += 1) {
      tracer.record({ kind: 'campaign' });
      tracer.log.flush();
    }
    expect(scene.failures).toEqual(['no space']);
    expect(tracer.log.recent(0)).toHaveLength(3);
  });
});

describe('a vector clock stamp', () => {
  const read = (reader: StampReader, writer: Writer): Stamp | null => {
    const bytes = new Reader(writer.finish());
    const stamp = reader.read(bytes);
    bytes.end();
    return stamp;
  };

  it('carries only changes on an ordered link, and the full clock if it may be reordered', () => {
    const scene = new Scene();
    const a = scene.tracer('A');
    const b = scene.tracer('B');
    const stamps = new StampWriter();
    const theirs = new StampReader();
    const sizes: number[] = [];
    const send = (isSent = true): Stamp | null => {
      const stamp = a.sent(ping('A', 'B'));
      const writer = new Writer();
      stamps.write(writer, stamp);
      sizes.push(writer.finish().length);
      if (!isSent) return null;
      stamps.onSent();
      const received = read(theirs, writer);
      if (received !== null) b.received(ping('A', 'B'), received);
      expect(recorded(b, { kind: 'paused' }).clock[id('A')]).toBe(stamp.seq);
      return received;
    };
    expect(send(false)).toBeNull();
    expect(send()?.clock.nodes).toEqual([id('A')]);
    expect(send()?.clock.nodes).toEqual([id('A')]);
    a.received(ping('C', 'A'), { seq: 5, time: 1, clock: { nodes: [id('C'), id('D')], counts: [5, 7] } });
    expect(send()?.clock).toMatchObject({ nodes: [id('A'), id('C'), id('D')] });
    expect(send()?.clock.nodes).toEqual([id('A')]);
    const [unsent, first, second, withOthers, last] = sizes;
    expect(unsent).toBe(first);
    expect(second).toBeLessThan(first ?? 0);
    expect(withOthers).toBeGreaterThan(second ?? 0);
    expect(last).toBe(second);
    const whole = new Writer();
    const stamp = a.sent(ping('A', 'B'));
    writeWholeStamp(whole, stamp);
    expect(read(new StampReader(), whole)?.clock).toEqual(stamp.clock);
  });

  it('that refers to an undeclared node is rejected', () => {
    const writer = new Writer();
    for (const value of [1, 1, 1, 1, 3]) writer.integer(value);
    expect(() => read(new StampReader(), writer)).toThrow('a clock has the node 3 of 0');
  });
});

describe('client operations', () => {
  it('are recorded before later events, with the vector clock from when they were invoked', () => {
    const scene = new Scene();
    const a = scene.tracer('A');
    const b = scene.tracer('B');
    const stamp = copyOf(b.sent(ping('B', 'A')));
    a.operations.follow('read', 'k', asIs, () => undefined);
    a.received(ping('B', 'A'), stamp);
    const [asked, received] = a.log.recent(0);
    expect([asked?.kind, received?.kind]).toEqual(['invoke', 'receive']);
    expect([asked?.clock[b.node], received?.clock[b.node]]).toEqual([undefined, stamp.seq]);
  });

  it('count among the newest events even before they are flushed', () => {
    const tracer = new Scene().tracer('A');
    const before = tracer.seq;
    tracer.operations.follow('read', 'k', asIs, () => undefined);
    expect(tracer.seq).toBe(before + 1);
    expect(newestOf(tracer)).toMatchObject({ kind: 'invoke', keys: ['k'] });
  });
});
