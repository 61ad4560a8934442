import { OFFER_VERSION } from '../common/cluster-version.ts';
import type { MemberId } from '../common/ids.ts';
import { versionInForce, versionOf } from './cluster-versions.ts';
import { voters } from './configuration.ts';
import { MAX_PLACEMENTS, type CommitOffer } from './message.ts';
import { configurationInForce, send, waitFor, type Leadership, type Origin, type Raft } from './state.ts';

/**
 * A follower commits entries without the second round trip, where it forms a quorum with the leader
 * (docs/decisions/commits.md). The leader still counts acknowledgements and responds, so a lost offer costs only that time.
 */

/**
 * How often in one tick the leader makes an offer to all voters. By default that is 60 times a second, as often as a screen
 * changes. More offers would only cost throughput.
 */
const MAX_OFFER_ROUNDS = 3;

// ── The leader ──────────────────────────────────────────────────────────────────────────────────

/** The leader has appended a forwarded command. */
export function planOffer(raft: Raft, { unoffered }: Leadership, origin: Origin, index: number): void {
  const { node, request, attempt } = origin;
  if (raft.options.offersCommit !== true || !readsOffers(raft, node)) return;
  const placements = unoffered.get(node) ?? [];
  if (placements.length < MAX_PLACEMENTS) placements.push({ request, attempt, index });
  unoffered.set(node, placements);
}

/** Runs at the end of each leader's turn. */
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
    (id) => lacksOffer(leadership, id, stored) && canUseOffer(raft, leadership, id, stored),
  );
  for (const to of receivers) sendOffer(raft, leadership, { to, storedIndex: stored, placements: [] });
  if (receivers.length > 0) leadership.offerRounds += 1;
}

/**
 * A learner, or one of five voters, forms no quorum with the leader. It gets an offer of what is committed already, so that
 * it waits neither for its own response nor for a tick. Idle learners of a large cluster get it with their batch.
 */
function offerCommitted(raft: Raft, leadership: Leadership): void {
  const { commitIndex } = raft;
  if (leadership.offerRounds >= MAX_OFFER_ROUNDS || raft.log.termAt(commitIndex) !== raft.term) return;
  let hasSent = false;
  for (const [to, progress] of leadership.progress) {
    const isTold = Math.max(progress.commitIndexSent, progress.offeredIndex) >= commitIndex;
    if (isTold || progress.nextIndex <= commitIndex || !readsOffers(raft, to)) continue;
    sendOffer(raft, leadership, { to, storedIndex: commitIndex, placements: [] });
    hasSent = true;
  }
  if (hasSent) leadership.offerRounds += 1;
}

/**
 * Lets a reader commit its read index itself. That index is from an earlier offer, so this leader stores it. False: the
 * reader has to wait for this leader's commit.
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

/** An offer is of no use to a follower that lags or is gone, because it was not sent the entries. */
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
  // The leader commits each configuration itself, because it acts on that.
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

/** Runs at the end of each follower's turn. An offer ends with its term. */
export function commitOffered(raft: Raft): void {
  const { offer, rules, log } = raft;
  if (offer === null) return;
  if (offer.term !== raft.term || offer.storedIndex <= raft.commitIndex) {
    raft.offer = null;
    return;
  }
  const both = rules.storedByBoth(offer.storedIndex, raft.disk.durableIndex, log.lastIndex);
  // An entry of the current term is the leader's, and so are all before it (Log Matching).
  if (rules.mayCommit(both, log.termAt(both), raft.commitIndex, raft.term)) raft.commitIndex = both;
}
