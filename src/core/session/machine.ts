import { EpochMachine } from '../abd/epochs.ts';
import { concatenate, DecodeError, encoded, Writer, type Reader } from '../common/bytes.ts';
import { IntegerMap } from '../common/integer-map.ts';
import {
  COORDINATION_VERSION,
  FIRST_CLUSTER_VERSION,
  judgeUndecodable,
  readClusterVersion,
  SHORT_REPLY_VERSION,
  VOTING_VERSION,
  writeClusterVersion,
} from '../common/cluster-version.ts';
import type { EntryContext } from '../kv/draft.ts';
import type { ArrivingState } from '../kv/machine.ts';
import { followedBy } from '../kv/chunks.ts';
import { MAX_COMMAND_BYTES } from '../raft/log-entry.ts';
import { decodeEnvelope, encodeReply, type Envelope, type Reply } from './envelope.ts';
import { ChunkedRestoring, type Restoring } from './restoring.ts';
import { readVoting, writeVoting, type VotingPolicy } from './voting.ts';

/** A deterministic state machine that knows nothing of sessions. */
export interface InnerMachine {
  apply(command: Uint8Array, at: EntryContext): Uint8Array;
  /** Truncates the strings in a cached result. Called when the cluster upgrades to `SHORT_REPLY_VERSION`. */
  shorten(result: Uint8Array): Uint8Array;
  /** The size of the state. */
  readonly bytes: number;
  /** An upper bound on how much the command would increase `bytes` if applied now. Negative if it frees space. */
  growthBy(command: Uint8Array): number;
  /** Called when the entry at index `revision` upgrades the cluster version. */
  upgrade(from: number, to: number, revision: number): void;
  /** Releases the keys and locks of these sessions, which end at the entry with index `revision`. */
  end(sessions: readonly number[], revision: number): void;
  /** The sessions that own something. */
  owners(): Iterable<number>;
  isOwner(session: number): boolean;
  /** Yields the contents of `head`, followed by a snapshot of the current state. Later changes do not affect it. */
  capture(head: Writer, clusterVersion: number, chunkBytes: number): Generator<Uint8Array<ArrayBuffer>, void>;
  /** Starts to load a snapshot. The current state remains in use until loading finishes. */
  restoring(clusterVersion: number): ArrivingState;
}

/** A cached reply, and the log index at which its command was applied. The index is 0 in cluster version 1. */
interface Known {
  readonly value: Uint8Array;
  readonly index: number;
}

interface Session {
  readonly ttlMs: number;
  usedAtMs: number;
  /** The replies to commands that the client may still repeat, by sequence number. */
  readonly replies: IntegerMap<Known>;
  /** The client has finished with all commands below this sequence number, so late copies of them are not applied. */
  lowestPending: number;
  /** The highest sequence number applied. Snapshots omit it, because it is always the highest key in `replies`. */
  lastApplied: number;
}

type SessionCommand = Extract<Envelope, { kind: 'session' | 'ordered' }>;

/**
 * The session limit, far above normal use. At the limit, a new session evicts the least recently used one that owns no
 * keys or locks. Owners are spared, because an evicted tab would not know that it had lost its locks.
 */
const MAX_SESSIONS = 4096;
/** The size of the chunks in which `snapshot` encodes the state. */
const CHUNK_BYTES = 1024 * 1024;
const MAX_TTL_MS = 30 * 24 * 3_600_000;
/**
 * The limit on cached replies per session. A client that exceeds it is assumed to have abandoned its oldest commands.
 */
export const MAX_REPLIES = 8192;

/**
 * Exactly-once semantics around a state machine (§8; dissertation §6.3). If a session repeats a command that was
 * already applied, it gets the first reply again. Everything here is a function of the log: sessions expire by log
 * time, and are part of the snapshot.
 */
export class SessionMachine {
  /** The least recently used session comes first. */
  #sessions = new Map<number, Session>();
  /** The id of the most recently used session, or null if it is not known. */
  protected newest: number | null = null;
  #done: { readonly value: Uint8Array; readonly reply: Uint8Array } | null = null;
  #timeMs = 0;
  /** The context of the entry being applied, which is passed to the inner machine. */
  protected readonly at = {
    clusterVersion: FIRST_CLUSTER_VERSION,
    revision: 0,
    hasSession: (id: number): boolean => this.#sessions.has(id),
  };

  /**
   * Called just before a session's command is applied at `revision`, but not for duplicates. If the same entry also
   * expires sessions, there is an additional call before they expire. The callback must not modify the machine.
   */
  beforeCommand: (session: number, sequence: number, revision: number) => void = () => undefined;

  readonly epochs = new EpochMachine();
  /** The cluster's voting policy, or null for the default. */
  voting: VotingPolicy | null = null;

  constructor(private readonly inner: InnerMachine) {}

  /** Applies the command of the log entry with this index and timestamp. Returns an encoded `Reply`. */
  apply(bytes: Uint8Array, index: number, timeMs: number): Uint8Array {
    this.at.revision = index;
    if (timeMs > this.#timeMs) {
      this.#timeMs = timeMs;
      this.#expire(bytes);
    }
    let envelope: Envelope;
    try {
      envelope = decodeEnvelope(bytes, this.at.clusterVersion);
    } catch (error) {
      return encodeReply({ kind: 'malformed', reason: judgeUndecodable(error, this.at.clusterVersion) });
    }
    return this.#apply(envelope, index);
  }

  /** Encodes a `done` reply. The last encoding is cached, because most commands return the same value. */
  #encodeDone(value: Uint8Array): Uint8Array {
    if (this.#done?.value !== value) this.#done = { value, reply: encodeReply({ kind: 'done', value }) };
    return this.#done.reply;
  }

  /** Applies the log entry at `index`, which upgrades the cluster version. */
  upgrade(clusterVersion: number, index: number): void {
    this.inner.upgrade(this.at.clusterVersion, clusterVersion, index);
    if (this.at.clusterVersion < SHORT_REPLY_VERSION && clusterVersion >= SHORT_REPLY_VERSION)
      this.#shortenReplies();
    this.at.clusterVersion = clusterVersion;
  }

  #shortenReplies(): void {
    for (const { replies } of this.#sessions.values())
      for (const [sequence, { value, index }] of replies)
        replies.set(sequence, { value: this.inner.shorten(value), index });
  }

  /** The cluster version at the last entry that was applied. */
  get clusterVersion(): number {
    return this.at.clusterVersion;
  }

  /** The earliest log time at which a session that owns keys or locks expires. Null if there is no such session. */
  get nextEndMs(): number | null {
    let next: number | null = null;
    for (const id of this.inner.owners()) {
      const session = this.#sessions.get(id);
      if (session === undefined) continue;
      const endMs = session.usedAtMs + session.ttlMs;
      if (next === null || endMs < next) next = endMs;
    }
    return next;
  }

  /**
   * Returns the log time until the session expires, as of the last applied command, or 0 if there is no such session.
   */
  leftMsOf(id: number): number {
    const session = this.#sessions.get(id);
    return session === undefined ? 0 : session.usedAtMs + session.ttlMs - this.#timeMs;
  }

  /** The log time of the last applied command. */
  get timeMs(): number {
    return this.#timeMs;
  }

  /** Returns the highest sequence number applied in the session, or null if there is no such session. */
  lastAppliedOf(session: number): number | null {
    return this.#sessions.get(session)?.lastApplied ?? null;
  }

  get sessionCount(): number {
    return this.#sessions.size;
  }

  /** The size of the inner state. Sessions are not counted, because they hold little more than a few recent replies. */
  get bytes(): number {
    return this.inner.bytes;
  }

  /** Estimates how much the command would increase the state's size if applied now. Negative if it frees space. */
  growthBy(bytes: Uint8Array): number {
    try {
      const envelope = decodeEnvelope(bytes);
      const isForInner = 'command' in envelope && envelope.kind !== 'epochs';
      return isForInner ? this.inner.growthBy(envelope.command) : 0;
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
      return 0;
    }
  }

  snapshot(): Uint8Array {
    const chunks = [...this.capture(CHUNK_BYTES)];
    return concatenate(chunks);
  }

  /**
   * Yields a snapshot of the current state in chunks of about `chunkBytes`. Chunks are encoded on demand, but later
   * changes to the machine do not affect them.
   */
  capture(chunkBytes: number): Generator<Uint8Array<ArrayBuffer>, void> {
    const head = new Writer();
    writeClusterVersion(head, this.at.clusterVersion);
    head.integer(this.#timeMs);
    if (this.at.clusterVersion >= VOTING_VERSION) writeVoting(head, this.voting);
    this.writeSessions(head);
    const body = this.inner.capture(head, this.at.clusterVersion, chunkBytes);
    return followedBy(
      body,
      encoded((writer) => this.epochs.snapshot(writer)),
    );
  }

  /** Throws `DecodeError` if `data` is not a snapshot of this machine. */
  restore(data: Uint8Array): void {
    const restoring = this.restoring();
    restoring.add(data);
    restoring.finish();
  }

  /** Starts to load a snapshot that arrives in chunks. The current state remains in use until `finish` is called. */
  restoring(): Restoring {
    return new ChunkedRestoring((start) => {
      const clusterVersion = readClusterVersion(start);
      const timeMs = start.integer();
      const voting = clusterVersion >= VOTING_VERSION ? readVoting(start) : null;
      const replaceSessions = this.readSessions(start, clusterVersion);
      const inner = this.inner.restoring(clusterVersion);
      return {
        read: (reader) => inner.read(reader),
        finish: (reader) => {
          inner.finish(reader);
          this.at.clusterVersion = clusterVersion;
          this.#timeMs = timeMs;
          this.voting = voting;
          this.newest = null;
          replaceSessions();
          // Snapshots written before the ABD registers were introduced have no epoch section.
          if (!reader.isAtEnd) this.epochs.restore(reader);
          reader.end();
        },
      };
    });
  }

  #apply(envelope: Envelope, index: number): Uint8Array {
    switch (envelope.kind) {
      case 'plain':
        return this.#encodeDone(this.inner.apply(envelope.command, this.at));
      case 'epochs':
        return this.#encodeDone(this.epochs.apply(envelope.command));
      case 'voting':
        this.voting = envelope.policy;
        return this.#encodeDone(new Uint8Array());
      case 'open':
        return encodeReply(this.#open(envelope.ttlMs, index));
      case 'session':
      case 'ordered':
        return this.#applyOnce(envelope);
    }
  }

  #open(ttlMs: number, index: number): Reply {
    if (ttlMs > MAX_TTL_MS)
      return { kind: 'malformed', reason: `a session lives for at most ${MAX_TTL_MS} ms` };
    if (this.#sessions.size >= MAX_SESSIONS) {
      const oldest = this.#oldestUnused();
      if (oldest === null) return { kind: 'malformed', reason: 'too many tabs have keys or locks' };
      this.#end([oldest]);
    }
    this.newest = index;
    this.#sessions.set(index, {
      ttlMs,
      usedAtMs: this.#timeMs,
      replies: new IntegerMap(),
      lowestPending: 1,
      lastApplied: 0,
    });
    return { kind: 'opened', session: index };
  }

  #oldestUnused(): number | null {
    for (const id of this.#sessions.keys()) if (!this.inner.isOwner(id)) return id;
    return null;
  }

  #applyOnce(envelope: SessionCommand): Uint8Array {
    const { session: id, sequence, lowestPending, command } = envelope;
    const session = this.#sessions.get(id);
    if (session === undefined) return encodeReply({ kind: 'expired' });
    this.#touch(id, session);
    const known = this.recall(session, sequence);
    if (known !== undefined)
      return known.index === 0 ? this.#encodeDone(known.value) : encodeReply({ kind: 'done', ...known });
    // Ignore a late copy of a command for which the client is no longer waiting.
    if (sequence < session.lowestPending) return encodeReply({ kind: 'expired' });
    const { lastApplied } = session;
    if (envelope.kind === 'ordered') {
      if (this.isOvertaken(sequence, lastApplied)) return encodeReply({ kind: 'expired' });
      if (this.isEarly(envelope.after, lastApplied)) return encodeReply({ kind: 'early', lastApplied });
    }
    this.beforeCommand(id, sequence, this.at.revision);
    session.lastApplied = Math.max(lastApplied, sequence);
    const value = this.inner.apply(command, this.at);
    const hasRevisions = this.at.clusterVersion >= COORDINATION_VERSION;
    session.replies.set(sequence, { value, index: hasRevisions ? this.at.revision : 0 });
    forgetBelow(session, Math.max(lowestPending, sequence - MAX_REPLIES));
    return this.#encodeDone(value);
  }

  /** Whether a later command has already been applied, which means that the client has abandoned this one. */
  protected isOvertaken(sequence: number, lastApplied: number): boolean {
    return sequence < lastApplied;
  }

  protected isEarly(after: number, lastApplied: number): boolean {
    return lastApplied < after;
  }

  protected recall(session: Readonly<Pick<Session, 'replies'>>, sequence: number): Known | undefined {
    return session.replies.get(sequence);
  }

  #touch(id: number, session: Session): void {
    session.usedAtMs = this.#timeMs;
    if (id === this.newest) return;
    this.newest = id;
    this.#sessions.delete(id);
    this.#sessions.set(id, session);
  }

  #expire(bytes: Uint8Array): void {
    const expired: number[] = [];
    for (const [id, { usedAtMs, ttlMs }] of this.#sessions)
      if (usedAtMs + ttlMs < this.#timeMs) expired.push(id);
    if (expired.length === 0) return;
    this.#announce(bytes);
    this.#end(expired);
  }

  /**
   * Calls `beforeCommand` before the entry expires any sessions. Otherwise a watch started in that callback would see a
   * state that has the entry's revision, but not yet the effect of its command.
   */
  #announce(bytes: Uint8Array): void {
    let envelope: Envelope;
    try {
      envelope = decodeEnvelope(bytes, this.at.clusterVersion);
    } catch {
      return; // `apply` reports the error.
    }
    if (envelope.kind !== 'session' && envelope.kind !== 'ordered') return;
    const { session: id, sequence } = envelope;
    const session = this.#sessions.get(id);
    if (session === undefined || sequence <= session.lastApplied || sequence < session.lowestPending) return;
    if (envelope.kind === 'ordered' && this.isEarly(envelope.after, session.lastApplied)) return;
    this.beforeCommand(id, sequence, this.at.revision);
  }

  #end(ids: readonly number[]): void {
    for (const id of ids) this.#sessions.delete(id);
    this.inner.end(ids, this.at.revision);
  }

  protected writeSessions(writer: Writer): void {
    writer.integer(this.#sessions.size);
    for (const [id, { ttlMs, usedAtMs, replies, lowestPending }] of this.#sessions) {
      for (const value of [id, ttlMs, usedAtMs, lowestPending, replies.size]) writer.integer(value);
      for (const [sequence, reply] of replies) {
        writer.integer(sequence);
        writer.bytes(reply.value);
        if (this.at.clusterVersion >= COORDINATION_VERSION) writer.integer(reply.index);
      }
    }
  }

  /** Decodes a snapshot's sessions without installing them. Returns a function that installs them. */
  protected readSessions(reader: Reader, clusterVersion: number): () => void {
    const sessions = new Map<number, Session>();
    for (let left = reader.count(MAX_SESSIONS); left > 0; left -= 1) {
      const id = reader.integer();
      const session: Session = {
        ttlMs: reader.integer(),
        usedAtMs: reader.integer(),
        lowestPending: reader.integer(),
        lastApplied: 0,
        replies: new IntegerMap(),
      };
      for (let replies = reader.count(MAX_REPLIES + 1); replies > 0; replies -= 1) {
        const sequence = reader.integer();
        const value = reader.bytes(MAX_COMMAND_BYTES).slice();
        const index = clusterVersion >= COORDINATION_VERSION ? reader.integer() : 0;
        session.replies.set(sequence, { value, index });
        session.lastApplied = Math.max(session.lastApplied, sequence);
      }
      sessions.set(id, session);
    }
    return () => {
      this.#sessions = sessions;
    };
  }
}

/** Drops the cached replies below `lowestPending`. Iterates over the dropped range or the map, whichever is smaller. */
function forgetBelow(session: Session, lowestPending: number): void {
  const { replies } = session;
  if (lowestPending - session.lowestPending <= replies.size) {
    for (let sequence = session.lowestPending; sequence < lowestPending; sequence += 1)
      replies.delete(sequence);
  } else {
    for (const [sequence] of replies) if (sequence < lowestPending) replies.delete(sequence);
  }
  session.lowestPending = Math.max(session.lowestPending, lowestPending);
}
