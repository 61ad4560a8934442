import { OFFER_VERSION } from '../common/cluster-version.ts';
import type { MemberId } from '../common/ids.ts';
import { versionInForce, versionOf } from './cluster-versions.ts';
import { voters } from './configuration.ts';
import { MAX_PLACEMENTS, type CommitOffer } from './message.ts';
import { configurationInForce, send, waitFor, type Leadership, type Origin, type Raft } from './state.ts';

/**
 * Commit offers save a round trip: a follower that forms a quorum with the leader commits entries as soon as both have
 * stored them (docs/decisions/consensus.md). The leader still commits and responds as usual, so losing an offer only
 * costs that round trip.
 */

/**
 * The maximum number of offer broadcasts per tick. By default that is 60 a second, a typical screen refresh rate. More
 * would only reduce throughput.
 */
const MAX_OFFER_ROUNDS = 3;

// ── The leader ──────────────────────────────────────────────────────────────────────────────────

/** Records the index of a forwarded command, so that its sender gets a commit offer once the entry is durable. */
export function planOffer(raft: Raft, { unoffered }: Leadership, origin: Origin, index: number): void {
  const { node, request, attempt } = origin;
  if (!readsOffers(raft, node)) return;
  const placements = unoffered.get(node) ?? [];
  if (placements.length < MAX_PLACEMENTS) placements.push({ request, attempt, index });
  unoffered.set(node, placements);
}

/**
 * Records that entries wait in the queue of the member's link. Until it has acknowledged them, it gets offers only for
 * its own requests. Others would add a packet per entry to a full line, and later entries carry the commit index anyway.
 */
export function noteQueue({ leadership }: Raft, member: MemberId): void {
  const progress = leadership?.progress.get(member);
  if (progress !== undefined) progress.queuedIndex = progress.nextIndex - 1;
}

function hasQueue({ progress }: Leadership, id: MemberId): boolean {
  const known = progress.get(id);
  return known !== undefined && known.matchIndex < known.queuedIndex;
}

/** Sends the commit offers that are due. Runs at the end of each of the leader's turns. */
export function sendOffers(raft: Raft, leadership: Leadership): void {
  const stored = raft.rules.offeredIndex(raft.disk.durableIndex, raft.log.lastIndex);
  offerToWriters(raft, leadership, stored);
  if (raft.options.offersToAll === true) offerToVoters(raft, leadership, stored);
  if (raft.options.offersCommitted === true) offerCommitted(raft, leadership);
}

function offerToWriters(raft: Raft, leadership: Leadership, stored: number): void {
  for (const [to, planned] of leadership.unoffered) {
    const later = planned.filter(({ index }) => index > stored);
    if (later.length === 0) leadership.unoffered.delete(to);
    else leadership.unoffered.set(to, later);
    const placements = planned.filter(({ index }) => index > raft.commitIndex && index <= stored);
    const storedIndex = placements.at(-1)?.index;
    if (storedIndex !== undefined && mayOffer(raft, to))
      sendOffer(raft, leadership, { to, storedIndex, placements });
  }
}

function offerToVoters(raft: Raft, leadership: Leadership, stored: number): void {
  if (leadership.offerRounds >= MAX_OFFER_ROUNDS) return;
  if (!raft.rules.mayCommit(stored, raft.log.termAt(stored), raft.commitIndex, raft.term)) return;
  const receivers = voters(configurationInForce(raft).configuration).filter(
    (id) =>
      lacksOffer(leadership, id, stored) &&
      !hasQueue(leadership, id) &&
      canUseOffer(raft, leadership, id, stored),
  );
  for (const to of receivers) sendOffer(raft, leadership, { to, storedIndex: stored, placements: [] });
  if (receivers.length > 0) leadership.offerRounds += 1;
}

/**
 * Offers already committed entries to members that cannot form a two-server quorum with the leader, such as learners or
 * one of five voters. They then learn the commit index without waiting for an acknowledgement round trip or a tick.
 * Idle learners in a large cluster get the offer with their next batch of entries.
 */
function offerCommitted(raft: Raft, leadership: Leadership): void {
  const { commitIndex } = raft;
  if (leadership.offerRounds >= MAX_OFFER_ROUNDS || raft.log.termAt(commitIndex) !== raft.term) return;
  let hasSent = false;
  for (const [to, progress] of leadership.progress) {
    const isTold = Math.max(progress.commitIndexSent, progress.offeredIndex) >= commitIndex;
    if (isTold || progress.nextIndex <= commitIndex) continue;
    if (hasQueue(leadership, to) || !readsOffers(raft, to)) continue;
    sendOffer(raft, leadership, { to, storedIndex: commitIndex, placements: [] });
    hasSent = true;
  }
  if (hasSent) leadership.offerRounds += 1;
}

/**
 * Sends a member a commit offer up to `readIndex`, unless it already has one, so that it can complete its reads. The
 * leader has offered that index before, so it is already on the leader's disk. Returns false if the member cannot use
 * an offer, and must wait for the leader to commit.
 */
export function offerToReader(raft: Raft, leadership: Leadership, to: MemberId, readIndex: number): boolean {
  if (raft.options.offersToAll !== true || !canUseOffer(raft, leadership, to, readIndex)) return false;
  if (lacksOffer(leadership, to, readIndex))
    sendOffer(raft, leadership, { to, storedIndex: readIndex, placements: [] });
  return true;
}

function lacksOffer({ progress }: Leadership, id: MemberId, index: number): boolean {
  return (progress.get(id)?.offeredIndex ?? 0) < index;
}

/** Whether the member can commit `index` through an offer. It cannot if it has not been sent that entry yet. */
function canUseOffer(raft: Raft, leadership: Leadership, id: MemberId, index: number): boolean {
  const progress = leadership.progress.get(id);
  const isSent = progress !== undefined && progress.nextIndex > index;
  return isSent && readsOffers(raft, id) && mayOffer(raft, id);
}

function readsOffers(raft: Raft, id: MemberId): boolean {
  return Math.min(versionInForce(raft), versionOf(raft, id)) >= OFFER_VERSION;
}

function mayOffer(raft: Raft, to: MemberId): boolean {
  const { index, configuration } = configurationInForce(raft);
  // Make no offers while a configuration is uncommitted. The leader must commit it first, to act on the change.
  return index <= raft.commitIndex && raft.rules.isQuorumOfTwo(configuration, raft.id, to);
}

function sendOffer(
  raft: Raft,
  leadership: Leadership,
  { to, storedIndex, placements }: Pick<CommitOffer, 'to' | 'storedIndex' | 'placements'>,
): void {
  const progress = leadership.progress.get(to);
  if (progress !== undefined) progress.offeredIndex = storedIndex;
  leadership.offeredIndex = raft.rules.highestOffer(leadership.offeredIndex, storedIndex);
  send(raft, { type: 'commitOffer', from: raft.id, to, term: raft.term, storedIndex, placements });
}

// ── The follower ────────────────────────────────────────────────────────────────────────────────

export function handleCommitOffer(raft: Raft, { from, term, storedIndex, placements }: CommitOffer): void {
  if (term !== raft.term || from !== raft.leader) return;
  const earlier = raft.offer?.term === term ? raft.offer.storedIndex : 0;
  raft.offer = { term, storedIndex: Math.max(earlier, storedIndex) };
  for (const { request, attempt, index } of placements) {
    const operation = raft.requests.get(request)?.operation;
    if (operation?.kind !== 'command') continue;
    const count = 1 + (operation.more?.length ?? 0);
    if (index - count >= raft.delivered.index)
      waitFor(raft, index, { node: raft.id, request, attempt }, count);
  }
}

/**
 * Commits the offered entries that this follower has stored. Runs at the end of each follower's turn. An offer is valid
 * only in the term in which it was made.
 */
export function commitOffered(raft: Raft): void {
  const { offer, rules, log } = raft;
  if (offer === null) return;
  if (offer.term !== raft.term || offer.storedIndex <= raft.commitIndex) {
    raft.offer = null;
    return;
  }
  const both = rules.storedByBoth(offer.storedIndex, raft.disk.durableIndex, log.lastIndex);
  // If this entry has the current term, the log matches the leader's up to it (Log Matching).
  if (rules.mayCommit(both, log.termAt(both), raft.commitIndex, raft.term)) raft.commitIndex = both;
}
