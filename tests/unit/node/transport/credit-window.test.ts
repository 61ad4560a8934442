import { expect, it } from 'vitest';
import { CreditWindow } from '../../../../src/node/transport/credit-window.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

/** A line with one queue, and senders that always have data. */
class Line {
  readonly clock = new ManualClock();
  longestQueueMs = 0;
  #emptyAt = 0;

  constructor(public bytesPerMs: number) {}

  addSender(oneWayMs: number, backMs = () => oneWayMs) {
    const { clock } = this;
    const window = new CreditWindow(clock, { minBytes: 4096, initialBytes: () => 16_384 });
    const sender = { window, oneWayMs, bytes: 0, isStopped: false };
    const receivedAt: number[] = [];
    const fill = (): void => {
      while (window.hasCredit && !sender.isStopped) {
        const bytes = window.partBytes;
        window.onSent(bytes, window.needsAck(bytes));
        this.#emptyAt = Math.max(this.#emptyAt, clock.now()) + bytes / this.bytesPerMs;
        this.longestQueueMs = Math.max(this.longestQueueMs, this.#emptyAt - clock.now());
        // The receiver's clock is an hour ahead.
        receivedAt.push(this.#emptyAt + sender.oneWayMs + 3_600_000);
        clock.after(this.#emptyAt - clock.now() + sender.oneWayMs + backMs(), () => {
          sender.bytes += bytes;
          window.onAck(receivedAt.shift());
          fill();
        });
      }
    };
    fill();
    return sender;
  }
}

it.each([94, 125, 375, 2500])(
  'two senders share %i bytes per ms for ten minutes, and the queue stays short',
  (rate) => {
    const line = new Line(rate);
    const near = line.addSender(10);
    line.clock.advance(20_000);
    const far = line.addSender(80);
    line.clock.advance(580_000);
    expect((near.bytes + far.bytes) / (600_000 * rate)).toBeGreaterThan(0.9);
    expect(Math.min(near.bytes, far.bytes) / (600_000 * rate)).toBeGreaterThan(0.2);
    expect(line.longestQueueMs).toBeLessThan(700);
  },
);

it('a sender regains its rate after the route has become longer', () => {
  const line = new Line(375);
  const sender = line.addSender(10);
  line.clock.advance(10_000);
  sender.oneWayMs = 400;
  line.clock.advance(20_000);
  sender.bytes = 0;
  line.clock.advance(20_000);
  expect(sender.bytes / (20_000 * 375)).toBeGreaterThan(0.7);
});

it('a busy sender regains its rate after a rise in delay that is too small to close its window', () => {
  const line = new Line(1250);
  const sender = line.addSender(10);
  line.clock.advance(10_000);
  sender.oneWayMs = 195;
  line.clock.advance(50_000);
  sender.bytes = 0;
  line.clock.advance(20_000);
  expect(sender.bytes / (20_000 * 1250)).toBeGreaterThan(0.9);
});

it('queueing on the return path does not shrink the window', () => {
  const line = new Line(375);
  const sender = line.addSender(20, () => (line.clock.now() % 4000 < 500 ? 20 : 300));
  line.clock.advance(60_000);
  expect(sender.bytes / (60_000 * 375)).toBeGreaterThan(0.6);
});

it('an idle sender starts again with the initial window', () => {
  const line = new Line(100_000);
  const sender = line.addSender(10);
  line.clock.advance(1000);
  sender.isStopped = true;
  line.clock.advance(4000);
  expect(sender.window.limit).toBe(512 * 1024);
  sender.window.onSent(100_000, false);
  line.clock.advance(2000);
  expect(sender.window.limit).toBe(16_384);
  sender.window.onSent(10, true);
  sender.window.onAck();
  expect(sender.window.limit).toBe(16_384);
});

it('a sender requests an ack for each quarter of its window', () => {
  const window = new CreditWindow(new ManualClock(), { minBytes: 8192 });
  window.onSent(2048, true);
  expect([window.needsAck(2047), window.needsAck(2048)]).toEqual([false, true]);
});

it('a large window requests an ack for each full frame', () => {
  const window = new CreditWindow(new ManualClock(), { minBytes: 500_000 });
  expect([window.needsAck(30_000), window.needsAck(65_000)]).toEqual([false, true]);
});

it('a path is stalled only while an ack is due and none has arrived for two seconds', () => {
  const clock = new ManualClock();
  const window = new CreditWindow(clock, { minBytes: 8192 });
  const isStalledAfter = (ms: number): boolean => {
    clock.advance(ms);
    return window.isStalled;
  };
  window.onSent(2048, true);
  window.onSent(2048, true);
  expect([isStalledAfter(2000), isStalledAfter(1)]).toEqual([false, true]);
  window.onAck();
  expect([isStalledAfter(2000), isStalledAfter(1)]).toEqual([false, true]);
  window.onAck();
  expect(isStalledAfter(10_000)).toBe(false);
});

it.each([
  [50, 1, false],
  [100, 1, true],
  [200, 4, false],
  [400, 4, true],
])(
  'stall detection for a path that delivers 2 KB every %i ms, among %i busy paths, returns %s',
  (periodMs, paths, stalls) => {
    const clock = new ManualClock();
    const window = new CreditWindow(clock, {
      minBytes: 8192,
      maxBytes: 8192,
      totalBytesInFlight: () => paths * 8192,
    });
    for (let part = 0; part < 4; part += 1) window.onSent(2048, true);
    const states = Array.from({ length: 100 }, () => {
      clock.advance(periodMs);
      const { isStalled } = window;
      window.onAck();
      window.onSent(2048, true);
      return isStalled;
    });
    expect(states.includes(true)).toBe(stalls);
  },
);

it('a long round trip is not a stall', () => {
  const clock = new ManualClock();
  const window = new CreditWindow(clock, { minBytes: 8192, roundTripMs: () => 2400 });
  window.onSent(2048, true);
  clock.advance(4400);
  expect(window.isStalled).toBe(false);
  clock.advance(1);
  expect(window.isStalled).toBe(true);
});

it('a sender stops adding to the queue when its bandwidth drops sharply', () => {
  const line = new Line(6250);
  const { window } = line.addSender(20);
  line.clock.advance(3000);
  const drainMs = window.unacknowledgedBytes / 125;
  line.bytesPerMs = 125;
  line.clock.advance(1.5 * drainMs);
  expect(window.unacknowledgedBytes).toBeLessThan(64 * 1024);
});

it.each([
  [true, 0, 600_000],
  [false, 700_000, Infinity],
])(
  'with hasLeases %s, a sender at 50 Mbit/s peaks between %d and %d bytes in flight',
  (hasLeases, min, max) => {
    const clock = new ManualClock();
    const window: CreditWindow = new CreditWindow(clock, {
      minBytes: 32_768,
      maxBytes: 2_000_000,
      totalBytesInFlight: () => window.unacknowledgedBytes,
      hasLeases: () => hasLeases,
    });
    let emptyAt = 0;
    let peakBytes = 0;
    const fill = (): void => {
      while (window.hasCredit) {
        window.onSent(16_384, true);
        peakBytes = Math.max(peakBytes, window.unacknowledgedBytes);
        emptyAt = Math.max(emptyAt, clock.now()) + 16_384 / 6250;
        clock.after(emptyAt - clock.now() + 40, () => {
          window.onAck();
          fill();
        });
      }
    };
    fill();
    clock.advance(5000);
    expect(peakBytes).toBeGreaterThan(min);
    expect(peakBytes).toBeLessThan(max);
  },
);

it.each([3, 5, 6, 7])(
  'the byte count is an integer after a pause, if %i paths share the initial window',
  (paths) => {
    const clock = new ManualClock();
    const window = new CreditWindow(clock, { minBytes: 4096, initialBytes: () => 32_768 / paths });
    window.onSent(20_000, false);
    clock.advance(60_000);
    for (const bytes of [window.partBytes, 50_000]) window.onSent(bytes, true);
    expect(window.unacknowledgedBytes).toSatisfy(Number.isInteger);
    window.onAck();
    window.onAck();
    expect(window.unacknowledgedBytes).toBe(0);
  },
);

it('the shortest round trip is unknown at first, and outlasts queues and a longer route', () => {
  const line = new Line(1000);
  const sender = line.addSender(20);
  expect(sender.window.shortestRoundTripMs).toBe(0);
  line.clock.advance(1000);
  sender.oneWayMs = 100;
  line.clock.advance(60_000);
  expect(sender.window.shortestRoundTripMs).toSatisfy((ms: number) => ms >= 40 && ms < 45);
});

/** Returns a window whose last ack has just shown a queue. */
function congestedWindow(clock: ManualClock, roundTripMs: number, totalBytesInFlight = () => 0) {
  const window = new CreditWindow(clock, { minBytes: 4096, totalBytesInFlight });
  for (const queueMs of [0, 41]) {
    window.onSent(1000, true);
    clock.advance(roundTripMs + queueMs);
    window.onAck();
  }
  return window;
}

it.each([
  [40, 1000],
  [200, 2000],
])('a path with a round trip of %i ms stays congested for %i ms', (roundTripMs, forMs) => {
  const clock = new ManualClock();
  const window = congestedWindow(clock, roundTripMs);
  clock.advance(forMs - 1);
  expect(window.isCongested).toBe(true);
  clock.advance(1);
  expect(window.isCongested).toBe(false);
});

it.each([
  [2000, 1000],
  [12_000, 3000],
  [60_000, 5000],
])('a path that was congested for %i ms stays so for %i ms more', (durationMs, forMs) => {
  const clock = new ManualClock();
  const window = congestedWindow(clock, 40, () => 50_000);
  // A delay that never falls would count as distance.
  for (let leftMs = durationMs; leftMs > 0; leftMs -= 200)
    for (const delayMs of [40, 160]) {
      window.onSent(window.limit, true);
      clock.advance(delayMs);
      window.onAck();
    }
  clock.advance(forMs - 1);
  expect(window.isCongested).toBe(true);
  clock.advance(1);
  expect(window.isCongested).toBe(false);
});

it('an idle path samples the queue only while it is congested, and other paths are sending', () => {
  const clock = new ManualClock();
  let othersBytes = 4096;
  const window = congestedWindow(clock, 40, () => othersBytes);
  expect(window.needsQueueSample).toBe(false);
  othersBytes += 1;
  expect(window.needsQueueSample).toBe(true);
  window.onSent(30, true);
  expect(window.needsQueueSample).toBe(false);
  clock.advance(40);
  window.onAck();
  expect(window.needsQueueSample).toBe(true);
  clock.advance(1000);
  expect(window.needsQueueSample).toBe(false);
});
