import type { MemberId } from '../../../core/common/ids.ts';
import type { Message } from '../../../core/message.ts';
import { RunningClock, type ClockReading } from '../events/clock.ts';
import { RUN_LENGTH, type ProxyAct, type TraceDetail } from '../events/event.ts';
import { messageFacts } from '../events/facts.ts';
import { millis } from '../events/fields.ts';
import { TraceLog } from './log.ts';
import { OperationTrace } from '../events/operations.ts';
import type { TraceStore } from './store.ts';

/** The trace metadata attached to a message: the sequence number, time and vector clock of its `send` event. */
export interface Stamp {
  readonly seq: number;
  readonly time: number;
  readonly clock: ClockReading;
}

/**
 * The minimum interval between checks for device sleep. It is short so that the `gap` event is recorded before any
 * message after waking. Such a message would otherwise be given the clock offset from before the sleep.
 */
const COMPARE_PERIOD_MS = 1;
/** The smallest clock jump that counts as sleep. A smaller one may just be a clock adjustment. */
const LEAST_SLEEP_MS = 1000;

export interface TracerDeps {
  /** Milliseconds since 1970, with a fraction. Never runs backwards, but may stand still while the device sleeps. */
  now(): number;
  /** Reads the device's wall clock, which keeps running during sleep. Omit it if `now` never stops. */
  deviceNow?(): number;
  after(delayMs: number, callback: () => void): () => void;
  /** Called once, with a human-readable reason, when events can no longer be stored. */
  onFailure(reason: string): void;
}

/**
 * Numbers the events of one node and keeps its vector clock (Fidge 1988, Mattern 1989). Recording avoids allocation,
 * which is expensive in hidden tabs, with their small heaps and unoptimized code.
 */
export class Tracer {
  readonly operations: OperationTrace;
  readonly #log: TraceLog;
  /** The node's display name, once it has one. */
  name: string | null = null;
  readonly #clock: RunningClock;
  /** `#time` is the time of the last event. `#comparesAt` is when the next check for device sleep is due. */
  #time = 0;
  #comparesAt = Number.NEGATIVE_INFINITY;
  /** How far `deviceNow` was ahead of `now` at the last comparison. */
  #deviceAheadMs = Number.POSITIVE_INFINITY;

  constructor(
    readonly node: MemberId,
    store: TraceStore,
    private readonly deps: TracerDeps,
  ) {
    this.#clock = new RunningClock(node, store.run * RUN_LENGTH);
    this.#log = new TraceLog(node, store, deps);
    this.operations = new OperationTrace(
      () => deps.now(),
      (time, detail) => this.#tell(time, detail),
    );
  }

  /** The log with all events so far. */
  get log(): TraceLog {
    this.operations.settle();
    return this.#log;
  }

  /** The sequence number of the latest event. */
  get seq(): number {
    this.operations.settle();
    return this.#clock.seq;
  }

  now(): number {
    return this.deps.now();
  }

  /** Records an event that happened at `time`, which defaults to now. */
  record(detail: TraceDetail, time = this.deps.now()): void {
    this.operations.settle();
    this.#tell(time, detail);
  }

  /** Records a `send` event, and returns the stamp to attach to the message. */
  sent(message: Message): Stamp {
    const time = this.deps.now();
    const { to, type } = message;
    this.operations.settle();
    const clock = this.#tell(time, { kind: 'send', to, message: type, facts: messageFacts(message) });
    return { seq: this.#clock.seq, time, clock };
  }

  /** Records a received message, and merges the sender's vector clock into this node's. */
  received(message: Message, stamp: Stamp | null): void {
    this.operations.settle();
    if (stamp !== null) {
      const { nodes, counts } = stamp.clock;
      for (let place = 0; place < nodes.length; place += 1) {
        const node = nodes[place];
        if (node !== undefined) this.#clock.learn(node, counts[place] ?? 0);
      }
    }
    this.record({
      kind: 'receive',
      from: message.from,
      message: message.type,
      facts: messageFacts(message),
      sent: stamp?.seq ?? null,
      sentAt: stamp?.time ?? null,
    });
  }

  proxied(act: ProxyAct, { to, type }: Message, stamp: Stamp): void {
    this.record({ kind: 'proxy', act, to, message: type, sent: stamp.seq });
  }

  /**
   * Records a `gap` event if the device's clock has jumped ahead of `now`, which indicates sleep. If all tabs slept
   * together, their messages do not reveal the sleep, so these events are the only evidence of it.
   */
  #compareClocks(time: number): void {
    this.#comparesAt = time + COMPARE_PERIOD_MS;
    const deviceNow = this.deps.deviceNow?.();
    if (deviceNow === undefined) return;
    const aheadMs = deviceNow - this.deps.now();
    const sleptMs = aheadMs - this.#deviceAheadMs;
    this.#deviceAheadMs = aheadMs;
    if (sleptMs > LEAST_SLEEP_MS) this.#tell(time, { kind: 'gap', ms: millis(sleptMs + time - this.#time) });
  }

  /** Records an event and returns its clock. */
  #tell(time: number, detail: TraceDetail): ClockReading {
    if (time >= this.#comparesAt) this.#compareClocks(time);
    this.#time = time;
    const seq = this.#clock.tick();
    const clock = this.#clock.read();
    this.#log.push({ seq, name: this.name, time, clock, detail });
    return clock;
  }
}
