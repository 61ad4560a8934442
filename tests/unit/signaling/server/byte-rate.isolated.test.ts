import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ByteRate } from '../../../../signaling/server/byte-rate.ts';
import { Throttle } from '../../../../signaling/server/throttle.ts';

const RATE = 4_000_000;
const LARGE = 65_536;

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** Offers a frame at a fixed interval, unless it is paused. */
class Sender {
  sentBytes = 0;
  pauses = 0;
  readonly aliveAtMs: number[] = [];
  #isPaused = false;
  readonly #throttle = new Throttle(
    {
      pause: () => {
        this.#isPaused = true;
        this.pauses += 1;
      },
      resume: () => (this.#isPaused = false),
    },
    () => this.aliveAtMs.push(performance.now()),
  );

  constructor(
    private readonly bytes: number,
    private readonly everyMs: number,
  ) {}

  offer(rate: ByteRate, key: string, nowMs: number): void {
    if (this.#isPaused || nowMs % this.everyMs !== 0) return;
    this.sentBytes += this.bytes;
    this.#throttle.delay(rate.take(key, this.bytes, nowMs), nowMs);
  }
}

function run(seconds: number, rate: ByteRate, keys: Readonly<Record<string, readonly Sender[]>>): void {
  for (let ms = 0; ms < 1000 * seconds; ms += 1) {
    const nowMs = performance.now();
    for (const [key, senders] of Object.entries(keys))
      for (const sender of senders) sender.offer(rate, key, nowMs);
    vi.advanceTimersByTime(1);
  }
}

const many = (count: number, bytes: number, everyMs: number): Sender[] =>
  Array.from({ length: count }, () => new Sender(bytes, everyMs));
const sumOf = (senders: readonly Sender[]): number => senders.reduce((sum, one) => sum + one.sentBytes, 0);

test.each([
  ['two heavy senders', () => many(2, LARGE, 1)],
  ['twenty heavy senders', () => many(20, LARGE, 1)],
  ['twenty light senders', () => many(20, 4000, 5)],
  ['senders of large and of small frames', () => [...many(5, LARGE, 1), ...many(5, 2000, 1)]],
])('%s share the rate limit equally', (_name, make) => {
  const rate = new ByteRate(RATE);
  const senders = make();
  run(3, rate, { room: senders });
  for (const sender of senders) sender.sentBytes = 0;
  run(10, rate, { room: senders });
  expect(sumOf(senders) / (10 * RATE)).toBeCloseTo(1, 1);
  const shares = senders.map(({ sentBytes }) => sentBytes);
  expect(Math.min(...shares) / Math.max(...shares)).toBeGreaterThan(0.75);
});

test('heavy senders do not pause a light sender with the same key, or senders with another key', () => {
  const heavy = many(20, LARGE, 1);
  const heartbeats = new Sender(600, 20);
  const elsewhere = new Sender(LARGE, 20);
  run(10, new ByteRate(RATE), { room: [...heavy, heartbeats], other: [elsewhere] });
  expect(heavy.filter(({ pauses }) => pauses === 0)).toEqual([]);
  expect([heartbeats.pauses, elsewhere.pauses]).toEqual([0, 0]);
});

test('a long pause sends a keepalive twice a second', () => {
  const sender = new Sender(LARGE, 1);
  run(3, new ByteRate(1000), { room: [sender] });
  expect([sender.pauses, sender.aliveAtMs]).toEqual([1, [500, 1000, 1500, 2000, 2500, 3000]]);
});

test('cleanup does not reset an exceeded rate limit, but throttling ends after about a minute', () => {
  const rate = new ByteRate(RATE);
  rate.take('room', 1000 * RATE, 0);
  rate.sweep(30_000);
  expect(rate.take('room', 1, 30_000)).toBeGreaterThan(0);
  expect(rate.take('room', 1, 61_000)).toBe(0);
});
