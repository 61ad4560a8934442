import type { MemberId, RequestId } from '../common/ids.ts';
import { IntegerMap } from '../common/integer-map.ts';
import { FIRST_CLUSTER_VERSION, versionOfSnapshot } from '../common/cluster-version.ts';
import { createRandom, nextInteger, type Random } from '../common/random.ts';
import { EMPTY_CONFIGURATION, findMember, isVoter } from './configuration.ts';
import type { Effect, InitialState, RaftEvent, RaftOptions, RaftRole } from './interface.ts';
import { RaftLog } from './log.ts';
import {
  MAX_MEMBERS,
  type Configuration,
  type HardState,
  type HeldSnapshot,
  type Member,
  type SnapshotMetadata,
} from './log-entry.ts';
import type {
  Operation,
  OperationResult,
  Placement,
  RaftMessage,
  Route,
  SnapshotRequest,
} from './message.ts';
import type { Progress } from './progress.ts';
import { RULES, type Rules, type Vote } from './rules.ts';

/**
 * Identifies the client request to which a result belongs. `node` is the member that received the request from the
 * client: either this server, or the one that forwarded the request.
 */
export interface Origin {
  readonly node: MemberId;
  readonly request: RequestId;
  /**
   * How many times the operation has been handed to a leader, including this attempt. It is 0 for reads, and for
   * results that a node produces without asking a leader.
   */
  readonly attempt: number;
}

/** The current stage of an operation that a local client has requested. */
export type RequestStage =
  | { readonly kind: 'queued'; readonly notBeforeTick: number }
  /**
   * The operation was forwarded to server `to`. When the retry timeout first expires, `graceTicks` extends it by the
   * estimated transfer time of all overdue commands. `isGuess` is true if no leader was known at the time of sending.
   */
  | {
      readonly kind: 'forwarded';
      readonly to: MemberId;
      readonly atTick: number;
      graceTicks?: number;
      isGuess?: true;
    }
  /**
   * Either this node is handling the operation as leader, or the operation is a read for which a read index has been
   * requested.
   */
  | { readonly kind: 'accepted' }
  /** The client was told to retry. */
  | { readonly kind: 'lost' };

/** The value of an `ok` result without data. */
export const NO_VALUE = new Uint8Array();

export const ACCEPTED: RequestStage = { kind: 'accepted' };

export interface PendingRequest {
  readonly operation: Operation;
  stage: RequestStage;
  /**
   * How many times the operation has been handed to a leader. While this is 0 and the stage is `queued`, no log can
   * contain the operation, so a timeout can safely be reported as `failed`.
   */
  attempts: number;
  /** True if an earlier attempt or a duplicate may still succeed, so a failure must be reported as `unknown`. */
  isUncertain: boolean;
  readonly reportsLoss?: boolean;
  /** Whether this node, as leader, has asked its driver to admit the next attempt, and whether the driver has done so. */
  admission: 'none' | 'requested' | 'granted';
}

/** A client that is waiting to learn whether the entry it appended in `term` gets committed. */
export interface Waiter {
  readonly term: number;
  readonly origin: Origin;
  /**
   * Set if the request is a batch of commands. As each entry is applied, the waiter collects its reply and moves to the
   * next index, until it reaches `lastIndex`.
   */
  readonly batch?: { readonly lastIndex: number; readonly replies: Uint8Array[] };
}

/** Reads of this node's clients that share one read index (dissertation §6.4). */
export interface ReadBatch {
  /**
   * The batch's id, which is the id of its newest read. Ids are unique across restarts, so any response with this id,
   * however late, was produced after all reads in the batch had arrived.
   */
  readonly batch: RequestId;
  readonly requests: readonly RequestId[];
  readonly askedOf: MemberId;
  readonly atTick: number;
}

interface ConfirmedReads {
  readonly readIndex: number;
  /** The term of the leader that gave the read index. */
  readonly term: number;
  readonly requests: readonly RequestId[];
}

export interface Reads {
  /** Reads for the next batch. One batch is in flight at a time. */
  waiting: RequestId[];
  inFlight: ReadBatch | null;
  /** Confirmed batches, oldest first. Each waits until this node has applied its read index. */
  confirmed: ConfirmedReads[];
  notBeforeTick: number;
}

/** State that only a leader has (Figure 2, "volatile state on leaders"). It ends with the leadership. */
export interface Leadership {
  readonly progress: Map<MemberId, Progress>;
  readonly electedAtTick: number;
  /**
   * True if the last change that a client requested included a promotion. The leader then does not demote a voter just
   * to make the number of voters odd.
   */
  promotedOnRequest: boolean;
  /**
   * The number of the latest read round: a heartbeat broadcast with which the leader confirms its leadership before it
   * serves reads (ReadIndex, dissertation §6.4).
   */
  readRound: number;
  /** The newest round that a quorum has confirmed. */
  confirmedRound: number;
  /** The read index when the newest round began. */
  roundReadIndex: number;
  /** For each member, the id of the read batch that the current round will confirm. */
  roundReads: Map<MemberId, RequestId>;
  /** For each member, the id of its newest read batch that must wait for the next round. */
  waitingReads: Map<MemberId, RequestId>;
  /** For each member, a confirmed read batch whose response is delayed until this leader commits its read index. */
  readonly heldReads: Map<MemberId, { readonly batch: RequestId; readonly readIndex: number }>;
  /**
   * For each follower, the log positions of the commands that it has forwarded. The leader sends the follower a commit
   * offer for them once they are on the leader's disk (`offers.ts`).
   */
  readonly unoffered: Map<MemberId, Placement[]>;
  /** The highest index in any commit offer that this leader has sent. A follower may have committed up to it. */
  offeredIndex: number;
  /** Counts this tick's broadcasts of commit offers, so that the leader can limit their rate. */
  offerRounds: number;
}

/**
 * A leadership transfer that this node began as leader (dissertation §3.10). The node keeps this record after it steps
 * down, so that it can report the outcome to the client.
 */
export interface Transfer {
  readonly to: MemberId;
  readonly origin: Origin;
  readonly term: number;
  readonly deadlineTick: number;
  /** The target was told to campaign, so the transfer may succeed even if it times out. */
  isSent: boolean;
}

/**
 * An attempt to elect a leader without waiting for the election timeout. The attempt ends after `untilTick`, when the
 * term changes, or when a leader becomes known.
 */
export interface EarlyElection {
  readonly term: number;
  readonly untilTick: number;
  /** When this server next asks for pre-votes. */
  askAtTick: number;
}

/** A `persist` effect that the driver has not yet reported as durable. */
interface WriteInFlight {
  readonly sequence: number;
  lastIndex: number;
}

/** A snapshot that arrives in chunks. */
export interface IncomingSnapshot {
  readonly metadata: SnapshotMetadata;
  readonly chunks: Uint8Array[];
  receivedBytes: number;
  /** How many bytes of a large snapshot are in storage. Only small snapshots are collected in `chunks`. */
  stagedBytes: number;
  /** The running checksum. Computing it over a whole large snapshot at the end would block for too long. */
  checksum: number;
}

/** An observer's record of its parent, the server that sends it the log (`observer.ts`). */
export interface Parent {
  readonly id: MemberId;
  route: Route;
  heardAtTick: number;
  askedAtTick: number;
  /**
   * The highest log index that a local client is waiting for. `askedIndex` is the value that this field had when the
   * observer last asked its parent for entries.
   */
  neededIndex: number;
  askedIndex: number;
}

/** An observer that gets the log from this server (`children.ts`). */
export interface Child {
  /** The log index up to which the observer has reported having all committed entries. */
  index: number;
  /** True if the observer is ready for more entries. False until it acknowledges the last ones sent, or asks again. */
  isWaiting: boolean;
  /** True if the observer must be sent a message in this turn, even if there are no new entries. */
  isAsking: boolean;
  heardAtTick: number;
  suppliedAtTick: number;
  /** The earliest tick at which the last message to the observer may be treated as lost and resent (`retry.ts`). */
  retryAtTick: number;
  /** The tick at which this server last asked the leader to make the observer a member. */
  proposedAtTick: number;
  /**
   * The snapshot being sent to the observer, and how many bytes of it the observer has acknowledged. Null unless the
   * observer needs entries that have been compacted.
   */
  transfer: { readonly snapshot: HeldSnapshot; receivedBytes: number } | null;
}

/**
 * A message queued in this turn. If `chunkBytes` is not null, the driver must read that many bytes of the snapshot from
 * storage and attach them to the message.
 */
type Outgoing =
  | { readonly message: RaftMessage; readonly chunkBytes: null }
  | { readonly message: Omit<SnapshotRequest, 'part'>; readonly chunkBytes: number };

/** A configuration and the index of its entry in the log. */
export interface KnownConfiguration {
  readonly index: number;
  readonly configuration: Configuration;
}

/** A cluster version, and the index of the entry that upgraded the cluster to it. */
export interface KnownVersion {
  readonly index: number;
  readonly level: number;
}

/** The votes and the timer of elections (`election.ts`). */
interface Election {
  /** The votes or pre-votes that this candidate has received. */
  votes: readonly Vote[];
  early: EarlyElection | null;
  /** The minimum and maximum election timeout. Both adapt to the round-trip time to the voters (`pace.ts`). */
  timeoutRange: readonly [number, number];
  /** The current timeout, drawn from `timeoutRange`. */
  timeoutTicks: number;
  elapsedTicks: number;
  leaderHeardAtTick: number;
}

/** This server's own membership status (`membership.ts`). */
interface Membership {
  /** The leader or the committed log said that this server is no longer a member. */
  isRemoved: boolean;
  /** The reason for which the leader last rejected this server's join request, and when the rejection arrived. */
  joinRejection: { readonly reason: string; readonly atTick: number } | null;
  /** The servers to which a link is open. */
  linked: readonly MemberId[];
}

/** The cluster versions that this server knows (`cluster-versions.ts`). */
interface Versions {
  /** The version upgrades in the snapshot and the log, oldest first. Empty if the cluster was never upgraded. */
  history: KnownVersion[];
  /** The highest version that each other server has announced. */
  readonly ofMembers: Map<MemberId, number>;
}

/** This server's parent and children in the tree through which observers receive the log. */
interface Observers {
  /** The server that sends this observer the log. Null if this server is a member, or has not found a parent. */
  parent: Parent | null;
  readonly children: Map<MemberId, Child>;
}

/** The entries that were handed to the state machine. It may not have applied all of them yet. */
interface Delivered {
  /** The last delivered entry. */
  index: number;
  /** The size of the entries delivered since the last snapshot. */
  bytes: number;
  /** The log time of the last delivered command. */
  timeMs: number;
  /**
   * The highest index at which a command batch ends, among the awaited batches whose delivery has begun. The state
   * machine must report its replies for all entries up to this index.
   */
  wantedIndex: number;
}

/** The snapshots that this server takes or receives (`snapshots.ts`, `snapshot-receiver.ts`). */
interface Snapshots {
  /** The snapshot that the state machine is taking. Its size and checksum are not known yet. */
  inFlight: Omit<SnapshotMetadata, 'bytes' | 'checksum'> | null;
  /** True if a snapshot was requested explicitly, so the entry and size thresholds do not apply. */
  isWanted: boolean;
  /**
   * The index of the last snapshot that failed for lack of space. The `snapshotEntries` threshold counts from this
   * index, so that the server does not retry immediately.
   */
  failedIndex: number;
  incoming: IncomingSnapshot | null;
}

/** Tracks the writes to storage. Each write is one `persist` effect, identified by an increasing sequence number. */
interface Disk {
  /** The index of the last log entry that the driver has reported as durable. */
  durableIndex: number;
  /** The sequence number of the latest write. */
  lastSequence: number;
  /** The sequence number of the latest durable write. */
  durableSequence: number;
  /**
   * The sequence number of the latest write that changes the term or vote, or that stores a sole voter's handover.
   * Until that write is durable, new messages are held back and a leader commits nothing.
   */
  termSequence: number;
  /** The sequence number of the write that stores the current snapshot, or 0 if it was stored before startup. */
  snapshotSequence: number;
  writes: WriteInFlight[];
  writtenHardState: HardState;
  /** True if any member's disk is nearly full. Commands that would need more space are then rejected. */
  isShort: boolean;
}

/** The changes to include in the next `persist` effect. */
interface Unwritten {
  /** The index of the first entry that has not been handed to storage yet. */
  from: number;
  /** True if the current snapshot has not been handed to storage yet. */
  snapshot: boolean;
  /** The index up to which storage may delete compacted entries, or null if there are none to delete. */
  compactTo: number | null;
  /** The index from which storage must truncate the log, or null if no truncation is needed. */
  removeFrom: number | null;
}

/** One Raft server, as a plain value. Only `step` changes it. */
export interface Raft {
  readonly id: MemberId;
  readonly options: RaftOptions;
  readonly rules: Rules;
  readonly random: Random;

  // Persistent state (Figure 2).
  term: number;
  votedFor: MemberId | null;
  readonly log: RaftLog;
  /** The latest snapshot, which replaces the compacted part of the log. Null if there is no snapshot yet. */
  snapshot: HeldSnapshot | null;
  /** The configurations in the snapshot and the log, oldest first. The last one is in force (dissertation §4.1). */
  configurations: KnownConfiguration[];

  // Leadership.
  role: RaftRole;
  leader: MemberId | null;
  readonly election: Election;
  /** The leader-only state, or null if this server is not the leader. */
  leadership: Leadership | null;
  transfer: Transfer | null;

  // The other servers.
  readonly membership: Membership;
  readonly versions: Versions;
  readonly observers: Observers;

  // Committing and applying.
  commitIndex: number;
  /** The newest commit offer, kept until this follower has committed up to its index. */
  offer: { readonly term: number; readonly storedIndex: number } | null;
  readonly delivered: Delivered;
  appliedIndex: number;
  /** The size of the state machine's state at `appliedIndex`. */
  stateBytes: number;

  // Storage.
  readonly snapshots: Snapshots;
  readonly disk: Disk;
  readonly unwritten: Unwritten;

  // Time.
  ticks: number;
  heartbeatElapsedTicks: number;
  /**
   * The log time with which a leader stamps new commands. It is at least the timestamp of every command in the log, and
   * advances with each tick while this server is the leader.
   */
  logTimeMs: number;
  /**
   * Describes this follower's most recent quiescent period, if any. `index` is its last log index at that time, and
   * `tick` is when it last answered the leader's ping.
   */
  lastRest?: { readonly index: number; readonly tick: number };

  // Clients.
  readonly requests: IntegerMap<PendingRequest>;
  /** The operations, other than reads, that are waiting to be handed to a leader. May include finished requests. */
  queued: RequestId[];
  reads: Reads;
  /** The clients that wait for an entry, by the entry's index. */
  readonly waiters: IntegerMap<Waiter[]>;
  /** Identifies recently forwarded configuration changes and leadership transfers, so duplicates can be ignored. */
  readonly forwarded: Set<string>;

  // The output of this turn.
  outbox: Outgoing[];
  effects: Effect[];
}

export function createRaft(options: RaftOptions, stored: InitialState, rules: Rules = RULES): Raft {
  const { snapshot, entries } = stored;
  const covered = snapshot?.metadata.index ?? 0;
  const baseIndex = (entries[0]?.index ?? covered + 1) - 1;
  const baseTerm = baseIndex === covered ? (snapshot?.metadata.term ?? 0) : baseIndex === 0 ? 0 : null;
  const log = new RaftLog(entries, { index: baseIndex, term: baseTerm }, rules.uncompressedLength);
  const hardState = stored.hardState ?? { term: 0, votedFor: null, commitIndex: 0 };
  const raft: Raft = {
    id: options.id,
    options,
    rules,
    random: createRandom(options.seed),
    term: hardState.term,
    votedFor: hardState.votedFor,
    log,
    snapshot,
    configurations: storedConfigurations(stored),
    role: 'follower',
    leader: null,
    election: {
      votes: [],
      early: null,
      timeoutRange: options.electionTimeoutTicks,
      timeoutTicks: 0,
      elapsedTicks: 0,
      leaderHeardAtTick: Number.NEGATIVE_INFINITY,
    },
    leadership: null,
    transfer: null,
    membership: { isRemoved: false, joinRejection: null, linked: [] },
    versions: { history: storedVersions(stored), ofMembers: new Map() },
    observers: { parent: null, children: new Map() },
    commitIndex: Math.max(covered, Math.min(hardState.commitIndex, log.lastIndex)),
    offer: null,
    delivered: { index: covered, bytes: 0, timeMs: snapshot?.metadata.timeMs ?? 0, wantedIndex: 0 },
    appliedIndex: covered,
    stateBytes: snapshot?.metadata.bytes ?? 0,
    snapshots: { inFlight: null, isWanted: false, failedIndex: 0, incoming: null },
    disk: {
      durableIndex: log.lastIndex,
      lastSequence: 0,
      durableSequence: 0,
      termSequence: 0,
      snapshotSequence: 0,
      writes: [],
      writtenHardState: hardState,
      isShort: false,
    },
    unwritten: { from: log.lastIndex + 1, snapshot: false, compactTo: null, removeFrom: null },
    ticks: 0,
    heartbeatElapsedTicks: 0,
    logTimeMs: storedTimeMs(stored),
    requests: new IntegerMap(),
    queued: [],
    reads: { waiting: [], inFlight: null, confirmed: [], notBeforeTick: 0 },
    waiters: new IntegerMap(),
    forwarded: new Set(),
    outbox: [],
    effects: snapshot?.data ? [{ type: 'restore', snapshot }] : [],
  };
  resetElectionTimer(raft);
  return raft;
}

/**
 * Whether two snapshots have the same content. Snapshots are deterministic, so a new leader can continue a transfer
 * that its predecessor began.
 */
export function isSameSnapshot(a: SnapshotMetadata, b: SnapshotMetadata): boolean {
  return a.index === b.index && a.term === b.term && a.bytes === b.bytes && a.checksum === b.checksum;
}

export function isSnapshotDurable({ unwritten, disk }: Raft): boolean {
  return !unwritten.snapshot && disk.snapshotSequence <= disk.durableSequence;
}

export function storedConfigurations({ snapshot, entries }: InitialState): KnownConfiguration[] {
  const configurations: KnownConfiguration[] = [];
  if (snapshot !== null) {
    const { configurationIndex: index, configuration } = snapshot.metadata;
    configurations.push({ index, configuration });
  }
  const after = snapshot?.metadata.configurationIndex ?? 0;
  for (const { index, payload } of entries) {
    if (payload.kind !== 'configuration' || index <= after) continue;
    configurations.push({ index, configuration: payload.configuration });
  }
  return configurations;
}

function storedVersions({
  snapshot,
  snapshotVersion = FIRST_CLUSTER_VERSION,
  entries,
}: InitialState): KnownVersion[] {
  const covered = snapshot?.metadata.index ?? 0;
  const data = snapshot?.data ?? null;
  const clusterVersion = data === null ? snapshotVersion : versionOfSnapshot(data);
  const clusterVersions: KnownVersion[] =
    clusterVersion === FIRST_CLUSTER_VERSION ? [] : [{ index: covered, level: clusterVersion }];
  for (const { index, payload } of entries)
    if (payload.kind === 'level' && index > covered) clusterVersions.push({ index, level: payload.level });
  return clusterVersions;
}

function storedTimeMs({ snapshot, entries }: InitialState): number {
  let timeMs = snapshot?.metadata.timeMs ?? 0;
  for (const { payload } of entries)
    if (payload.kind === 'command') timeMs = Math.max(timeMs, payload.timeMs);
  return timeMs;
}

const NO_CONFIGURATION: KnownConfiguration = { index: 0, configuration: EMPTY_CONFIGURATION };

/** Returns the latest configuration, committed or not. If there is none, returns an empty one with index 0. */
export function configurationInForce({ configurations }: Pick<Raft, 'configurations'>): KnownConfiguration {
  return configurations.at(-1) ?? NO_CONFIGURATION;
}

/** Returns the latest configuration at or before index `upTo`. If there is none, returns an empty one with index 0. */
export function configurationUpTo(
  { configurations }: Pick<Raft, 'configurations'>,
  upTo: number,
): KnownConfiguration {
  return configurations.findLast(({ index }) => index <= upTo) ?? NO_CONFIGURATION;
}

/** Returns the last index that the snapshot covers, or 0 if there is no snapshot. */
export function snapshotIndex(raft: Raft): number {
  return raft.snapshot?.metadata.index ?? 0;
}

/**
 * Whether this server has a leadership transfer in progress in the current term. If so, it must accept no new
 * operations (dissertation §3.10).
 */
export function isTransferring(raft: Raft): boolean {
  return raft.transfer?.term === raft.term;
}

/**
 * Returns this server's kind (voter or learner), or null if it is not a member. A removal or demotion counts only once
 * it is committed, because until then this server may be the only one whose log can win an election (dissertation
 * §4.2.2).
 */
export function ownKind(raft: Raft): Member['kind'] | null {
  const { index, configuration } = configurationInForce(raft);
  const kind = kindIn(configuration, raft.id);
  if (kind === 'voter' || index <= raft.commitIndex) return kind;
  const previous = raft.configurations.at(-2)?.configuration;
  return (previous && kindIn(previous, raft.id)) ?? kind;
}

function kindIn(configuration: Configuration, id: MemberId): Member['kind'] | null {
  if (isVoter(configuration, id)) return 'voter';
  return findMember(configuration, id)?.kind ?? null;
}

export function trace(raft: Raft, event: RaftEvent): void {
  raft.effects.push({ type: 'trace', event });
}

/** Queues a message to be sent at the end of this turn. `rules.durableBefore` decides which writes it waits for. */
export function send(raft: Raft, message: RaftMessage): void {
  raft.outbox.push({ message, chunkBytes: null });
}

/** Queues a snapshot message without its data. The driver reads the chunk from storage before it sends the message. */
export function sendStored(raft: Raft, message: Omit<SnapshotRequest, 'part'>, chunkBytes: number): void {
  raft.outbox.push({ message, chunkBytes });
}

export function reject(raft: Raft, from: MemberId, what: string, reason: string): void {
  trace(raft, { kind: 'refused', what, from, reason });
}

/**
 * Records in the trace that a message from a non-member was rejected. A full cluster records nothing, because such
 * messages are expected there: they may come from a former observer of this server.
 */
export function rejectStranger(raft: Raft, from: MemberId, what: string): void {
  if (!isFull(raft)) reject(raft, from, what, 'it is not a member');
}

export function resetElectionTimer(raft: Raft): void {
  const [min, max] = raft.election.timeoutRange;
  raft.election.elapsedTicks = 0;
  raft.election.timeoutTicks = nextInteger(raft.random, min, max);
}

export function setRole(raft: Raft, role: RaftRole): void {
  if (raft.role === role) return;
  raft.role = role;
  trace(raft, { kind: 'role', role, term: raft.term });
}

export function setLeader(raft: Raft, leader: MemberId | null): void {
  if (raft.leader === leader) return;
  raft.leader = leader;
  trace(raft, { kind: 'leader', leader, term: raft.term });
}

/** Stops following the parent, because this observer has become a member or has lost the parent. */
export function leaveParent(raft: Raft): void {
  if (raft.observers.parent === null) return;
  raft.observers.parent = null;
  setLeader(raft, null);
}

/** Records that a client needs this entry, so that an observer requests it from its parent immediately. */
export function needEntry(raft: Raft, index: number): void {
  const { parent } = raft.observers;
  if (parent !== null) parent.neededIndex = Math.max(parent.neededIndex, index);
}

/** Whether the cluster has as many members as it can have. */
export function isFull(raft: Raft): boolean {
  const { members } = configurationInForce(raft).configuration;
  return members.length >= (raft.options.maxMembers ?? MAX_MEMBERS);
}

/** Makes this server a follower. If `term` is newer than its own, it adopts that term and clears its vote (§5.1). */
export function becomeFollower(raft: Raft, term: number, leader: MemberId | null): void {
  if (term > raft.term) {
    raft.term = term;
    raft.votedFor = null;
  }
  if (raft.role !== 'follower') resetElectionTimer(raft);
  setRole(raft, 'follower');
  setLeader(raft, leader);
  raft.election.votes = [];
  raft.leadership = null;
}

/**
 * Filters finished requests out of `waiting`, but only if the list is more than twice as long as the number of pending
 * requests. This keeps the amortized cost per request constant, even if thousands time out together.
 */
export function stillPending({ requests }: Raft, waiting: RequestId[]): RequestId[] {
  return waiting.length > 2 * requests.size ? waiting.filter((request) => requests.has(request)) : waiting;
}

/** Registers a client to receive its result once its `count` entries, which end at `lastIndex`, are committed. */
export function waitFor(raft: Raft, lastIndex: number, origin: Origin, count = 1): void {
  const waiter = { term: raft.term, origin, ...(count > 1 && { batch: { lastIndex, replies: [] } }) };
  addWaiter(raft, lastIndex + 1 - count, waiter);
}

export function addWaiter({ waiters }: Raft, index: number, waiter: Waiter): void {
  const present = waiters.get(index);
  if (present === undefined) waiters.set(index, [waiter]);
  else present.push(waiter);
}

/**
 * Sends the result to the client, or to the node that forwarded the request. If the request has already ended, the
 * result is dropped. A failure becomes `unknown` if another attempt may still succeed.
 */
export function respond(raft: Raft, origin: Origin, result: OperationResult): void {
  if (origin.node !== raft.id) {
    const { request, attempt } = origin;
    const envelope = { from: raft.id, to: origin.node, term: raft.term };
    send(raft, { type: 'forwardResponse', ...envelope, request, attempt, result });
    return;
  }
  const pending = raft.requests.get(origin.request);
  if (pending === undefined) return;
  raft.requests.delete(origin.request);
  const isDoubtful = pending.isUncertain && result.outcome === 'failed';
  const told = isDoubtful ? { ...result, outcome: 'unknown' as const } : result;
  raft.effects.push({ type: 'reply', request: origin.request, result: told });
}
