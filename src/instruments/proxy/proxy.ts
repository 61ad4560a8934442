import type { FaultCounter, FaultRule } from '../../shared/config/fault-rule.ts';
import type { MemberId } from '../../core/common/ids.ts';
import { unreachable } from '../../core/common/assert.ts';
import type { Message } from '../../core/message.ts';
import { createRandom, type Random } from '../../core/common/random.ts';
import type { Clock } from '../../shared/base/clock.ts';
import { judge, type Disturbance } from './rules.ts';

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
  readonly rule: string;
  readonly message: M;
}

/**
 * Applies fault rules to outgoing messages, between the driver and the transport. Delayed messages keep their order on
 * each link, unless a rule reorders them.
 */
export class MessageProxy<M extends Routed = Message> {
  readonly #random: Random;
  #rules: readonly FaultRule[] = [];
  #delayedCount = 0;
  /** For each receiver, the queue of delayed messages and the time at which the last one is due. */
  readonly #delayed = new Map<MemberId, { readonly queue: M[]; lastDueAt: number }>();
  #held: Held<M>[] = [];

  constructor(
    private readonly options: ProxyOptions,
    private readonly deps: ProxyDeps<M>,
  ) {
    this.#random = createRandom(options.seed);
  }

  /**
   * Replaces all rules. If this removes a `hold` rule, its buffered messages are sent immediately, in their original
   * order.
   */
  setRules(rules: readonly FaultRule[]): void {
    this.#rules = rules;
    const isKept = ({ rule }: Held<M>): boolean =>
      rules.some(({ id, kind }) => id === rule && kind === 'hold');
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
        this.#inOrder(message, 0);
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

  #hold(rule: string, message: M): void {
    if (this.#held.length >= this.options.maxHeld) {
      this.deps.onFault('hold-overflow', message);
      return;
    }
    this.#held.push({ rule, message });
    this.deps.onFault('held', message);
  }

  #disturb({ delayMs, reorderMs, copyAfterMs }: Disturbance, message: M): void {
    const comesAfterMs = (delayMs ?? 0) + (reorderMs ?? 0);
    const isTaken =
      reorderMs === null ? this.#inOrder(message, comesAfterMs) : this.#later(message, comesAfterMs);
    if (isTaken && delayMs !== null) this.deps.onFault('delayed', message);
    if (isTaken && reorderMs !== null) this.deps.onFault('reordered', message);
    if (copyAfterMs !== null && this.#later(message, comesAfterMs + copyAfterMs))
      this.deps.onFault('duplicated', message);
  }

  /** Delays a message, keeping it behind the link's other delayed messages. Returns false if it is dropped. */
  #inOrder(message: M, delayMs: number): boolean {
    const link = this.#delayed.get(message.to) ?? { queue: [], lastDueAt: 0 };
    if (delayMs === 0 && link.queue.length === 0) {
      this.#pass(message);
      return true;
    }
    if (!this.#mayDelay(message)) return false;
    const { clock } = this.deps;
    const now = clock.now();
    this.#delayed.set(message.to, link);
    link.lastDueAt = Math.max(now + delayMs, link.lastDueAt);
    link.queue.push(message);
    clock.after(link.lastDueAt - now, () => {
      this.#delayedCount -= 1;
      // Send the first in the queue, not `message`: timers that are due together may fire in any order.
      const next = link.queue.shift();
      if (next !== undefined) this.#pass(next);
    });
    return true;
  }

  /** Sends the message after `delayMs`, allowing others to overtake it. Returns false if it is dropped. */
  #later(message: M, delayMs: number): boolean {
    if (!this.#mayDelay(message)) return false;
    this.deps.clock.after(delayMs, () => {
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
