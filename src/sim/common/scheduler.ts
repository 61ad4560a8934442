import type { Clock } from '../../shared/base/clock.ts';

interface ScheduledEvent {
  readonly at: number;
  readonly order: number;
  readonly run: () => void;
}

/**
 * Virtual time: a queue of events, ordered by time and then by when they were scheduled. Nothing else decides what
 * happens next, so a run can be repeated.
 */
export class Scheduler {
  now = 0;
  /** The number of events that have run. */
  steps = 0;
  /** Wakes an idle clock when an event is scheduled. */
  onScheduled: (() => void) | null = null;
  #heap: ScheduledEvent[] = [];
  #order = 0;
  #soon: (() => void)[] = [];
  #nextSoon = 0;

  at(time: number, run: () => void): void {
    const event = { at: Math.max(time, this.now), order: this.#order, run };
    this.#order += 1;
    const heap = this.#heap;
    let position = heap.length;
    heap.push(event);
    while (position > 0) {
      const parent = (position - 1) >> 1;
      const above = heap[parent];
      if (above === undefined || isBefore(above, event)) break;
      heap[position] = above;
      position = parent;
    }
    heap[position] = event;
    this.onScheduled?.();
  }

  /** The time of the next event. Infinity: there is none. */
  get nextAt(): number {
    return this.#heap[0]?.at ?? Infinity;
  }

  /** Runs a callback after the current event, before time advances. */
  soon(run: () => void): void {
    this.#soon.push(run);
  }

  /** Runs the callbacks of `soon`. Returns whether there were any. */
  settle(): boolean {
    if (this.#nextSoon >= this.#soon.length) return false;
    for (let run = this.#soon[this.#nextSoon]; run !== undefined; run = this.#soon[this.#nextSoon]) {
      this.#nextSoon += 1;
      run();
    }
    this.#soon = [];
    this.#nextSoon = 0;
    return true;
  }

  /** Runs the next event if it is due by `until`. Otherwise time advances to `until`. */
  step(until: number): boolean {
    const next = this.#heap[0];
    if (next === undefined || next.at > until) {
      this.now = until;
      return false;
    }
    this.#removeFirst();
    this.now = next.at;
    this.steps += 1;
    next.run();
    this.settle();
    return true;
  }

  #removeFirst(): void {
    const heap = this.#heap;
    const last = heap.pop();
    if (last === undefined || heap.length === 0) return;
    let position = 0;
    for (;;) {
      let child = 2 * position + 1;
      let below = heap[child];
      if (below === undefined) break;
      const right = heap[child + 1];
      if (right !== undefined && isBefore(right, below)) {
        child += 1;
        below = right;
      }
      if (isBefore(last, below)) break;
      heap[position] = below;
      position = child;
    }
    heap[position] = last;
  }
}

function isBefore(a: ScheduledEvent, b: ScheduledEvent): boolean {
  return a.at < b.at || (a.at === b.at && a.order < b.order);
}

/**
 * Once this many timers of a process have fired at one instant, its next timer takes at least a millisecond. Real time
 * passes while code runs, so a timer that keeps waiting for a rounding error must not stop virtual time either.
 */
const MAX_TIMERS_PER_INSTANT = 1000;

/**
 * The clock and lifecycle of one process. A dead process runs nothing. A frozen process defers its tasks, like a frozen
 * browser tab.
 */
export class Process implements Clock {
  #isAlive = true;
  #isFrozen = false;
  #waiting: (() => void)[] = [];
  #timers = 0;
  #lastFiredAt = 0;
  #firedAtThatInstant = 0;

  constructor(private readonly scheduler: Scheduler) {}

  get isAlive(): boolean {
    return this.#isAlive;
  }

  get isFrozen(): boolean {
    return this.#isFrozen;
  }

  /** The timers that have neither fired nor been cancelled. */
  get timers(): number {
    return this.#timers;
  }

  now(): number {
    return this.scheduler.now;
  }

  after(delayMs: number, callback: () => void): () => void {
    let isPending = true;
    const cancel = (): void => {
      if (isPending) this.#timers -= 1;
      isPending = false;
    };
    this.#timers += 1;
    const isSpinning = this.#firedNow >= MAX_TIMERS_PER_INSTANT;
    this.wait(isSpinning ? Math.max(1, delayMs) : delayMs, () => {
      if (!isPending) return;
      cancel();
      this.#firedAtThatInstant = this.#firedNow + 1;
      this.#lastFiredAt = this.scheduler.now;
      callback();
    });
    return cancel;
  }

  get #firedNow(): number {
    return this.#lastFiredAt === this.scheduler.now ? this.#firedAtThatInstant : 0;
  }

  /** Runs a task in this process once the delay has passed on its clock. */
  protected wait(delayMs: number, task: () => void): void {
    this.scheduler.at(this.scheduler.now + delayMs, () => this.run(task));
  }

  soon(callback: () => void): void {
    this.scheduler.soon(() => this.run(callback));
  }

  /** Runs an action in this process: at once, after it thaws, or never if it is dead. */
  run(action: () => void): void {
    if (!this.#isAlive) return;
    if (this.#isFrozen) this.#waiting.push(action);
    else action();
  }

  freeze(): void {
    this.#isFrozen = true;
  }

  thaw(): void {
    if (!this.#isFrozen) return;
    this.#isFrozen = false;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const action of waiting) this.run(action);
  }

  kill(): void {
    this.#isAlive = false;
    this.#waiting = [];
  }
}
