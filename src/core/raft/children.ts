import type { MemberId } from '../common/ids.ts';
import { findMember, isVoter } from './configuration.ts';
import type { Member } from './log-entry.ts';
import { HELD_BACK_MS, mostHeldBack } from './idle-learners.ts';
import { totalBytes } from './log.ts';
import { MAX_ANCESTORS } from './log-entry.ts';
import type { RaftMessage, Route, SnapshotResponse } from './message.ts';
import { retryTick } from './retry.ts';
import { sendChunk, snapshotToSend } from './snapshot-sender.ts';
import {
  configurationInForce,
  configurationUpTo,
  isFull,
  ownKind,
  send,
  type Child,
  type Raft,
} from './state.ts';

/**
 * The parent's side of the observer protocol (docs/decisions/membership.md). Any server can supply committed
 * entries to a few observers, called its children. It sends only on request, so it needs no timers for them.
 */

/** The maximum number of observers that one server supplies. */
export const MAX_CHILDREN = 8;
/** How many `joinTicks` periods a parent waits before it asks a full cluster again to admit an observer. */
const FULL_PAUSE = 20;

/** Handles a request from a non-member that has the committed entries up to `index`, and wants the next ones. */
export function hearObserver(raft: Raft, id: MemberId, index: number): void {
  const child = childOf(raft, id) ?? adopt(raft, id);
  if (child === null) return;
  child.heardAtTick = raft.ticks;
  if (index === child.index && !child.isWaiting && raft.ticks < child.retryAtTick) return;
  child.index = index;
  child.isWaiting = true;
  child.isAsking = true;
}

/**
 * Handles a response from one of this server's observers, and returns false for any other message. More data is sent
 * only if the response reports progress. Otherwise every duplicated response would start an endless exchange.
 */
export function hearChild(raft: Raft, message: RaftMessage): boolean {
  if (message.type !== 'appendResponse' && message.type !== 'snapshotResponse') return false;
  const child = childOf(raft, message.from);
  if (child === null) return false;
  child.heardAtTick = raft.ticks;
  if (message.type === 'snapshotResponse') hearReceived(child, message);
  else if (message.result.kind === 'accepted') hearAccepted(child, message.result.matchIndex);
  else raft.observers.children.delete(message.from); // the observer has another parent
  return true;
}

function hearAccepted(child: Child, matchIndex: number): void {
  if (matchIndex <= child.index) return;
  child.index = matchIndex;
  child.isWaiting = true;
}

function hearReceived(child: Child, { index, receivedBytes }: SnapshotResponse): void {
  const { transfer } = child;
  if (transfer?.snapshot.metadata.index !== index) return;
  child.isAsking ||= receivedBytes > transfer.receivedBytes;
  transfer.receivedBytes = receivedBytes;
}

/** Returns the state of this server's observer `id`. Null if there is none, or if it has become a member. */
function childOf(raft: Raft, id: MemberId): Child | null {
  const child = raft.observers.children.get(id) ?? null;
  if (child === null) return null;
  // When an observer becomes a member, a leader drops it as a child at once, because normal replication takes over. Any
  // other parent keeps sending entries until the observer has the configuration that adds it.
  const { configuration } =
    raft.leadership === null ? configurationUpTo(raft, child.index) : configurationInForce(raft);
  if (!raft.membership.isRemoved && findMember(configuration, id) === null) return child;
  raft.observers.children.delete(id);
  return null;
}

function adopt(raft: Raft, id: MemberId): Child | null {
  for (const [other, child] of raft.observers.children)
    if (isSilent(raft, child)) raft.observers.children.delete(other);
  const isMember = findMember(configurationInForce(raft).configuration, id) !== null;
  if (isMember || raft.membership.isRemoved || !isFull(raft) || !isSupplied(raft)) return null;
  if (raft.observers.children.size >= (raft.options.maxChildren ?? MAX_CHILDREN)) return null;
  const heardAtTick = raft.ticks;
  const suppliedAtTick = Number.NEGATIVE_INFINITY;
  const times = { heardAtTick, suppliedAtTick, retryAtTick: 0, proposedAtTick: raft.ticks };
  const child = { index: 0, isWaiting: true, isAsking: true, ...times, transfer: null };
  raft.observers.children.set(id, child);
  return child;
}

/**
 * Whether a join request from `id` should go on to the leader. Observers poll with join requests, so a parent passes on
 * only those of its first responsive observer, and rate-limits them unless the cluster is likely to admit a member.
 */
export function mayPropose(raft: Raft, id: MemberId): boolean {
  const { children } = raft.observers;
  const child = children.get(id);
  if (child === undefined) return true;
  const next = [...children.values()].find((each) => each === child || !isSilent(raft, each));
  const pauseTicks = expectsPlace(raft) ? 0 : FULL_PAUSE * raft.options.joinTicks;
  if (next !== child || raft.ticks - child.proposedAtTick < pauseTicks) return false;
  child.proposedAtTick = raft.ticks;
  return true;
}

/**
 * Whether the cluster is likely to admit another member. A full cluster can only replace an absent learner, and only
 * voters can detect one, because only they have links to all learners.
 */
function expectsPlace(raft: Raft): boolean {
  const { configuration } = configurationInForce(raft);
  const isAbsent = ({ id, kind }: Member): boolean =>
    kind === 'learner' && !raft.membership.linked.includes(id);
  return !isFull(raft) || (isVoter(configuration, raft.id) && configuration.members.some(isAbsent));
}

/** Whether the observer has been silent for so long that it must have given up on this parent. */
function isSilent(raft: Raft, { heardAtTick }: Child): boolean {
  const { ticks } = raft;
  const { timeoutRange } = raft.election;
  return heardAtTick < ticks - 2 * timeoutRange[1];
}

/**
 * Drops silent observers that were receiving a snapshot, to free its memory. Other silent observers are dropped only
 * when a new observer asks for entries.
 */
export function forgetSilent(raft: Raft): void {
  for (const [id, child] of raft.observers.children)
    if (child.transfer !== null && isSilent(raft, child)) raft.observers.children.delete(id);
}

/** Whether any observer is receiving a snapshot or waiting for delayed entries, so that ticks must not be deferred. */
export function haveChildrenToWait(raft: Raft): boolean {
  const last = lastIndexFor(raft);
  return [...raft.observers.children.values()].some(
    ({ transfer, isWaiting, index }) => transfer !== null || (isWaiting && index < last),
  );
}

/** Whether this server can be a parent: it is a member, or an observer that is not too deep in the tree. */
function isSupplied(raft: Raft): boolean {
  if (raft.observers.parent === null) return ownKind(raft) !== null;
  return routeOf(raft).ancestors.length <= MAX_ANCESTORS;
}

function routeOf(raft: Raft): Route {
  const { leader, id } = raft;
  const { parent } = raft.observers;
  if (parent === null) return { leader, ancestors: [] };
  return { leader: parent.route.leader, ancestors: [id, ...parent.route.ancestors] };
}

/** Sends each observer the entries or the chunk that it waits for. Runs at the end of each turn. */
export function supplyChildren(raft: Raft): void {
  if (raft.observers.children.size === 0) return;
  if (!isSupplied(raft)) raft.observers.children.clear();
  for (const id of [...raft.observers.children.keys()]) {
    const child = childOf(raft, id);
    if (child !== null && (child.isAsking || isDue(raft, child))) supply(raft, id, child);
  }
}

function lastIndexFor({ rules, commitIndex, log }: Raft): number {
  return rules.lastForObserver(log.lastIndex, commitIndex);
}

function isDue(raft: Raft, { index, isWaiting, suppliedAtTick }: Child): boolean {
  const { options, ticks } = raft;
  const count = lastIndexFor(raft) - index;
  if (!isWaiting || count <= 0) return false;
  if (count > mostHeldBack(options)) return true;
  return ticks - suppliedAtTick >= HELD_BACK_MS / options.tickMs;
}

function supply(raft: Raft, to: MemberId, child: Child): void {
  if (child.index >= (child.transfer?.snapshot.metadata.index ?? 0)) child.transfer = null;
  const last = lastIndexFor(raft);
  const prevTerm = raft.log.termAt(child.index);
  const isCompacted = child.index < last && prevTerm === null;
  if (isCompacted && child.transfer === null) {
    const snapshot = snapshotToSend(raft);
    // The snapshot is not stored yet. The next turn tries again.
    if (snapshot === null) return;
    child.transfer = { snapshot, receivedBytes: 0 };
  }
  child.isAsking = false;
  if (child.transfer !== null) {
    const { snapshot, receivedBytes } = child.transfer;
    // Send at least one byte. If the observer has everything but its response was lost, this makes it respond again.
    const offset = Math.min(receivedBytes, snapshot.metadata.bytes - 1);
    const end = sendChunk(raft, to, snapshot, offset, raft.options.maxAppendBytes, routeOf(raft));
    noteSupplied(raft, child, end - offset);
    return;
  }
  const { id: from, term, commitIndex, options } = raft;
  const following = child.index < last ? raft.log.batch(child.index + 1, options.maxAppendBytes) : [];
  const entries = following.filter(({ index }) => index <= last);
  const previous =
    entries.length === 0
      ? { prevIndex: 0, prevTerm: 0 }
      : { prevIndex: child.index, prevTerm: prevTerm ?? 0 };
  const route = routeOf(raft);
  send(raft, { type: 'appendRequest', from, to, term, ...previous, entries, commitIndex, route });
  if (entries.length > 0) noteSupplied(raft, child, totalBytes(entries));
}

function noteSupplied(raft: Raft, child: Child, bytes: number): void {
  child.isWaiting = false;
  child.suppliedAtTick = raft.ticks;
  child.retryAtTick = retryTick(raft, bytes);
}
