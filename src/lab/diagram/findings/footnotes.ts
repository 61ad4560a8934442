import { hasLog } from '../../../harness/cluster/algorithms.ts';
import { cellAt } from '../../model/cells.ts';
import { isInPreVote, type ClientCall, type LiveNode, type PageView } from '../../model/view.ts';
import { leadersAmong } from '../../playback/members.ts';
import type { Figure } from '../layout/places.ts';
import type { DrawnLink } from '../layout/links.ts';

/** A behaviour that the Raft paper does not have, and the member that shows it. */
export interface Extension {
  readonly kind: 'commitOffer' | 'parallelWrite' | 'checkQuorum' | 'storedCommit' | 'preVote' | 'forwarding';
  readonly name: string;
}

interface Scene {
  readonly figures: readonly Figure[];
  readonly newestCall: ClientCall | undefined;
  /** Whether the leader cannot reach a majority while its timers are running. */
  readonly isStranded: boolean;
}

/** The most surprising extension currently visible on the stage, or null if there is none. */
export function extensionIn({ figures, newestCall, isStranded }: Scene): Extension | null {
  const running = figures.filter(({ state }) => state === 'running');
  const [leader] = leadersAmong(running);
  const ofLeader = leader?.live ?? null;
  const isWaitingWrite =
    newestCall?.kind === 'write' && hasLog(newestCall.algorithm) && newestCall.answer === null;
  const checks: [Extension['kind'], (node: LiveNode, name: string) => boolean][] = [
    ['commitOffer', (node) => ofLeader !== null && commitsBefore(node, ofLeader)],
    [
      'parallelWrite',
      ({ detail }) => detail.progress.some(({ matchIndex }) => matchIndex > detail.log.durableIndex),
    ],
    ['preVote', isInPreVote],
    ['checkQuorum', (node) => isStranded && node === ofLeader],
    [
      'storedCommit',
      ({ detail }) => leader === undefined && detail.restored !== undefined && detail.log.commitIndex > 0,
    ],
    [
      'forwarding',
      (node, name) => isWaitingWrite && newestCall.at === name && ofLeader !== null && node.role !== 'leader',
    ],
  ];
  for (const [kind, isShownBy] of checks) {
    const found = running.find(({ live, name }) => live !== null && isShownBy(live, name));
    if (found !== undefined) return { kind, name: found.name };
  }
  return null;
}

/**
 * Whether a follower has committed an entry before its leader. Only the leader's own term counts, because even in the
 * paper a follower can know of older commits before a new leader does. The leader's report must be at least as recent
 * as the follower's, because real tabs report at different times.
 */
function commitsBefore({ at, detail: { log } }: LiveNode, leader: LiveNode): boolean {
  const isAhead = log.commitIndex > leader.detail.log.commitIndex;
  return isAhead && cellAt(log, log.commitIndex).term === leader.term && leader.at >= at;
}

export type LinkTransport =
  | { readonly kind: 'webrtc' }
  /** This member's browser lacks WebRTC, or has it turned off. */
  | { readonly kind: 'unsupported'; readonly name: string }
  /** The link uses a fallback path, although neither end is known to lack WebRTC. */
  | { readonly kind: 'local' | 'server'; readonly ends: DrawnLink['ends'] };

/** Reports that all links use WebRTC, or explains the first link that does not. Null if no link's path is known. */
export function transportOf(links: readonly DrawnLink[], states: PageView['nodes']): LinkTransport | null {
  for (const { path, ends } of links) {
    if (path !== 'local' && path !== 'server') continue;
    const lacking = states.find(({ name, direct }) => direct === null && ends.includes(name));
    return lacking === undefined ? { kind: path, ends } : { kind: 'unsupported', name: lacking.name };
  }
  return links.some(({ path }) => path !== null) ? { kind: 'webrtc' } : null;
}
