import { OFFER_VERSION } from '../common/cluster-version.ts';
import { versionInForce, versionOf } from './cluster-versions.ts';
import { MAX_PLACEMENTS, type CommitOffer } from './message.ts';
import { configurationInForce, send, waitFor, type Leadership, type Origin, type Raft } from './state.ts';

/**
 * A follower commits its own commands without the second round trip, where it forms a quorum with the leader
 * (docs/decisions/0054). The leader still counts acknowledgements and responds, so a lost offer costs only that time.
 */

// ── The leader ──────────────────────────────────────────────────────────────────────────────────

/** The leader has appended a forwarded command. */
export function planOffer(raft: Raft, { unoffered }: Leadership, origin: Origin, index: number): void {
  const { node, request, attempt } = origin;
  if (raft.options.offersCommit !== true) return;
  if (Math.min(versionInForce(raft), versionOf(raft, node)) < OFFER_VERSION) return;
  const placements = unoffered.get(node) ?? [];
  if (placements.length < MAX_PLACEMENTS) placements.push({ request, attempt, index });
  unoffered.set(node, placements);
}

/** Runs at the end of each leader's turn. */
export function sendOffers(raft: Raft, leadership: Leadership): void {
  if (leadership.unoffered.size === 0) return;
  const { id: from, term, commitIndex, rules } = raft;
  const { index: configurationIndex, configuration } = configurationInForce(raft);
  const stored = rules.offeredIndex(raft.disk.durableIndex, raft.log.lastIndex);
  for (const [to, planned] of leadership.unoffered) {
    const later = planned.filter(({ index }) => index > stored);
    if (later.length === 0) leadership.unoffered.delete(to);
    else leadership.unoffered.set(to, later);
    const placements = planned.filter(({ index }) => index > commitIndex && index <= stored);
    const storedIndex = placements.at(-1)?.index;
    // The leader commits each configuration itself, because it acts on that.
    if (storedIndex === undefined || configurationIndex > commitIndex) continue;
    if (!rules.isQuorumOfTwo(configuration, from, to)) continue;
    leadership.offeredIndex = Math.max(leadership.offeredIndex, storedIndex);
    send(raft, { type: 'commitOffer', from, to, term, storedIndex, placements });
  }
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
