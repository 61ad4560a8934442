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
  /** Converts a result from below `SHORT_REPLY_VERSION` to the form of that version. */
  shorten(result: Uint8Array): Uint8Array;
  /** The size of the state. */
  readonly bytes: number;
  /** By how much the command would change `bytes` now, at most. Negative: it frees room. */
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
  /** All commands below this number have ended. A late copy of one is not applied again. */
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
/** Replies kept for one session. A client with more unanswered commands has given up on the oldest ones. */
export const MAX_REPLIES = 8192;

/**
 * Exactly-once semantics around a state machine (§8; dissertation §6.3). If a session repeats a command that was
 * already applied, it gets the first reply again. Everything here is a function of the log: sessions expire by log
 * time, and are part of the snapshot.
 */
export class SessionMachine {
  /** The least recently used session comes first. */
  #sessions = new Map<number, Session>();
  /** The most recently used session. Null: unknown. */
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
   * Called before the entry at `revision` changes anything, if it contains a session's next command. If the entry also
   * expires sessions, this is called both before and after they expire. It must not modify the machine.
   */
  beforeCommand: (session: number, sequence: number, revision: number) => void = () => undefined;

  readonly epochs = new EpochMachine();
  /** The cluster's voting policy, or null for the default. */
  voting: VotingPolicy | null = null;

  constructor(private readonly inner: InnerMachine) {}

  /** `index` and `timeMs` are the entry's. Returns an encoded `Reply`. */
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
    const reply = this.#apply(envelope, index);
    return reply.kind === 'done' && reply.index === undefined ? this.#encodeDone(reply) : encodeReply(reply);
  }

  /** Most replies are the same value, so its encoding is kept. */
  #encodeDone(reply: Reply & { kind: 'done' }): Uint8Array {
    const { value } = reply;
    if (this.#done?.value !== value) this.#done = { value, reply: encodeReply(reply) };
    return this.#done.reply;
  }

  /** The cluster has a higher version from here on. */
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

  /** How much log time the session has left after the newest entry. 0: there is no such session. */
  leftMsOf(id: number): number {
    const session = this.#sessions.get(id);
    return session === undefined ? 0 : session.usedAtMs + session.ttlMs - this.#timeMs;
  }

  /** The log time of the newest entry. */
  get timeMs(): number {
    return this.#timeMs;
  }

  /** The highest sequence number that the session has applied. Null: there is no such session. */
  lastAppliedOf(session: number): number | null {
    return this.#sessions.get(session)?.lastApplied ?? null;
  }

  get sessionCount(): number {
    return this.#sessions.size;
  }

  /** The size of the state, without the sessions: they keep little more than the replies in flight. */
  get bytes(): number {
    return this.inner.bytes;
  }

  /** By how much the command would change `bytes` now. Negative: it frees room. */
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
   * A snapshot of the state as it is now, in chunks of about `chunkBytes`. They are encoded when they are asked for. The
   * machine may change meanwhile.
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

  /** Reads a snapshot that arrives in chunks. This machine keeps its state until the end. */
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
          // Snapshots from before the registers existed end here.
          if (!reader.isAtEnd) this.epochs.restore(reader);
          reader.end();
        },
      };
    });
  }

  #apply(envelope: Envelope, index: number): Reply {
    switch (envelope.kind) {
      case 'plain':
        return { kind: 'done', value: this.inner.apply(envelope.command, this.at) };
      case 'epochs':
        return { kind: 'done', value: this.epochs.apply(envelope.command) };
      case 'voting':
        this.voting = envelope.policy;
        return { kind: 'done', value: new Uint8Array() };
      case 'open':
        return this.#open(envelope.ttlMs, index);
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

  #applyOnce(envelope: SessionCommand): Reply {
    const { session: id, sequence, lowestPending, command } = envelope;
    const session = this.#sessions.get(id);
    if (session === undefined) return { kind: 'expired' };
    this.#touch(id, session);
    const known = this.recall(session, sequence);
    if (known !== undefined)
      return known.index === 0 ? { kind: 'done', value: known.value } : { kind: 'done', ...known };
    // This is a late copy of a command that has ended at its client.
    if (sequence < session.lowestPending) return { kind: 'expired' };
    const { lastApplied } = session;
    if (envelope.kind === 'ordered') {
      if (this.isOvertaken(sequence, lastApplied)) return { kind: 'expired' };
      if (this.isEarly(envelope.after, lastApplied)) return { kind: 'early', lastApplied };
    }
    this.beforeCommand(id, sequence, this.at.revision);
    session.lastApplied = Math.max(lastApplied, sequence);
    const value = this.inner.apply(command, this.at);
    const hasRevisions = this.at.clusterVersion >= COORDINATION_VERSION;
    session.replies.set(sequence, { value, index: hasRevisions ? this.at.revision : 0 });
    forgetBelow(session, Math.max(lowestPending, sequence - MAX_REPLIES));
    return { kind: 'done', value };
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

  /** Changes nothing. Returns a function that replaces the current sessions with the decoded ones. */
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
    for (const [sequence] of replies.where((_, at) => at < lowestPending)) replies.delete(sequence);
  }
  session.lowestPending = Math.max(session.lowestPending, lowestPending);
}
