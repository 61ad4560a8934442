import type { BaselineDisk } from './disk.ts';
import { concatenate, Kind, type Frame, type FrameLink } from './frames.ts';

/**
 * Writes the received batches and reports what is durable. Batches that arrive during a write go into the next one
 * together.
 */
export class Follower {
  #parts: Uint8Array[] = [];
  #waiting: Uint8Array[] = [];
  #received = 0;
  #isWriting = false;

  constructor(
    private readonly disk: BaselineDisk,
    private readonly link: FrameLink,
  ) {}

  onFrame({ kind, number, isLast, body }: Frame): void {
    if (kind === Kind.Ping) this.link.send(Kind.Pong, number, body);
    if (kind === Kind.Bulk && isLast) this.link.send(Kind.BulkAck, number);
    if (kind !== Kind.Append) return;
    this.#parts.push(body);
    if (!isLast) return;
    this.#waiting.push(concatenate(this.#parts));
    this.#parts = [];
    this.#received = number;
    this.#write();
  }

  #write(): void {
    if (this.#isWriting || this.#waiting.length === 0) return;
    this.#isWriting = true;
    const written = this.#received;
    const batch = concatenate(this.#waiting);
    this.#waiting = [];
    this.disk.write(batch, () => {
      this.#isWriting = false;
      this.link.send(Kind.Ack, written);
      this.#write();
    });
  }
}
