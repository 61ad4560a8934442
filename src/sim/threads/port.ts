import type { Thread } from './thread.ts';

type Listener = (event: { readonly data: unknown }) => void;

/** An object whose events go to another thread once it is transferred there. */
export class Transferred {
  constructor(public thread: Thread) {}
}

/**
 * One end of a message channel. Each message has a delay of its own. Messages of one channel keep their order, and
 * those of different channels overtake each other. Data is passed by reference.
 */
class SimPort extends Transferred {
  peer: SimPort = this;
  #listener: Listener | null = null;
  readonly #inbox: unknown[] = [];
  /** Messages that have arrived before there was a listener. */
  #unread = 0;
  #arrivesAt = 0;
  #isClosed = false;

  constructor(
    thread: Thread,
    private readonly delayMs: (sender: Thread, message: unknown) => number,
  ) {
    super(thread);
  }

  get onmessage(): Listener | null {
    return this.#listener;
  }

  set onmessage(listener: Listener | null) {
    this.#listener = listener;
    for (; this.#unread > 0; this.#unread -= 1) this.#deliverIn(0);
  }

  /** Supports a single listener, which is all that comlink needs. */
  addEventListener(_type: 'message', listener: Listener): void {
    this.onmessage = listener;
  }

  postMessage(data: unknown, transferred: readonly unknown[] = []): void {
    const { peer } = this;
    if (this.#isClosed || !this.thread.isAlive || !peer.thread.isAlive) return;
    for (const each of transferred) if (each instanceof Transferred) each.thread = peer.thread;
    peer.#inbox.push(data);
    peer.#deliverIn(this.delayMs(this.thread, data));
  }

  close(): void {
    this.#isClosed = true;
  }

  #deliverIn(delayMs: number): void {
    const { scheduler } = this.thread.time;
    this.#arrivesAt = Math.max(this.#arrivesAt, scheduler.now + delayMs);
    scheduler.at(this.#arrivesAt, () => {
      this.thread.run(() => {
        if (this.#listener === null) this.#unread += 1;
        else if (!this.#isClosed) this.#listener({ data: this.#inbox.shift() });
      });
    });
  }
}

/** `port1` belongs to the first thread, and `port2` to the second. They have the methods that the library uses. */
export function createChannel(
  first: Thread,
  second: Thread,
  delayMs: (sender: Thread, message: unknown) => number,
): MessageChannel {
  const port1 = new SimPort(first, delayMs);
  const port2 = new SimPort(second, delayMs);
  port1.peer = port2;
  port2.peer = port1;
  return { port1, port2 } as unknown as MessageChannel;
}
