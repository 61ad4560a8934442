import type { Clock } from '../../shared/base/clock.ts';
import { concatenate, DecodeError, encoded, Reader } from '../../core/common/bytes.ts';
import { integer, list, record } from '../../core/common/fields.ts';
import type { Message } from '../../core/message.ts';
import { MAX_COMMAND_BYTES, type LogEntry } from '../../core/raft/log-entry.ts';
import { BulkData, type BulkQueue } from './bulk-queue.ts';
import { beginFrame, FrameKind } from './framing.ts';

/**
 * A preload sends commands to a member before the leader appends them to its log. The later append message carries
 * references in place of those commands, and the receiver substitutes them back, so Raft sees a normal message.
 * Preloads use three kinds of frame:
 *
 * - `preload`: one part of a preload. It holds the preload's id and size, whether the receiver is waiting for it,
 *   the part's offset, and its data. In the first part, that flag means that the commands came from the receiver. Later
 *   parts also have it once the receiver's log entries are queued behind them.
 * - `lastWithReferences`: the last part of a message that starts with a list of references. In that message, the
 *   referenced commands are empty.
 * - `discard`: the id of a preload that the receiver can delete.
 */

/** The limit on preloaded bytes that a receiver holds for one link. */
const MAX_PRELOADED_BYTES = 64 * 1024 * 1024;
/**
 * How long to keep a preload that no append has used, counted from when its write is admitted to the log. It stays
 * unused if the core rejects the write, or if the member catches up from a snapshot instead. The time restarts while the
 * link's backlog exceeds `DOWNLOAD_BYTES`, because the member is then still downloading earlier entries.
 */
const UNUSED_MS = 10_000;
const DOWNLOAD_BYTES = 128 * 1024;

/**
 * Locates an entry's command within a preload. `position` identifies the entry in its append message, and `id`
 * identifies the preload.
 */
export interface Reference {
  readonly position: number;
  readonly id: number;
  readonly offset: number;
  readonly length: number;
}

export const REFERENCES = list(
  record<Reference>({ position: integer, id: integer, offset: integer, length: integer }),
  2 ** 20,
);

/** The commands of one operation. All links share this object, so the commands are concatenated only once. */
export class Preload {
  readonly bytes: Uint8Array;

  constructor(readonly commands: readonly Uint8Array[]) {
    this.bytes = concatenate(commands);
  }
}

interface Sent {
  readonly id: number;
  readonly preload: Preload;
  readonly data: BulkData;
  cancelExpiry?: () => void;
}

/** Tracks the preloads sent over one link. A preloaded command is recognized by the identity of its byte array. */
export class SentPreloads {
  readonly #sent = new Map<Preload, Sent>();
  readonly #places = new Map<Uint8Array, { readonly sent: Sent; readonly offset: number }>();
  /** The total size of the preloads, including those whose `discard` frame is still queued. */
  #bytes = 0;
  readonly #discards: { readonly frame: BulkData; readonly bytes: number }[] = [];
  #lastId = 0;

  constructor(
    private readonly queue: BulkQueue,
    private readonly clock: Pick<Clock, 'after'>,
  ) {}

  /** An upper bound on the preloaded bytes that the receiver currently holds. */
  get heldBytes(): number {
    while (this.#discards[0]?.frame.leftBytes === 0) this.#bytes -= this.#discards.shift()?.bytes ?? 0;
    return this.#bytes;
  }

  /** How many bytes of the preload remain to be sent. Null if it has not started on this link. */
  leftBytesOf(preload: Preload): number | null {
    return this.#sent.get(preload)?.data.leftBytes ?? null;
  }

  /**
   * Starts sending a preload, or returns false if the receiver has no space. `isOrigin` is true if the commands came
   * from the receiver.
   */
  start(preload: Preload, isOrigin: boolean): boolean {
    const { bytes, commands } = preload;
    if (this.heldBytes + bytes.length > MAX_PRELOADED_BYTES) return false;
    const id = (this.#lastId += 1);
    const data: BulkData = new BulkData(bytes, (writer) => {
      beginFrame(writer, FrameKind.preload);
      writer.integer(id);
      writer.integer(bytes.length);
      writer.bool(isOrigin || (data.isOrdered && data.sentBytes > 0));
      writer.integer(data.sentBytes);
    });
    const sent = { id, preload, data };
    this.#sent.set(preload, sent);
    this.#bytes += bytes.length;
    let offset = 0;
    for (const command of commands) {
      this.#places.set(command, { sent, offset });
      offset += command.length;
    }
    this.queue.addPreload(data);
    return true;
  }

  /** Sends one byte that the receiver counts as progress of its pending calls. */
  reportProgress(): void {
    const marker = new Preload([new Uint8Array(1)]);
    this.start(marker, true);
    this.#finishInOrder(marker);
    this.discard(marker);
  }

  /** Starts the preload's expiry timer. Call it when the leader is about to append the commands. */
  onAdmitted(preload: Preload): void {
    const sent = this.#sent.get(preload);
    if (sent === undefined) return;
    sent.cancelExpiry = this.clock.after(UNUSED_MS, () => {
      if (this.queue.backlogBytes > DOWNLOAD_BYTES) this.onAdmitted(preload);
      else this.discard(preload);
    });
  }

  discard(preload: Preload): void {
    const sent = this.#sent.get(preload);
    if (sent === undefined) return;
    sent.cancelExpiry?.();
    this.#sent.delete(preload);
    for (const command of preload.commands) this.#places.delete(command);
    this.queue.removePreload(sent.data);
    const frame = new BulkData(
      encoded((writer) => writer.integer(sent.id)),
      (writer) => beginFrame(writer, FrameKind.discard),
    );
    this.#discards.push({ frame, bytes: preload.bytes.length });
    this.queue.addInOrder(frame);
  }

  /** If the message has preloaded commands, calls `enqueue` with references in their place, and returns true. */
  sendWithReferences(
    message: Message,
    enqueue: (shortened: Message, references: readonly Reference[]) => void,
  ): boolean {
    if (this.#places.size === 0 || message.type !== 'appendRequest') return false;
    const references: Reference[] = [];
    const usedUp: Preload[] = [];
    const entries = message.entries.map((entry, position) => {
      if (entry.payload.kind !== 'command') return entry;
      const { command } = entry.payload;
      const place = this.#places.get(command);
      if (place === undefined) return entry;
      const { id, preload } = place.sent;
      this.#finishInOrder(preload);
      if (command === preload.commands.at(-1)) usedUp.push(preload);
      references.push({ position, id, offset: place.offset, length: command.length });
      return withCommand(entry, new Uint8Array());
    });
    if (references.length === 0) return false;
    enqueue({ ...message, entries }, references);
    for (const preload of usedUp) this.discard(preload);
    return true;
  }

  /** Moves an unfinished preload to the ordered queue, so that it arrives before the frames that refer to it. */
  #finishInOrder(preload: Preload): void {
    const data = this.#sent.get(preload)?.data;
    if (data !== undefined && this.queue.removePreload(data)) this.queue.addInOrder(data);
  }

  close(): void {
    for (const { cancelExpiry } of this.#sent.values()) cancelExpiry?.();
    this.#sent.clear();
  }
}

interface Received {
  readonly bytes: Uint8Array;
  readonly isOwn: boolean;
  receivedBytes: number;
}

/** Holds the preloads received over one link. Its methods throw `DecodeError` for invalid input. */
export class ReceivedPreloads {
  readonly #received = new Map<number, Received>();
  #bytes = 0;

  /** True if a preload holds commands that this node forwarded, which proves that the leader has received them. */
  get hasOwn(): boolean {
    return [...this.#received.values()].some(({ isOwn }) => isOwn);
  }

  get heldBytes(): number {
    return this.#bytes;
  }

  get isEmpty(): boolean {
    return this.#received.size === 0;
  }

  /** Stores a part, and returns whether this node is waiting for it. */
  addPart(body: Uint8Array): boolean {
    const reader = new Reader(body);
    const id = reader.integer();
    const length = reader.integer();
    const isAwaited = reader.bool();
    const offset = reader.integer();
    const part = body.subarray(reader.position);
    const received = this.#received.get(id) ?? this.#begin(id, length, isAwaited);
    if (offset !== received.receivedBytes || offset + part.length > received.bytes.length)
      throw new DecodeError('a part does not continue its preload');
    received.bytes.set(part, offset);
    received.receivedBytes += part.length;
    return isAwaited;
  }

  discard(body: Uint8Array): void {
    const id = new Reader(body).integer();
    this.#bytes -= this.#received.get(id)?.bytes.length ?? 0;
    this.#received.delete(id);
  }

  /** Puts the preloaded commands back into an append. */
  restore(message: Message, references: readonly Reference[]): Message {
    if (message.type !== 'appendRequest') throw new DecodeError('only an append can refer to a preload');
    const entries = [...message.entries];
    for (const { position, id, offset, length } of references) {
      const received = this.#received.get(id);
      if (received === undefined || offset + length > received.receivedBytes || length > MAX_COMMAND_BYTES)
        throw new DecodeError('an append refers to a command that was not preloaded');
      entries[position] = withCommand(entries[position], received.bytes.subarray(offset, offset + length));
    }
    return { ...message, entries };
  }

  #begin(id: number, length: number, isOwn: boolean): Received {
    if (length === 0 || this.#bytes + length > MAX_PRELOADED_BYTES)
      throw new DecodeError('a preload is empty, or exceeds the limit of its link');
    const received = { bytes: new Uint8Array(length), isOwn, receivedBytes: 0 };
    this.#received.set(id, received);
    this.#bytes += length;
    return received;
  }
}

function withCommand(entry: LogEntry | undefined, command: Uint8Array): LogEntry {
  if (entry?.payload.kind !== 'command') throw new DecodeError('a reference names no command');
  return { ...entry, payload: { ...entry.payload, command } };
}
