import { messageOf } from '../../../core/common/error-text.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import { checkKey, checkValue } from '../../../shared/base/text-checks.ts';
import { Budget } from '../../../shared/base/budget.ts';
import { MAX_NAME_BYTES } from '../contract/invitation-terms.ts';
import { invalid } from '../../../tab/api/cluster-error.ts';
import type { Channel, ChannelMessage } from '../../../tab/api/types.ts';
import { toJson } from '../../../tab/api/to-json.ts';
import { notifyAll } from '../../../shared/base/notify.ts';
import {
  CHANNEL_TOPIC,
  decodePacket,
  encodePacket,
  type ChannelPacket,
  type EncodedPacket,
} from './channel-packet.ts';
import { SenderOrder } from './sender-order.ts';
import type { PeerTopics } from '../../../tab/supervisor/topics.ts';

export const MAX_VALUE_BYTES = 4096;
/**
 * A tab's rate limit in units per second, and also its burst size. A message costs one unit for every `UNIT_CHARS`
 * characters, rounded up.
 */
export const RATE = 100;
const UNIT_CHARS = 256;

export function costOf(json: string): number {
  return Math.ceil(json.length / UNIT_CHARS);
}

type Listener = (message: ChannelMessage<never>) => void;

/** The channels of one opening. They share its rate limit. */
export class Channels {
  /** The listeners by channel name. A channel's entry is deleted with its last listener. */
  readonly #listeners = new Map<string, Set<Listener>>();
  readonly #budget: Budget;
  #count = 0;
  /** Called for each packet that this tab sends or receives. */
  onPacket: (packet: ChannelPacket) => void = () => undefined;
  /** Returns the revision up to which this tab knows of all revocations. */
  grantsRevision: () => number = () => 0;

  constructor(
    clock: Clock,
    private readonly topics: PeerTopics,
    private readonly selfId: string,
    /** Throws if this tab may not use the channel. */
    private readonly check: (name: string) => void = () => undefined,
  ) {
    this.#budget = new Budget(clock, RATE);
    const order = new SenderOrder(selfId);
    topics.on(CHANNEL_TOPIC, (body: EncodedPacket) => {
      const packet = decodePacket(body);
      if (!order.accepts(packet)) return;
      const { channel, from, json, tab } = packet;
      const value = JSON.parse(json) as never;
      this.onPacket(packet);
      const listeners = this.#listeners.get(channel);
      if (listeners !== undefined) notifyAll(clock, listeners, () => ({ from, tab, value }));
    });
  }

  open<T>(name: string): Channel<T> {
    if (checkKey(name, MAX_NAME_BYTES) !== null)
      throw invalid(`channel: expected a name of 1 to ${MAX_NAME_BYTES} bytes`);
    const subscriptions = new Set<() => void>();
    let isClosed = false;
    return {
      send: (value) => {
        if (isClosed) throw invalid('This channel was closed.');
        this.check(name);
        return this.#send(name, value);
      },
      subscribe: (listener) => {
        if (typeof listener !== 'function') throw invalid('subscribe: expected a function');
        this.check(name);
        if (isClosed) return () => undefined;
        const own: Listener = (message) => listener(message);
        const unsubscribe = (): void => {
          subscriptions.delete(unsubscribe);
          this.#remove(name, own);
        };
        this.#listeners.set(name, (this.#listeners.get(name) ?? new Set<Listener>()).add(own));
        subscriptions.add(unsubscribe);
        return unsubscribe;
      },
      close: () => {
        isClosed = true;
        for (const unsubscribe of subscriptions) unsubscribe();
      },
    };
  }

  #remove(name: string, listener: Listener): void {
    const listeners = this.#listeners.get(name);
    listeners?.delete(listener);
    if (listeners?.size === 0) this.#listeners.delete(name);
  }

  #send(name: string, value: unknown): boolean {
    let json: string;
    try {
      if (value === undefined) throw new TypeError('expected a value, received undefined');
      json = value === null ? 'null' : toJson(value);
    } catch (error) {
      throw invalid(`send: ${messageOf(error)}`, { cause: error });
    }
    const problem = checkValue(json, MAX_VALUE_BYTES);
    if (problem !== null) throw invalid(`send: ${problem}`);
    const { page } = this.topics;
    if (page === null || !this.#budget.take(costOf(json))) return false;
    this.#count += 1;
    const packet = {
      channel: name,
      from: this.selfId,
      json,
      tab: page,
      count: this.#count,
      grantsRevision: this.grantsRevision(),
    };
    this.topics.broadcast(CHANNEL_TOPIC, encodePacket(packet), true);
    this.onPacket(packet);
    return true;
  }
}
