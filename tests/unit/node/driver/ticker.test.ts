import { describe, expect, it } from 'vitest';
import { Ticker } from '../../../../src/node/driver/ticker.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const TICK_MS = 50;

/** What a ticker told, in order: a number of ticks, or of milliseconds slept. */
class Scene {
  readonly clock = new ManualClock();
  readonly told: (number | string)[] = [];
  /** How many of the next ticks do not matter, once those told are dealt with. */
  uneventful = 0;
  asked = 0;
  readonly ticker = new Ticker(this.clock, TICK_MS, {
    uneventful: () => {
      this.asked += 1;
      return this.uneventful;
    },
    onTicks: (count) => {
      this.told.push(count);
      // As a core does: what was told is behind it.
      this.uneventful = Math.max(0, this.uneventful - count);
      this.clock.soon(() => this.ticker.scheduleWake());
    },
    onGap: (gapMs) => this.told.push(`slept ${gapMs}`),
  });

  constructor(uneventful = 0) {
    this.uneventful = uneventful;
    this.ticker.start();
    this.ticker.scheduleWake();
  }
}

describe('if no tick can be deferred', () => {
  it('each tick is delivered on time', () => {
    const { clock, told } = new Scene();
    clock.advance(TICK_MS - 1);
    expect(told).toEqual([]);
    clock.advance(1);
    expect(told).toEqual([1]);
    clock.advance(4 * TICK_MS);
    expect(told).toEqual([1, 1, 1, 1, 1]);
  });

  it('an input between ticks delivers no tick', () => {
    const { clock, told, ticker } = new Scene();
    clock.advance(TICK_MS - 1);
    ticker.catchUp();
    expect(told).toEqual([]);
  });
});

describe('if some ticks can be deferred', () => {
  it('they are delivered with the first tick that cannot be deferred', () => {
    const { clock, told } = new Scene(3);
    clock.advance(4 * TICK_MS - 1);
    expect(told).toEqual([]);
    clock.advance(1);
    expect(told).toEqual([4]);
  });

  it('elapsed ticks are delivered before an input', () => {
    const { clock, told, ticker } = new Scene(10);
    clock.advance(3 * TICK_MS + 20);
    expect(ticker.deferred).toBe(3);
    ticker.catchUp();
    expect(told).toEqual([3]);
    ticker.catchUp();
    expect([told, ticker.deferred]).toEqual([[3], 0]);
  });

  it('an input uses up the deferrable ticks, even before the following turn has ended', () => {
    const { clock, told, ticker } = new Scene(3);
    clock.advance(2 * TICK_MS);
    ticker.catchUp();
    clock.skip(2 * TICK_MS);
    ticker.catchUp();
    expect(told).toEqual([2, 1]);
  });

  it('each tick is delivered exactly once', () => {
    const { clock, told, ticker } = new Scene(10);
    for (let input = 0; input < 4; input += 1) {
      clock.advance(TICK_MS + 20);
      ticker.catchUp();
    }
    // 280 ms: the fifth tick was at 250.
    expect(told.reduce((sum: number, count) => sum + Number(count), 0)).toBe(5);
    clock.advance(6 * TICK_MS);
    expect(told.reduce((sum: number, count) => sum + Number(count), 0)).toBe(11);
  });

  it('the ticker still wakes periodically without delivering ticks', () => {
    const scene = new Scene(100);
    const askedBefore = scene.asked;
    scene.clock.advance(20 * TICK_MS);
    expect(scene.told).toEqual([]);
    expect(scene.asked - askedBefore).toBe(4);
  });

  it('a tick that is no longer deferrable after a turn is delivered on time', () => {
    const scene = new Scene(100);
    scene.clock.advance(TICK_MS + 10);
    scene.ticker.catchUp();
    scene.uneventful = 0;
    scene.clock.advance(0);
    scene.clock.advance(TICK_MS - 11);
    expect(scene.told).toEqual([1]);
    scene.clock.advance(1);
    expect(scene.told).toEqual([1, 1]);
  });
});

describe('a tab that sleeps', () => {
  it('gets a single tick for the whole sleep, and a gap report', () => {
    const { clock, told } = new Scene();
    clock.sleep(TICK_MS + 10_000);
    expect(told).toEqual(['slept 10000', 1]);
    clock.advance(TICK_MS);
    expect(told).toEqual(['slept 10000', 1, 1]);
  });

  it('gets a gap report even if the missed ticks were deferrable', () => {
    const { clock, told } = new Scene(3);
    clock.advance(TICK_MS);
    clock.sleep(3 * TICK_MS + 10_000);
    expect(told).toEqual(['slept 10000', 1]);
  });

  it('gets a gap report when an input arrives before the timer fires', () => {
    const { clock, told, ticker } = new Scene(3);
    clock.advance(TICK_MS);
    clock.skip(3 * TICK_MS + 10_000);
    ticker.catchUp();
    expect(told).toEqual(['slept 10000', 1]);
    clock.advance(TICK_MS - 1);
    expect(told).toHaveLength(2);
  });

  it('briefly is treated as having a late timer', () => {
    const { clock, told } = new Scene();
    clock.sleep(9 * TICK_MS);
    clock.advance(TICK_MS);
    expect(told).toEqual([1, 1]);
  });

  it('briefly misses only the ticks after the scheduled wake-up', () => {
    // It wakes after five ticks, though the sixth to tenth would not matter either.
    const { clock, told, ticker } = new Scene(10);
    clock.advance(TICK_MS);
    clock.sleep(5 * TICK_MS + 8 * TICK_MS);
    expect(told).toEqual([]);
    ticker.catchUp();
    expect(told).toEqual([6]);
    expect(ticker.deferred).toBe(0);
  });

  it('briefly misses the same ticks if an input wakes it', () => {
    const scene = new Scene(10);
    scene.clock.advance(TICK_MS);
    scene.clock.skip(5 * TICK_MS + 8 * TICK_MS);
    scene.ticker.catchUp();
    expect(scene.told).toEqual([6]);
    // As a leader's message does: the whole time begins anew.
    scene.uneventful = 10;
    scene.ticker.scheduleWake();
    scene.clock.advance(11 * TICK_MS - 1);
    expect(scene.told).toEqual([6]);
    scene.clock.advance(1);
    expect(scene.told).toEqual([6, 11]);
  });
});

describe('a stopped ticker', () => {
  it('delivers no ticks', () => {
    const { clock, told, ticker } = new Scene(3);
    clock.advance(2 * TICK_MS);
    ticker.stop();
    clock.advance(1000);
    ticker.scheduleWake();
    ticker.catchUp();
    expect([told, ticker.deferred, clock.pendingTimers]).toEqual([[], 0, 0]);
  });

  it('counts ticks from its restart, without duplicates if it is started repeatedly', () => {
    const { clock, told, ticker } = new Scene();
    ticker.stop();
    clock.advance(1010);
    ticker.start();
    ticker.start();
    expect(clock.pendingTimers).toBe(1);
    clock.advance(TICK_MS - 1);
    expect(told).toEqual([]);
    clock.advance(1);
    expect(told).toEqual([1]);
  });
});
