import type { WebSocket } from 'ws';
import type { JoinRejection } from '../requests/admission.ts';
import type { Counts } from './counts.ts';
import type { PeerPlace } from '../redis/fleet-messages.ts';
import type { SignalingLimits } from '../options/options.ts';
import type { RefusalCode, ServerMessage } from '../protocol/messages.ts';
import { FRAME_COST_BYTES, type QueueTotal } from './queue-total.ts';
import { Throttle } from './throttle.ts';

/** WebSocket close codes (RFC 6455, section 7.4). 4001 is in the range for private use. */
const CLOSE_CODES: Partial<Record<RefusalCode, number>> = {
  'too-large': 1009,
  'too-many-connections': 1013,
  'shutting-down': 1001,
  replaced: 4001,
};
const POLICY_VIOLATION = 1008;
/** The least time between two notices with the same code. */
const NOTICE_MS = 5000;

/** The connection of one page, with its counters for the limits. */
export class ClientConnection {
  /** Null until the connection joins a room, and after it leaves. Only `Rooms` sets it. */
  place: PeerPlace | null = null;
  /** The size of the relay frames queued for this page, including overhead. Only `QueueTotal` sets it. */
  relayQueueBytes = 0;
  /** The size of all other frames queued for this page, including overhead. Only `QueueTotal` sets it. */
  textQueueBytes = 0;
  /** Each sender's share of `relayQueueBytes`. Tracked only in guest rooms. */
  readonly relayQueueShares = new Map<string, number>();
  readonly throttle: Throttle;
  /**
   * When the page last received the ICE servers, in wall-clock time, by which credentials expire. Infinity if never.
   */
  iceAtMs = Infinity;
  /** Counts the messages that a correct client never sends. */
  violations = 0;
  #isDismissed = false;
  /** Pings since the last message from the client. */
  #unansweredPings = 0;
  readonly #noticedAtMs: Partial<Record<RefusalCode, number>> = {};
  #tokens: number;
  #tokensAtMs = performance.now();
  /** The join timeout. After dismissal, the time until the connection is terminated. */
  #timer: NodeJS.Timeout | undefined;

  constructor(
    readonly socket: WebSocket,
    /** The key for per-address limits, or null if the connection does not count towards them. */
    readonly address: string | null,
    private readonly limits: Readonly<SignalingLimits>,
    private readonly counts: Counts,
    private readonly textQueues: QueueTotal,
  ) {
    this.#tokens = limits.messagesBurst;
    // Pings and pongs go unread while the socket is throttled. Treat the page as alive and send it a pong, so that
    // neither end times out the connection.
    this.throttle = new Throttle(socket, () => {
      this.hear();
      this.send({ type: 'pong' });
    });
    socket.on('ping', (data) => this.#write(data.length, (onSent) => socket.pong(data, false, onSent)));
    socket.on('pong', () => this.hear());
    socket.once('close', () => {
      clearTimeout(this.#timer);
      this.throttle.release();
    });
  }

  /** True if the page joined with `circuits` and the relay is on. Only such pages send or receive binary frames. */
  get hasCircuits(): boolean {
    return this.place?.circuits === true;
  }

  /** The server has told the client to close. It ignores further messages. */
  get isDismissed(): boolean {
    return this.#isDismissed;
  }

  /** Records that the client is alive. */
  hear(): void {
    this.#unansweredPings = 0;
  }

  /** Pings the client. Terminates the connection if the client seems to be gone. */
  ping(): void {
    // One unanswered ping is not enough: after a pause of this process, pongs may still wait to be read.
    if (this.#unansweredPings >= 2) this.socket.terminate();
    else this.socket.ping();
    this.#unansweredPings += 1;
  }

  /** Returns false if the client has sent too much in a short time. */
  takeToken(): boolean {
    const { messagesPerSecond, messagesBurst } = this.limits;
    const nowMs = performance.now();
    const refill = ((nowMs - this.#tokensAtMs) / 1000) * messagesPerSecond;
    this.#tokens = Math.min(messagesBurst, this.#tokens + refill);
    this.#tokensAtMs = nowMs;
    if (this.#tokens < 1) return false;
    this.#tokens -= 1;
    return true;
  }

  /** Closes the connection unless the client joins a room in time. */
  expectJoin(): void {
    const { joinTimeoutMs } = this.limits;
    const rejection: JoinRejection = { code: 'join-timeout', reason: `no join within ${joinTimeoutMs} ms` };
    this.#timer = setTimeout(() => this.dismiss(rejection), joinTimeoutMs);
  }

  settle(): void {
    clearTimeout(this.#timer);
  }

  /** Whether a message of this length fits into the client's queue. The relay's frames have their own bound. */
  hasRoomFor(length: number): boolean {
    return (
      Math.max(0, this.socket.bufferedAmount - this.relayQueueBytes) + length <= this.limits.sendBufferBytes
    );
  }

  /** Sends a message of the server, or the frame that closes a circuit. */
  send(message: ServerMessage | Uint8Array): void {
    const frame = message instanceof Uint8Array ? message : JSON.stringify(message);
    this.#write(frame.length, (onSent) => this.socket.send(frame, onSent));
  }

  /** Writes a frame within the bounds of this client's queue, and of all queues together. */
  #write(length: number, write: (onSent: () => void) => void): void {
    const { socket, textQueues } = this;
    // The socket of a dismissed client is closing.
    if (socket.readyState !== socket.OPEN) return;
    // Relayed messages are rejected before the queue overflows, so an overflow means that the client has stopped
    // reading. Terminate the connection in that case.
    if (!this.hasRoomFor(0)) {
      socket.terminate();
      return;
    }
    let cost = 0;
    write(() => textQueues.release(this, cost));
    // A frame that the kernel has taken at once costs nothing. The callback never runs before this line.
    if (socket.bufferedAmount > 0) cost = length + FRAME_COST_BYTES;
    textQueues.add(this, cost);
  }

  reject({ code, reason }: JoinRejection): void {
    this.counts.reject(code);
    this.send({ type: 'refused', code, reason });
  }

  /** Sends a rejection, unless the page has just received the same one. Many frames in a row may cause it. */
  notify(rejection: JoinRejection): void {
    const nowMs = performance.now();
    if (nowMs - (this.#noticedAtMs[rejection.code] ?? -Infinity) < NOTICE_MS) return;
    this.#noticedAtMs[rejection.code] = nowMs;
    this.reject(rejection);
  }

  /** Sends a rejection and closes the connection. Terminates it if it does not close in time. */
  dismiss(rejection: JoinRejection): void {
    if (this.#isDismissed) return;
    this.reject(rejection);
    this.#isDismissed = true;
    clearTimeout(this.#timer);
    this.throttle.release();
    this.socket.close(CLOSE_CODES[rejection.code] ?? POLICY_VIOLATION, rejection.code);
    this.#timer = setTimeout(() => this.socket.terminate(), this.limits.closeGraceMs);
  }
}
