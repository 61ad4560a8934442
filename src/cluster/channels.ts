import { messageOf } from '../core/error-text.ts';
import type { Clock } from '../runtime/clock.ts';
import { checkKey, checkValue } from '../runtime/text-checks.ts';
import { invalid } from './cluster-error.ts';
import { toJson } from './data/to-json.ts';
import { notifyAll } from './data/view-store.ts';
import type { Topics } from './topics.ts';
import type { Channel, ChannelMessage } from './types.ts';

const MAX_NAME_BYTES = 128;
const MAX_VALUE_BYTES = 4096;
/** A tab may send this many messages a second, and as many at once. A message counts once for each `UNIT_CHARS`. */
const RATE = 100;
const UNIT_CHARS = 256;

/** The channel's name, the sender's `self.id`, and the value as JSON. */
type Message = readonly [name: string, from: string, json: string];
type Listener = (message: ChannelMessage<never>) => void;

/** The channels of one opening. They share its rate limit. */
export class Channels {
  /** The listeners of each open handle, with the name of its channel. */
  readonly #open = new Map<Set<Listener>, string>();
  #credit = RATE;
  #creditAt = 0;

  constructor(
    private readonly clock: Clock,
    private readonly topics: Topics,
    private readonly selfId: string,
  ) {
    topics.on('channel', ([name, from, json]: Message, tab) => {
      const value = JSON.parse(json) as never;
      for (const [listeners, each] of [...this.#open])
        if (each === name) notifyAll(clock, listeners, () => ({ from, tab, value }));
    });
  }

  open<T>(name: string): Channel<T> {
    if (checkKey(name, MAX_NAME_BYTES) !== null)
      throw invalid(`channel: expected a name of 1 to ${MAX_NAME_BYTES} bytes`);
    const listeners = new Set<Listener>();
    this.#open.set(listeners, name);
    return {
      send: (value) => {
        if (!this.#open.has(listeners)) throw invalid('This channel was closed.');
        return this.#send(name, value);
      },
      subscribe: (listener) => {
        if (typeof listener !== 'function') throw invalid('subscribe: expected a function');
        const own: Listener = (message) => listener(message);
        listeners.add(own);
        return () => void listeners.delete(own);
      },
      close: () => {
        listeners.clear();
        this.#open.delete(listeners);
      },
    };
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
    const now = this.clock.now();
    const cost = Math.ceil(json.length / UNIT_CHARS);
    this.#credit = Math.min(RATE, this.#credit + ((now - this.#creditAt) * RATE) / 1000);
    this.#creditAt = now;
    if (cost > this.#credit || this.topics.page === null) return false;
    this.#credit -= cost;
    this.topics.broadcast('channel', [name, this.selfId, json], true);
    return true;
  }
}
