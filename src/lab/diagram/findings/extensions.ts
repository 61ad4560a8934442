import { cellAt } from '../../model/cells.ts';
import { isInPreVote, type ClientCall, type LiveNode } from '../../model/view.ts';
import { leadersAmong, type Figure } from '../layout/figures.ts';

/** A behaviour that the Raft paper does not have, and the member that shows it. */
export interface Extension {
  readonly kind: 'commitOffer' | 'parallelWrite' | 'checkQuorum' | 'storedCommit' | 'preVote' | 'forwarding';
  readonly name: string;
}

interface Scene {
  readonly figures: readonly Figure[];
  readonly newestCall: ClientCall | undefined;
  /** The leader reaches no majority, and its timers are running. */
  readonly isStranded: boolean;
}

/** The most surprising extension that the stage shows now. Null: it shows none. */
export function extensionIn({ figures, newestCall, isStranded }: Scene): Extension | null {
  const running = figures.filter(({ state }) => state === 'running');
  const [leader] = leadersAmong(running);
  const ofLeader = leader?.live ?? null;
  const isWaitingWrite =
    newestCall?.algorithm === 'raft' && newestCall.kind === 'write' && newestCall.answer === null;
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
 * In the paper too, a follower may know of older terms' commits before a new leader does. And real tabs report in turn,
 * so an older report of the leader proves nothing.
 */
function commitsBefore({ at, detail: { log } }: LiveNode, leader: LiveNode): boolean {
  const isAhead = log.commitIndex > leader.detail.log.commitIndex;
  return isAhead && cellAt(log, log.commitIndex).term === leader.term && leader.at >= at;
}
