/** A device's connection to the internet. */
export interface Line {
  readonly downMbps: number;
  readonly upMbps: number;
  /** To the server. A path between two devices crosses both of their lines. */
  readonly roundTripMs: number;
  /** The modem drops a packet that would wait longer than this. */
  readonly queueMs: number;
}

export const FIBRE: Line = { downMbps: 100, upMbps: 50, roundTripMs: 10, queueMs: 100 };
export const CABLE: Line = { downMbps: 100, upMbps: 50, roundTripMs: 20, queueMs: 100 };
export const LTE: Line = { downMbps: 12, upMbps: 3, roundTripMs: 70, queueMs: 500 };
export const DSL: Line = { downMbps: 16, upMbps: 1, roundTripMs: 40, queueMs: 1000 };

export function transmissionMs(bytes: number, mbps: number): number {
  return (8 * bytes) / (1000 * mbps);
}

/** One direction of a line: a tail-drop queue that drains at the line's rate, followed by a fixed delay. */
export class Shaper {
  /** Includes dropped packets. */
  offeredBytes = 0;
  #idleAtMs = 0;
  readonly #inFlight: { readonly packet: Buffer; readonly dueAtMs: number }[] = [];

  constructor(
    private readonly rate: 'upMbps' | 'downMbps',
    private readonly deliver: (packet: Buffer) => void,
  ) {}

  send(packet: Buffer, line: Line): void {
    this.offeredBytes += packet.length;
    const now = performance.now();
    if (this.#idleAtMs - now > line.queueMs) return;
    this.#idleAtMs = Math.max(now, this.#idleAtMs) + transmissionMs(packet.length, line[this.rate]);
    this.#inFlight.push({ packet, dueAtMs: this.#idleAtMs + line.roundTripMs / 2 });
    if (this.#inFlight.length === 1) this.#deliverDue();
  }

  /** One timer serves the whole queue, because a timer per packet would reorder them. */
  #deliverDue(): void {
    for (let next = this.#inFlight[0]; next !== undefined; next = this.#inFlight[0]) {
      const waitMs = next.dueAtMs - performance.now();
      if (waitMs > 0) {
        setTimeout(() => this.#deliverDue(), waitMs);
        return;
      }
      this.#inFlight.shift();
      this.deliver(next.packet);
    }
  }
}
