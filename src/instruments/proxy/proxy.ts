import type { FaultCounter, FaultRule } from '../../shared/config/fault-rule.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { unreachable } from '../../core/common/assert.ts';
import type { Message } from '../../core/message.ts';
import { createRandom, type Random } from '../../core/common/random.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { Delays, totalMs } from './delays.ts';
import { isInForce, judge, type Disturbance, type Wait } from './rules.ts';

export interface ProxyOptions {
  readonly seed: number;
  /** The maximum number of delayed, reordered and duplicated messages waiting at once. Further ones are dropped. */
  readonly maxDelayed: number;
  /** The maximum number of messages that `hold` rules can buffer. Further ones are dropped. */
  readonly maxHeld: number;
}

/** The actions that the proxy can take on a message. Each has a counter. */
export type FaultCount = FaultCounter | 'delay-overflow' | 'hold-overflow' | 'unsent';

/** The parts of a message that rules check. */
type Routed = Pick<Message, 'from' | 'to'> & { readonly type: string };

export interface ProxyDeps<M extends Routed = Message> {
  readonly clock: Clock;
  nameOf(id: MemberId): string | null;
  /** Passes a message to the transport. Returns false if it could not be sent. */
  send(message: M): boolean;
  onFault(what: FaultCount, message: M): void;
  /** Called each time a rule applies to a message. */
  readonly onHit?: ((rule: FaultRule) => void) | undefined;
}

interface Held<M> {
  readonly rule: FaultRule;
  readonly message: M;
}

interface Queued<M> {
  readonly message: M;
  isDue: boolean;
}

/**
 * Applies fault rules to outgoing messages, between the driver and the transport. Delayed messages keep their order on
 * each link, unless a rule reorders them.
 */
export class MessageProxy<M extends Routed = Message> {
  readonly #random: Random;
  #rules: readonly FaultRule[] = [];
  #delayedCount = 0;
  readonly #delays = new Delays();
  /** The queue of delayed messages for each receiver. */
  readonly #queues = new Map<MemberId, Queued<M>[]>();
  #held: Held<M>[] = [];

  constructor(
    private readonly options: ProxyOptions,
    private readonly deps: ProxyDeps<M>,
  ) {
    this.#random = createRandom(options.seed);
  }

  /**
   * Replaces all rules. A rule that ends or changes no longer keeps any message waiting: those that it held or delayed
   * are sent immediately and in order, unless another rule has delayed them too.
   */
  setRules(rules: readonly FaultRule[]): void {
    this.#rules = rules;
    this.#delays.keepOnly(rules);
    const isKept = ({ rule }: Held<M>): boolean => isInForce(rule, rules);
    const released = this.#held.filter((held) => !isKept(held));
    this.#held = this.#held.filter(isKept);
    for (const { message } of released) this.#pass(message);
  }

  send(message: M): void {
    if (this.#rules.length === 0 && this.#delayedCount === 0) {
      this.#pass(message);
      return;
    }
    const { from, to, type } = message;
    const route = { from: this.deps.nameOf(from), to: this.deps.nameOf(to), type };
    const verdict = judge(this.#rules, route, this.#random, this.deps.onHit);
    switch (verdict.action) {
      case 'pass':
        this.#inOrder(message, []);
        return;
      case 'drop':
        this.deps.onFault('dropped', message);
        return;
      case 'hold':
        this.#hold(verdict.rule, message);
        return;
      case 'disturb':
        this.#disturb(verdict, message);
        return;
      default:
        unreachable(verdict);
    }
  }

  #pass(message: M): void {
    if (!this.deps.send(message)) this.deps.onFault('unsent', message);
  }

  #hold(rule: FaultRule, message: M): void {
    if (this.#held.length >= this.options.maxHeld) {
      this.deps.onFault('hold-overflow', message);
      return;
    }
    this.#held.push({ rule, message });
    this.deps.onFault('held', message);
  }

  #disturb({ delay, reorder, duplicate }: Disturbance, message: M): void {
    const waits = [...delay, ...reorder];
    const isTaken = reorder.length === 0 ? this.#inOrder(message, waits) : this.#later(message, waits);
    if (isTaken && delay.length > 0) this.deps.onFault('delayed', message);
    if (isTaken && reorder.length > 0) this.deps.onFault('reordered', message);
    if (duplicate.length > 0 && this.#later(message, [...waits, ...duplicate]))
      this.deps.onFault('duplicated', message);
  }

  /** Delays a message, keeping it behind the link's other delayed messages. Returns false if it is dropped. */
  #inOrder(message: M, waits: readonly Wait[]): boolean {
    const queue = this.#queues.get(message.to) ?? [];
    const queued: Queued<M> = { message, isDue: totalMs(waits) === 0 };
    if (queued.isDue && queue.length === 0) {
      this.#pass(message);
      return true;
    }
    if (!this.#mayDelay(message)) return false;
    this.#queues.set(message.to, queue);
    queue.push(queued);
    if (queued.isDue) return true;
    this.#delays.start(this.deps.clock, waits, () => {
      queued.isDue = true;
      for (let next = queue[0]; next?.isDue === true; next = queue[0]) {
        queue.shift();
        this.#delayedCount -= 1;
        this.#pass(next.message);
      }
    });
    return true;
  }

  /** Delays a message, allowing others to overtake it. Returns false if it is dropped. */
  #later(message: M, waits: readonly Wait[]): boolean {
    if (!this.#mayDelay(message)) return false;
    this.#delays.start(this.deps.clock, waits, () => {
      this.#delayedCount -= 1;
      this.#pass(message);
    });
    return true;
  }

  #mayDelay(message: M): boolean {
    if (this.#delayedCount >= this.options.maxDelayed) {
      this.deps.onFault('delay-overflow', message);
      return false;
    }
    this.#delayedCount += 1;
    return true;
  }
}
