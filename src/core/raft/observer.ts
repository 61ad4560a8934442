import type { MemberId } from '../common/ids.ts';
import { findMember } from './configuration.ts';
import { MAX_ANCESTORS } from './log-entry.ts';
import { sendJoinRequest, wantsToJoin } from './membership.ts';
import type { AppendRequest, Route, SnapshotRequest } from './message.ts';
import { contradictsCommitted, respondAccepted, takeEntries } from './replication.ts';
import { receiveChunk } from './snapshot-receiver.ts';
import {
  becomeFollower,
  configurationUpTo,
  leaveParent,
  reject,
  resetElectionTimer,
  send,
  type Parent,
  type Raft,
} from './state.ts';

/**
 * An observer is a server that cannot join because the cluster has reached its member limit
 * (docs/decisions/membership.md). It gets committed entries and snapshots from a parent, and forwards its
 * operations to the parent as a follower does to the leader. It has no vote and counts towards no quorum.
 */

/** Handles entries or a chunk from a parent. The first server that sends any becomes the parent. */
export function handleSupply(raft: Raft, message: AppendRequest | SnapshotRequest, route: Route): void {
  if (!followParent(raft, message, route)) return;
  if (message.type === 'snapshotRequest') receiveChunk(raft, message);
  else takeCommitted(raft, message);
  const { configuration } = configurationUpTo(raft, raft.commitIndex);
  // If this server has become a member, leave the parent, because the leader now sends it the log directly.
  if (findMember(configuration, raft.id) !== null) leaveParent(raft);
}

function followParent(raft: Raft, message: AppendRequest | SnapshotRequest, route: Route): boolean {
  const { from } = message;
  const isFree = raft.observers.parent === null && raft.leader === null && wantsToJoin(raft);
  if (raft.observers.parent?.id !== from && !isFree) {
    decline(raft, from);
    return false;
  }
  // Leave the parent if the chain of parents has a cycle or is too long.
  if (route.ancestors.includes(raft.id) || route.ancestors.length > MAX_ANCESTORS) {
    leaveParent(raft);
    return false;
  }
  const { ticks } = raft;
  raft.observers.parent ??= {
    id: from,
    route,
    heardAtTick: ticks,
    askedAtTick: ticks,
    neededIndex: 0,
    askedIndex: 0,
  };
  raft.observers.parent.route = route;
  raft.observers.parent.heardAtTick = ticks;
  becomeFollower(raft, Math.max(raft.term, electedTerm(message, route)), route.leader === null ? null : from);
  resetElectionTimer(raft);
  return true;
}

/**
 * Returns the term that an observer should adopt: the latest one known to have had a leader. The parent's own term may
 * be higher after a failed election. If the observer adopted and spread that term, it would depose the leader.
 */
function electedTerm(message: AppendRequest | SnapshotRequest, { leader }: Route): number {
  if (leader !== null) return message.term;
  return message.type === 'snapshotRequest' ? message.metadata.term : (message.entries.at(-1)?.term ?? 0);
}

/** Declines a server's offer to be this observer's parent, which frees that server to supply another observer. */
function decline(raft: Raft, to: MemberId): void {
  if (raft.term === 0) return; // without a known term, it can send no response
  const result = { kind: 'rejected', prevIndex: 0, hintIndex: 0, hintTerm: 0 } as const;
  send(raft, { type: 'appendResponse', from: raft.id, to, term: raft.term, result });
}

function takeCommitted(raft: Raft, message: AppendRequest): void {
  const { from, type, prevIndex, entries } = message;
  // Ignore keep-alives, and entries that would leave a gap because they were sent before this server restarted.
  if (entries.length === 0 || prevIndex > raft.commitIndex) return;
  if (contradictsCommitted(raft, message)) {
    reject(raft, from, type, 'it contradicts committed entries');
    return;
  }
  takeEntries(raft, entries);
  raft.commitIndex = Math.max(raft.commitIndex, prevIndex + entries.length);
  respondAccepted(raft, from, raft.commitIndex);
}

/** Polls the parent periodically, which also serves as a keep-alive. Drops a parent that is silent. */
export function tickObserver(raft: Raft): void {
  const { ticks, options } = raft;
  const { parent } = raft.observers;
  if (parent === null) return;
  if (ticks - parent.heardAtTick > raft.election.timeoutRange[1]) {
    leaveParent(raft);
    return;
  }
  if (ticks - parent.askedAtTick >= options.joinTicks || parent.neededIndex > raft.commitIndex)
    ask(raft, parent);
}

/** Asks at once for an entry that a client waits for. Runs at the end of each turn. */
export function askForNeeded(raft: Raft): void {
  const { commitIndex } = raft;
  const { parent } = raft.observers;
  if (parent !== null && parent.neededIndex > Math.max(commitIndex, parent.askedIndex)) ask(raft, parent);
}

function ask(raft: Raft, parent: Parent): void {
  parent.askedAtTick = raft.ticks;
  parent.askedIndex = parent.neededIndex;
  sendJoinRequest(raft, parent.id);
}
