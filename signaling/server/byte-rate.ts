import { MAX_CIRCUIT_FRAME_BYTES } from '../protocol/circuit-frames.ts';

/** The burst size: a full bucket holds this many milliseconds' worth of bytes. */
const BURST_MS = 1000;
/** The largest debt of a key. Without this cap, senders that keep reconnecting could run up any debt. */
const MAX_DEBT_MS = 60_000;

/**
 * One byte rate for each key, such as a room. It is a token bucket that goes into debt.
 *
 * The sender of a frame of the maximum size waits until the whole debt is paid. The wait for a smaller frame is
 * proportionally shorter. The debt therefore settles at one frame for each heavy sender. Heavy senders share the rate
 * equally. A light sender hardly waits.
 */
export class ByteRate<Key = string> {
  /** The time at which a key's bucket is full again. A key with a full bucket needs no entry. */
  readonly #fullAtMs = new Map<Key, number>();

  constructor(private readonly bytesPerSecond: number) {}

  /** Counts the bytes. Returns how many milliseconds their sender must wait for them. */
  take(key: Key, bytes: number, nowMs: number): number {
    const usedMs = Math.max(0, (this.#fullAtMs.get(key) ?? nowMs) - nowMs);
    const debtMs = Math.min(usedMs + (1000 * bytes) / this.bytesPerSecond - BURST_MS, MAX_DEBT_MS);
    this.#fullAtMs.set(key, nowMs + debtMs + BURST_MS);
    return (Math.max(0, debtMs) * bytes) / MAX_CIRCUIT_FRAME_BYTES;
  }

  /** Forgets the keys whose buckets are full. */
  sweep(nowMs: number): void {
    for (const [key, fullAtMs] of this.#fullAtMs) if (fullAtMs <= nowMs) this.#fullAtMs.delete(key);
  }
}
