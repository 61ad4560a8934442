import { DecodeError, encoded, lendEncoded, Reader } from '../core/common/bytes.ts';
import type { MemberId } from '../core/common/ids.ts';
import type { Message } from '../core/message.ts';
import { readMemberId, writeMemberId } from '../core/raft/entry-codec.ts';
import { BulkQueue } from './bulk-queue.ts';
import {
  Assembler,
  beginFrame,
  commonVersion,
  COMPACT_VERSION,
  FRAME_VERSIONS,
  FrameKind,
  framesOf,
} from './framing.ts';
import { MAX_FRAME_BYTES, type Carrier } from './link.ts';
import { readMessage, writeMessage } from '../core/message-codec.ts';
import type { LinkStamps } from './stamps.ts';

/**
 * The hello is repeated until the other side has acknowledged it. Frames can be lost while the channel moves to the
 * worker and has no handlers there yet.
 */
const HELLO_PERIOD_MS = 250;

export interface MemberLinkOptions<S> {
  readonly clusterId: string;
  readonly self: MemberId;
  /** The stamps of this link. No other link shares them. */
  readonly stamps: LinkStamps<S>;
  /** The frames that this side reads. Absent: those of this release. */
  readonly versions?: typeof FRAME_VERSIONS;
  /** Calls `callback` after `delayMs`. Returns a function that cancels the call. */
  after(delayMs: number, callback: () => void): () => void;
}

export interface MemberLinkHandlers<S> {
  /** Called once, when the other side has identified itself. */
  onOpen(member: MemberId): void;
  /** `stamp`: null if the sender attached none. */
  onMessage(message: Message, stamp: S | null): void;
  /** May throw `DecodeError`. Absent: this node compares no copies, so it accepts no link to a copy of itself. */
  onSummary?(summary: Uint8Array): void;
  /** A frame was dropped, but the link stays open. */
  onRejected(reason: string): void;
  /** Called once, also after `close()`. */
  onClose(): void;
}

interface Hello {
  readonly clusterId: string;
  readonly member: MemberId;
  /** The sender has received the receiver's hello. */
  readonly acknowledges: boolean;
  /** The sender knows that its own hello was received. Until then it wants a response. */
  readonly isAcknowledged: boolean;
}

/** Exchanges messages with one member over a carrier. Each side first introduces itself by a hello. */
export class MemberLink<S = never> {
  readonly #assembler: Assembler;
  /** The version of the frames that this side sends: the oldest, until the other side has announced its version. */
  #version: number;
  #member: MemberId | null = null;
  #isAcknowledged = false;
  #nextMessage = 0;
  readonly #bulk: BulkQueue;
  #cancelHello: () => void = () => undefined;
  #isClosed = false;

  constructor(
    private readonly carrier: Carrier,
    private readonly options: MemberLinkOptions<S>,
    private readonly handlers: MemberLinkHandlers<S>,
  ) {
    this.#assembler = new Assembler(options.versions);
    this.#version = this.#versions.oldest;
    this.#bulk = new BulkQueue(carrier, (delayMs, callback) => options.after(delayMs, callback));
    carrier.onOpen = () => this.#sendHello();
    carrier.onFrame = (frame) => this.#onFrame(frame);
    carrier.onClose = () => this.#onClose();
    this.#repeatHello();
  }

  get #versions(): typeof FRAME_VERSIONS {
    return this.options.versions ?? FRAME_VERSIONS;
  }

  /** Records the newest frame version that the other side reads. */
  setNewestVersion(theirs: number): void {
    this.#version = commonVersion(this.#versions, theirs);
  }

  /** Null until the link is open. */
  get member(): MemberId | null {
    return this.#member;
  }

  /**
   * Sends a message. False: it was not sent. Entries and snapshots keep their order, and so do messages of several
   * frames. While they wait for the carrier, all others overtake them: heartbeats, votes and responses.
   */
  send(message: Message, stamp: S | null = null): boolean {
    if (this.#member === null || this.#isClosed) return false;
    if (isBulk(message) && this.#bulk.isBusy) return this.#sendBulk(message, stamp);
    return lendEncoded(
      (writer) => {
        beginFrame(writer, FrameKind.whole, this.#version);
        this.options.stamps.write(writer, stamp);
        writeMessage(writer, message, this.#version >= COMPACT_VERSION);
      },
      (frame) => {
        if (frame.length > MAX_FRAME_BYTES) return this.#sendBulk(message, stamp);
        if (!this.carrier.send(frame)) return false;
        this.options.stamps.onSent();
        return true;
      },
    );
  }

  /** No later message overtakes a summary. False: it was not sent. */
  sendSummary(summary: Uint8Array): boolean {
    const frame = encoded((writer) => {
      beginFrame(writer, FrameKind.summary, this.#version);
      writer.raw(summary);
    });
    return this.carrier.send(frame);
  }

  close(): void {
    this.carrier.close();
  }

  /** Sends a message that others may overtake, so its stamp depends on no other. */
  #sendBulk(message: Message, stamp: S | null): boolean {
    return lendEncoded(
      (writer) => {
        this.options.stamps.writeWhole(writer, stamp);
        writeMessage(writer, message, this.#version >= COMPACT_VERSION);
      },
      (bytes) => {
        if (!this.#bulk.hasRoom(bytes.length)) return false;
        this.#nextMessage += 1;
        for (const frame of framesOf(bytes, this.#nextMessage, this.#version)) this.#bulk.add(frame);
        return true;
      },
    );
  }

  #repeatHello(): void {
    this.#sendHello();
    this.#cancelHello = this.options.after(HELLO_PERIOD_MS, () => this.#repeatHello());
  }

  #sendHello(): void {
    const hello = encoded((writer) => {
      beginFrame(writer, FrameKind.hello, this.#versions.oldest);
      writer.text(this.options.clusterId);
      writeMemberId(writer, this.options.self);
      writer.bool(this.#member !== null);
      writer.bool(this.#isAcknowledged);
    });
    this.carrier.send(hello);
  }

  #onFrame(frame: Uint8Array): void {
    if (this.#isClosed) return;
    try {
      const received = this.#assembler.receive(frame);
      if (received?.kind === 'hello') this.#onHello(readHello(received.body));
      if (received?.kind === 'summary') this.handlers.onSummary?.(received.body);
      if (received?.kind === 'message') this.#onMessage(new Reader(received.body), received.version);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      this.handlers.onRejected(error.message);
    }
  }

  #onHello({ clusterId, member, acknowledges, isAcknowledged }: Hello): void {
    if (clusterId !== this.options.clusterId)
      throw new DecodeError('the other tab belongs to another cluster');
    if (member === this.options.self && this.handlers.onSummary === undefined)
      throw new DecodeError('the other tab claims to be this member');
    if (this.#member !== null && this.#member !== member)
      throw new DecodeError('a link never changes its member');
    const isNew = this.#member === null;
    this.#member = member;
    if (acknowledges) {
      this.#isAcknowledged = true;
      this.#cancelHello();
    }
    if (!isAcknowledged) this.#sendHello();
    if (isNew) this.handlers.onOpen(member);
  }

  #onMessage(reader: Reader, version: number): void {
    const stamp = this.options.stamps.read(reader);
    if (this.#member === null) throw new DecodeError('a message comes before the hello');
    const ends = { from: this.#member, to: this.options.self };
    const message = readMessage(reader, version >= COMPACT_VERSION ? ends : null);
    if (message.from !== this.#member)
      throw new DecodeError('a message names another sender than the link’s member');
    if (message.to !== this.options.self) throw new DecodeError('a message is meant for another member');
    this.handlers.onMessage(message, stamp);
  }

  #onClose(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#cancelHello();
    this.#bulk.close();
    this.handlers.onClose();
  }
}

function isBulk({ type }: Message): boolean {
  return type === 'appendRequest' || type === 'snapshotRequest';
}

function readHello(body: Uint8Array): Hello {
  const reader = new Reader(body);
  const names = { clusterId: reader.text(64), member: readMemberId(reader) };
  const hello = { ...names, acknowledges: reader.bool(), isAcknowledged: reader.bool() };
  reader.end();
  return hello;
}
