import { Transferred } from '../../../sim/threads/port.ts';
import type { Thread } from '../../../sim/threads/thread.ts';
import { Pipe, type PipeRoute } from '../device/pipe.ts';

type Listener = (event: { readonly data: unknown }) => void;

/** One end of an `RTCDataChannel`. As in Chromium, a page can transfer it to a worker. */
export class SimDataChannel extends Transferred {
  readyState: RTCDataChannelState = 'connecting';
  onopen: (() => void) | null = null;
  onclose: (() => void) | null = null;
  readonly incoming: Pipe;
  #other: SimDataChannel | null = null;
  #listener: Listener | null = null;

  /** Events wait until the channel has a listener, because it may be on its way to a worker. */
  constructor(page: Thread, route: Required<Omit<PipeRoute, 'run'>>) {
    super(page);
    this.incoming = new Pipe(page.time, {
      arrivalAt: () => route.arrivalAt(),
      isUp: () => this.#listener !== null && route.isUp(),
      uplink: () => route.uplink(),
      downlink: () => route.downlink(),
      run: (task) => this.thread.run(task),
    });
  }

  get bufferedAmount(): number {
    return this.#other?.incoming.bufferedBytes ?? 0;
  }

  get onmessage(): Listener | null {
    return this.#listener;
  }

  set onmessage(listener: Listener | null) {
    this.#listener = listener;
    this.incoming.flush();
  }

  open(other: SimDataChannel): void {
    this.#other = other;
    this.incoming.send(() => {
      if (this.readyState !== 'connecting') return;
      this.readyState = 'open';
      this.onopen?.();
    });
  }

  send(sent: string | Uint8Array): void {
    if (this.readyState !== 'open') throw new Error('The channel is not open.');
    const other = this.#other;
    const data = typeof sent === 'string' ? sent : new Uint8Array(sent).buffer;
    if (!this.thread.isAlive) return;
    other?.incoming.send(() => {
      if (other.readyState === 'open') other.#listener?.({ data });
    }, sent.length);
  }

  /** Closes the channel. If the path works, the other end is notified after the last message. */
  close(): void {
    if (this.readyState === 'closed') return;
    this.readyState = 'closed';
    const other = this.#other;
    other?.incoming.send(() => other.onLost());
  }

  onLost(): void {
    if (this.readyState === 'closed') return;
    this.readyState = 'closed';
    this.onclose?.();
  }
}
