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
 * The client that waits for a response. `node` is the member that received its request: this one, or one that
 * forwarded it.
 */
export interface Origin {
  readonly node: MemberId;
  readonly request: RequestId;
  /**
   * How often the operation was handed to a leader, this time included. 0 for reads and for responses that need no
   * leader.
   */
  readonly attempt: number;
}

/** How far an operation of this node's own clients has got. */
export type RequestStage =
  | { readonly kind: 'queued'; readonly notBeforeTick: number }
  /**
   * Sent to another server. `graceTicks` extends the retry timeout if large commands were in flight when it expired.
   * `isGuess` is true if the operation was sent before a leader was known.
   */
  | {
      readonly kind: 'forwarded';
      readonly to: MemberId;
      readonly atTick: number;
      graceTicks?: number;
      isGuess?: true;
    }
  /** This node accepted the operation as leader, or the operation is a read whose batch waits for its read index. */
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
   * How often the operation was handed to a leader. While this is 0 and the stage is `queued`, it is certain not to
   * happen.
   */
  attempts: number;
  /** True if an earlier attempt or a duplicate may still succeed, so a failure must be reported as `unknown`. */
  isUncertain: boolean;
  readonly reportsLoss?: boolean;
}

/** A client that is waiting to learn whether the entry it appended in `term` gets committed. */
export interface Waiter {
  readonly term: number;
  readonly origin: Origin;
  /** Present for a batch, whose waiter moves from entry to entry and collects the replies. */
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
  /** The last requested change added a voter. This leader keeps that voter, even if the number of voters is even. */
  promotedOnRequest: boolean;
  /** The newest ReadIndex round (dissertation §6.4). */
  readRound: number;
  /** The newest round that a quorum has confirmed. */
  confirmedRound: number;
  /** The read index when the newest round began. */
  roundReadIndex: number;
  /** Each member's batch that the current round confirms. */
  roundReads: Map<MemberId, RequestId>;
  /** Each member's newest batch that waits for the next round. */
  waitingReads: Map<MemberId, RequestId>;
  /** Each member's confirmed batch whose read index this leader has not committed yet. */
  readonly heldReads: Map<MemberId, { readonly batch: RequestId; readonly readIndex: number }>;
  /** Each follower's forwarded commands, which get a commit offer once the leader has stored them (`offers.ts`). */
  readonly unoffered: Map<MemberId, Placement[]>;
  /** The highest index in any offer. A follower may have committed up to it. */
  offeredIndex: number;
  /** How often this leader has made an offer to all voters in this tick. */
  offerRounds: number;
}

/** A leadership transfer that this node began as leader (dissertation §3.10). It outlives the leadership. */
export interface Transfer {
  readonly to: MemberId;
  readonly origin: Origin;
  readonly term: number;
  readonly deadlineTick: number;
  /** The target was told to campaign, so the transfer may succeed even if it times out. */
  isSent: boolean;
}

/** An election that starts before the timeout. It ends at `untilTick`, in a new term, or once a leader is known. */
export interface EarlyElection {
  readonly term: number;
  readonly untilTick: number;
  /** When this server next asks for pre-votes. */
  askAtTick: number;
}

/** A batch that was handed to the driver and is not durable yet. */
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

/** The server from which this one gets the log as an observer (`observer.ts`). */
export interface Parent {
  readonly id: MemberId;
  route: Route;
  heardAtTick: number;
  askedAtTick: number;
  /** Clients wait for the entries up to this one. The parent was asked for those up to `askedIndex`. */
  neededIndex: number;
  askedIndex: number;
}

/** An observer that gets the log from this server (`children.ts`). */
export interface Child {
  /** The observer has all committed entries up to this one. */
  index: number;
  /** The observer waits for further entries. False: it is still storing those that it was sent. */
  isWaiting: boolean;
  /** The observer gets a response in this turn, even if nothing is new. */
  isAsking: boolean;
  heardAtTick: number;
  suppliedAtTick: number;
  /** Before this tick, the last message to the observer may still be in flight (`retry.ts`). */
  retryAtTick: number;
  /** The tick at which this server last asked the leader to make the observer a member. */
  proposedAtTick: number;
  /** The observer lacks compacted entries, and has the first `receivedBytes` of this snapshot. */
  transfer: { readonly snapshot: HeldSnapshot; receivedBytes: number } | null;
}

/** A message of this turn. `chunkBytes`: the size of the chunk that the storage adds to it. */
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
  /** The shortest and the longest election timeout. They follow the round trips to the voters (`pace.ts`). */
  timeoutRange: readonly [number, number];
  /** The current timeout, drawn from `timeoutRange`. */
  timeoutTicks: number;
  elapsedTicks: number;
  leaderHeardAtTick: number;
}

/** This server's own place in the cluster (`membership.ts`). */
interface Membership {
  /** The leader or the committed log said that this server is no longer a member. */
  isRemoved: boolean;
  /** Why the leader does not add this server, and when it said so. */
  joinRejection: { readonly reason: string; readonly atTick: number } | null;
  /** The servers to which a link is open. */
  linked: readonly MemberId[];
}

/** The cluster versions that this server knows (`cluster-versions.ts`). */
interface Versions {
  /** The upgrades in the snapshot and the log, oldest first. Empty: the cluster has the first version. */
  history: KnownVersion[];
  /** The highest version that each other server has announced. */
  readonly ofMembers: Map<MemberId, number>;
  /** The servers that have announced that they read forwarded batches. */
  readonly batchReaders: Set<MemberId>;
}

/** This server's place in the tree that supplies observers with the log. */
interface Observers {
  /** The servers that have announced that they supply observers. */
  readonly suppliers: Set<MemberId>;
  /** Null: this server is a member, or has found no parent. */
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
  /** The last index of any batch whose first entry was delivered. Clients need the replies up to this index. */
  wantedIndex: number;
}

/** The snapshots that this server takes or receives (`snapshots.ts`, `snapshot-receiver.ts`). */
interface Snapshots {
  /** The snapshot that the state machine is taking. Its size and checksum are not known yet. */
  inFlight: Omit<SnapshotMetadata, 'bytes' | 'checksum'> | null;
  /** A snapshot is due, whatever the thresholds are. */
  isWanted: boolean;
  /** The storage had no space for the snapshot at this index. The next one is due after as many entries as usual. */
  failedIndex: number;
  incoming: IncomingSnapshot | null;
}

/** The batches that were handed to the driver's storage. Each has a sequence number. */
interface Disk {
  /** The last entry that is durable here, as far as the driver has reported. */
  durableIndex: number;
  /** The newest batch. */
  lastSequence: number;
  /** The newest batch that is durable. */
  durableSequence: number;
  /**
   * The newest batch that changed the term or vote, or that contains a sole voter's handover. Outgoing messages and a
   * leader's commits wait until it is durable.
   */
  termSequence: number;
  /** The batch that carried the snapshot. 0: it was stored before this server started. */
  snapshotSequence: number;
  writes: WriteInFlight[];
  writtenHardState: HardState;
  /** The disk of some member has hardly any space left, so commands that need more are rejected. */
  isShort: boolean;
}

/** The changes that the next batch carries to the storage. */
interface Unwritten {
  /** The first entry that no batch has carried yet. */
  from: number;
  /** True if the current snapshot has not been handed to storage yet. */
  snapshot: boolean;
  /** The storage may delete the entries up to this one. Null: none. */
  compactTo: number | null;
  /** The storage must remove the entries from this one on. Null: none. */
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
  /** Stands for the compacted part of the log. Null: nothing is compacted. */
  snapshot: HeldSnapshot | null;
  /** The configurations in the snapshot and the log, oldest first. The last one is in force (dissertation §4.1). */
  configurations: KnownConfiguration[];

  // Leadership.
  role: RaftRole;
  leader: MemberId | null;
  readonly election: Election;
  /** Null: this server does not lead. */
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
  /** Log time. It is never behind any command in the log, and advances with each tick while this server leads. */
  logTimeMs: number;
  /**
   * The last log index when this follower was last quiescent, and the tick of its last response then. Absent if it
   * never was.
   */
  lastRest?: { readonly index: number; readonly tick: number };

  // Clients.
  readonly requests: IntegerMap<PendingRequest>;
  /** Queued operations, without reads. Some may have ended meanwhile. */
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
    versions: { history: storedVersions(stored), ofMembers: new Map(), batchReaders: new Set() },
    observers: { suppliers: new Set(), parent: null, children: new Map() },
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

/** The configuration in force. Index 0: there is none. */
export function configurationInForce({ configurations }: Pick<Raft, 'configurations'>): KnownConfiguration {
  return configurations.at(-1) ?? NO_CONFIGURATION;
}

/** The newest configuration at or before entry `upTo`. Index 0: there is none. */
export function configurationUpTo(
  { configurations }: Pick<Raft, 'configurations'>,
  upTo: number,
): KnownConfiguration {
  return configurations.findLast(({ index }) => index <= upTo) ?? NO_CONFIGURATION;
}

/** The last index that the snapshot covers. 0: there is no snapshot. */
export function snapshotIndex(raft: Raft): number {
  return raft.snapshot?.metadata.index ?? 0;
}

/** A leader that transfers its leadership accepts no new operations (dissertation §3.10). */
export function isTransferring(raft: Raft): boolean {
  return raft.transfer?.term === raft.term;
}

/**
 * Whether this server is a voter or a learner. Null: it is not a member. If an uncommitted configuration leaves it out or
 * takes its vote, it keeps its previous kind: its log may be the one that has to win the election (dissertation §4.2.2).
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

/** Queues a message of this turn. `rules.durableBefore` says what must be durable first. */
export function send(raft: Raft, message: RaftMessage): void {
  raft.outbox.push({ message, chunkBytes: null });
}

/** Queues a chunk of a snapshot that only the storage has. */
export function sendStored(raft: Raft, message: Omit<SnapshotRequest, 'part'>, chunkBytes: number): void {
  raft.outbox.push({ message, chunkBytes });
}

export function reject(raft: Raft, from: MemberId, what: string, reason: string): void {
  trace(raft, { kind: 'refused', what, from, reason });
}

/**
 * Rejects a message of a server that is not a member. In a full cluster this is not traced, because a former observer
 * may still send messages.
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

/** §5.1: a newer term makes any server a follower that has not voted yet. */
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
 * Removes finished requests from `waiting`, but only once they may be more than half of it. So the cost of each request
 * stays constant, even if thousands time out together.
 */
export function stillPending({ requests }: Raft, waiting: RequestId[]): RequestId[] {
  return waiting.length > 2 * requests.size ? waiting.filter((request) => requests.has(request)) : waiting;
}

/** The client gets its result once `count` entries of the current term, up to `lastIndex`, are committed. */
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
