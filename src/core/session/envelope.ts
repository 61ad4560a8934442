import { concatenate, DecodeError, encodePooled, Reader, type Writer } from '../common/bytes.ts';
import {
  compress,
  readCompressed,
  readCompressedLength,
  readCompressedStart,
} from '../common/compression.ts';
import {
  COMPRESSION_VERSION,
  CLUSTER_VERSION,
  NotYetError,
  ORDER_VERSION,
  UnknownKindError,
  VOTING_VERSION,
} from '../common/cluster-version.ts';
import { MAX_COMMAND_BYTES } from '../raft/log-entry.ts';
import { readVoting, writeVoting, type VotingPolicy } from './voting.ts';

/**
 * Wraps a command in the log, so that the state machine recognises a repeated one (dissertation §6.3). A session's id
 * is the index of the entry that opened it.
 */
export type Envelope =
  /** A command without a session. It is not deduplicated, so every copy in the log is applied. */
  | { readonly kind: 'plain'; readonly command: Uint8Array }
  /** A command for the `EpochMachine`, which tracks the replicas of the ABD registers. It is idempotent. */
  | { readonly kind: 'epochs'; readonly command: Uint8Array }
  /** Sets the cluster's voting policy. Null selects the default policy. */
  | { readonly kind: 'voting'; readonly policy: VotingPolicy | null }
  /** Opens a session. The session expires when it was not used for `ttlMs` of log time. */
  | { readonly kind: 'open'; readonly ttlMs: number }
  /**
   * `sequence` numbers the session's commands from 1. All commands below `lowestPending` have ended, so their
   * replies are no longer needed.
   */
  | {
      readonly kind: 'session';
      readonly session: number;
      readonly sequence: number;
      readonly lowestPending: number;
      readonly command: Uint8Array;
    }
  /**
   * A session command that must be applied in order: only after the command numbered `after`, and never after a command
   * with a higher sequence number than its own.
   */
  | {
      readonly kind: 'ordered';
      readonly session: number;
      readonly sequence: number;
      readonly lowestPending: number;
      readonly after: number;
      readonly command: Uint8Array;
    };

/**
 * The state machine's reply to an envelope. `expired` means that the session is unknown, or that the client had already
 * finished with the command. The caller decides whether to report that as `failed` or `unknown`.
 */
export type Reply =
  /** For a duplicate command, `index` is the entry at which it was first applied. Absent in cluster version 1. */
  | { readonly kind: 'done'; readonly value: Uint8Array; readonly index?: number }
  | { readonly kind: 'opened'; readonly session: number }
  | { readonly kind: 'expired' }
  /** An ordered command was skipped because its predecessor has not been applied yet. A retry may still succeed. */
  | { readonly kind: 'early'; readonly lastApplied: number }
  /** The command is invalid or cannot be decoded, so every node ignores it. */
  | { readonly kind: 'malformed'; readonly reason: string };

/** Each kind's index is its tag byte. A `compressed` envelope contains an envelope of another kind. */
const ENVELOPE_KINDS = ['plain', 'open', 'session', 'epochs', 'compressed', 'ordered', 'voting'] as const;
const COMPRESSED = ENVELOPE_KINDS.indexOf('compressed');
const REPLY_KINDS = ['done', 'opened', 'expired', 'malformed', 'repeated', 'early'] as const;
const MAX_REASON_BYTES = 4096;

export function encodeEnvelope(envelope: Envelope): Uint8Array {
  return encodePooled(writeEnvelope, envelope);
}

function writeEnvelope(writer: Writer, envelope: Envelope): void {
  writer.byte(ENVELOPE_KINDS.indexOf(envelope.kind));
  if (envelope.kind === 'open') {
    writer.integer(envelope.ttlMs);
    return;
  }
  if (envelope.kind === 'voting') {
    writeVoting(writer, envelope.policy);
    return;
  }
  if (envelope.kind === 'session' || envelope.kind === 'ordered') {
    writer.integer(envelope.session);
    writer.integer(envelope.sequence);
    writer.integer(envelope.lowestPending);
  }
  if (envelope.kind === 'ordered') writer.integer(envelope.after);
  writer.bytes(envelope.command);
}

/** Compresses an encoded envelope if that saves enough. Returns the same bytes otherwise. */
export function compressEnvelope(bytes: Uint8Array): Uint8Array {
  const compressed = compress(bytes);
  return compressed === null ? bytes : concatenate([Uint8Array.of(COMPRESSED), compressed]);
}

/** Whether an encoded envelope may be `ordered`. Compressed envelopes count, because their kind is not visible. */
export function mayBeOrdered(bytes: Uint8Array): boolean {
  return bytes[0] === COMPRESSED || bytes[0] === ENVELOPE_KINDS.indexOf('ordered');
}

/** The session that an encoded envelope belongs to. Returns 0 if it has none, or cannot be decoded. */
export function sessionOf(bytes: Uint8Array): number {
  try {
    const start = bytes[0] === COMPRESSED ? readCompressedStart(new Reader(bytes.subarray(1))) : bytes;
    const reader = new Reader(start);
    const kind = ENVELOPE_KINDS[reader.byte()];
    return kind === 'session' || kind === 'ordered' ? reader.integer() : 0;
  } catch (error) {
    if (error instanceof DecodeError) return 0;
    throw error;
  }
}

/** The length of an encoded envelope before it was compressed. */
export function uncompressedLength(bytes: Uint8Array): number {
  if (bytes[0] !== COMPRESSED) return bytes.length;
  try {
    return Math.max(bytes.length, readCompressedLength(new Reader(bytes.subarray(1))));
  } catch (error) {
    if (error instanceof DecodeError) return bytes.length; // such a command changes nothing
    throw error;
  }
}

/**
 * Decodes an envelope, allowing only the kinds that `clusterVersion` supports. Throws `DecodeError`, or its subclass
 * `UnknownKindError` if this release does not know the kind.
 */
export function decodeEnvelope(bytes: Uint8Array, clusterVersion = CLUSTER_VERSION): Envelope {
  return decodeUncompressed(
    bytes[0] === COMPRESSED ? uncompressed(bytes, clusterVersion) : bytes,
    clusterVersion,
  );
}

function uncompressed(bytes: Uint8Array, clusterVersion: number): Uint8Array {
  if (clusterVersion < COMPRESSION_VERSION) throw new NotYetError();
  const reader = new Reader(bytes);
  reader.byte();
  const envelope = readCompressed(reader);
  reader.end();
  return envelope;
}

function decodeUncompressed(bytes: Uint8Array, clusterVersion: number): Envelope {
  const reader = new Reader(bytes);
  const kind = ENVELOPE_KINDS[reader.byte()];
  if (kind === 'ordered' && clusterVersion < ORDER_VERSION) throw new NotYetError();
  if (kind === 'voting' && clusterVersion < VOTING_VERSION) throw new NotYetError();
  const envelope = readEnvelope(reader, kind);
  reader.end();
  return envelope;
}

function readEnvelope(reader: Reader, kind: (typeof ENVELOPE_KINDS)[number] | undefined): Envelope {
  switch (kind) {
    case 'plain':
    case 'epochs':
      return { kind, command: reader.bytes(MAX_COMMAND_BYTES) };
    case 'voting':
      return { kind, policy: readVoting(reader) };
    case 'open':
      return { kind, ttlMs: reader.integer() };
    case 'session':
    case 'ordered': {
      const session = reader.integer();
      const sequence = reader.integer();
      const lowestPending = reader.integer();
      if (sequence < 1 || lowestPending > sequence)
        throw new DecodeError('a sequence number is out of range');
      if (kind === 'session')
        return { kind, session, sequence, lowestPending, command: reader.bytes(MAX_COMMAND_BYTES) };
      const after = reader.integer();
      if (after >= sequence) throw new DecodeError('a command waits for itself or a later one');
      return { kind, session, sequence, lowestPending, after, command: reader.bytes(MAX_COMMAND_BYTES) };
    }
    default:
      throw new UnknownKindError('the kind of the command is unknown');
  }
}

export function encodeReply(reply: Reply): Uint8Array {
  return encodePooled(writeReply, reply);
}

function writeReply(writer: Writer, reply: Reply): void {
  const isRepeated = reply.kind === 'done' && reply.index !== undefined;
  writer.byte(REPLY_KINDS.indexOf(isRepeated ? 'repeated' : reply.kind));
  if (isRepeated) writer.integer(reply.index);
  if (reply.kind === 'done') writer.bytes(reply.value);
  if (reply.kind === 'opened') writer.integer(reply.session);
  if (reply.kind === 'early') writer.integer(reply.lastApplied);
  if (reply.kind === 'malformed') writer.text(reply.reason);
}

/** Throws `DecodeError`. */
export function decodeReply(bytes: Uint8Array): Reply {
  const reader = new Reader(bytes);
  const reply = readReply(reader, REPLY_KINDS[reader.byte()]);
  reader.end();
  return reply;
}

/** Decodes replies and caches the last one, because a state machine usually returns the same byte array each time. */
export class ReplyDecoder {
  #last: { readonly bytes: Uint8Array; readonly reply: Reply } | null = null;

  /** Throws `DecodeError`. */
  decode(bytes: Uint8Array): Reply {
    if (this.#last?.bytes !== bytes) this.#last = { bytes, reply: decodeReply(bytes) };
    return this.#last.reply;
  }
}

function readReply(reader: Reader, kind: (typeof REPLY_KINDS)[number] | undefined): Reply {
  switch (kind) {
    case 'done':
      return { kind, value: reader.bytes(MAX_COMMAND_BYTES) };
    case 'repeated': {
      const index = reader.integer();
      return { kind: 'done', value: reader.bytes(MAX_COMMAND_BYTES), index };
    }
    case 'opened':
      return { kind, session: reader.integer() };
    case 'early':
      return { kind, lastApplied: reader.integer() };
    case 'expired':
      return { kind };
    case 'malformed':
      return { kind, reason: reader.text(MAX_REASON_BYTES) };
    default:
      throw new DecodeError('the kind of the reply is unknown');
  }
}
