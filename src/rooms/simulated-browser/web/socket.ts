import { writeCircuitFrame } from '../../../../signaling/protocol/circuit-frames.ts';
import type { ServerMessage } from '../../../../signaling/protocol/messages.ts';
import type { SimBrowser } from '../device/browser.ts';
import type { Thread } from '../../../sim/threads/thread.ts';
import type { Paths } from './paths.ts';
import { Pipe } from '../device/pipe.ts';

const State = { connecting: 0, open: 1, closed: 3 } as const;
/** The number of one-way trips to open a socket: one round trip each for TCP, TLS and the HTTP upgrade. */
const OPENING_WAYS = 6;
/** The server drops a socket whose device has not answered its pings for this long. */
const SILENCE_MS = 45_000;

export type SocketData = string | Uint8Array<ArrayBuffer>;

/** The server, as a socket sees it. */
export interface SocketServer {
  onData(socket: SimSocket, data: SocketData): void;
  onClosed(socket: SimSocket): void;
}

/** A WebSocket to the signaling server, with its end in that server. */
export class SimSocket {
  readyState: number = State.connecting;
  onopen: (() => void) | null = null;
  onmessage: ((event: { readonly data: string | ArrayBuffer }) => void) | null = null;
  onclose: (() => void) | null = null;
  /** True once the server's end has closed. */
  hasEnded = false;
  readonly #up: Pipe;
  readonly #down: Pipe;
  #awakeAt: number;

  constructor(
    readonly page: Thread,
    readonly browser: SimBrowser,
    private readonly paths: Paths,
    private readonly server: SocketServer,
  ) {
    const { time } = page;
    const arrivalAt = (): number => paths.arrivalAtServer(browser);
    this.#up = new Pipe(time, { arrivalAt, uplink: () => browser.uplink, run: (task) => task() });
    this.#down = new Pipe(time, {
      arrivalAt,
      downlink: () => browser.downlink,
      run: (task) => page.run(task),
    });
    this.#awakeAt = time.now;
    this.#shakeHands(OPENING_WAYS);
    page.onEnd(() => this.close());
  }

  get bufferedAmount(): number {
    return this.#up.bufferedBytes;
  }

  send(data: SocketData): void {
    if (this.readyState !== State.open || !this.page.isAlive) return;
    this.#up.send(() => {
      if (!this.hasEnded) this.server.onData(this, data);
    }, data.length);
  }

  close(): void {
    if (this.readyState === State.closed) return;
    this.readyState = State.closed;
    this.#up.send(() => this.end());
  }

  /** Sends a server message to the page. */
  tell(message: ServerMessage | string): void {
    this.#deliver(typeof message === 'string' ? message : JSON.stringify(message));
  }

  /** Forwards a circuit payload to the page. */
  pass(from: string, payload: Uint8Array): void {
    this.#deliver(writeCircuitFrame(from, payload).buffer);
  }

  /** Closes the socket from the server's side, as a proxy may also do. Data in flight from the page is lost. */
  end(): void {
    if (this.hasEnded) return;
    this.hasEnded = true;
    this.server.onClosed(this);
    if (this.paths.isServerSilent) return;
    this.#down.send(() => {
      this.readyState = State.closed;
      this.onclose?.();
    });
  }

  /** Applies the faults in force. */
  review(now: number): void {
    if (!this.browser.isAsleep) this.#awakeAt = now;
    if (!this.paths.reachesServer(this.browser) || now - this.#awakeAt > SILENCE_MS) this.end();
  }

  #shakeHands(waysLeft: number): void {
    if (this.hasEnded || this.readyState !== State.connecting) return;
    if (waysLeft === 0) {
      this.readyState = State.open;
      this.onopen?.();
    } else if (this.paths.reachesServer(this.browser)) {
      (waysLeft % 2 === 0 ? this.#up : this.#down).send(() => this.#shakeHands(waysLeft - 1));
    } else this.end();
  }

  #deliver(data: string | ArrayBuffer): void {
    if (this.hasEnded) return;
    this.#down.send(
      () => {
        if (this.readyState === State.open) this.onmessage?.({ data });
      },
      typeof data === 'string' ? data.length : data.byteLength,
    );
  }
}
