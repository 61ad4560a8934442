import type { Carrier } from '../../../transport/link.ts';
import type { SimBrowser } from './browser.ts';
import type { Thread } from './thread.ts';
import type { Span, VirtualTime } from './virtual-time.ts';

/** One direction of a connection. It keeps the order, and holds data while the receiver cannot be reached. */
export class Pipe {
  receiver: Thread | null = null;
  readonly #tasks: (() => void)[] = [];
  #held = 0;
  #arrivesAt = 0;

  constructor(
    private readonly time: VirtualTime,
    private readonly delayMs: Span,
    private readonly isUp: () => boolean,
    private readonly ends: readonly [SimBrowser, SimBrowser],
  ) {}

  send(task: () => void): void {
    this.#tasks.push(task);
    this.#held += 1;
    this.flush();
  }

  flush(): void {
    const { time, receiver } = this;
    if (receiver === null || !this.isUp()) return;
    for (; this.#held > 0; this.#held -= 1) {
      this.#arrivesAt = Math.max(this.#arrivesAt, this.#leavesAt() + time.draw(this.delayMs));
      time.scheduler.at(this.#arrivesAt, () => receiver.run(() => this.#tasks.shift()?.()));
    }
  }

  /** The slower browser counts. */
  #leavesAt(): number {
    const { now } = this.time;
    const [one, other] = this.ends;
    if (one === other) return now;
    return (
      Math.max(now, one.stalledUntil, other.stalledUntil) + Math.max(one.extraDelayMs, other.extraDelayMs)
    );
  }
}

export class SimCarrier implements Carrier {
  onOpen: () => void = () => undefined;
  onFrame: (frame: Uint8Array) => void = () => undefined;
  onClose: () => void = () => undefined;
  readonly bufferedBytes = 0;
  peer: SimCarrier = this;
  #isClosed = false;

  constructor(readonly incoming: Pipe) {}

  send(frame: Uint8Array): boolean {
    if (this.#isClosed) return false;
    const copy = frame.slice();
    const { peer } = this;
    peer.incoming.send(() => {
      if (!peer.#isClosed) peer.onFrame(copy);
    });
    return true;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.onClose();
  }
}
