import type { Quorum } from '../../core/session/voting.ts';
import type { MemberView, NodeStatus, Role } from '../../node/contract/contract.ts';
import type { QuotaState } from '../../node/space/space.ts';
import type { SignalingState } from '../net/signaling-client.ts';
import {
  awaitsSilentSibling,
  describeOutage,
  isEssential,
  outageOf,
  type Outage,
  type Surroundings,
} from './outage.ts';
import { describeArrival, phaseOf, type MemberPhase } from '../supervisor/phase.ts';

/**
 * `starting`: the tab's storage is being opened. `joining`: the tab looks for the cluster, or waits to be added or for the cluster's time.
 * `ready`: a leader is known, and writes are possible. `no-quorum`: too few tabs are there for that. `removed`: the
 * cluster has removed this tab's member, and a new one is about to join. `stopped`: this tab's node cannot continue. `closed`: the cluster was closed,
 * left or deleted.
 */
export type Phase = 'starting' | 'joining' | 'ready' | 'no-quorum' | 'removed' | 'stopped' | 'closed';

export interface ClusterMember extends MemberView {
  /** Its browser is a keeper. It stays one while it is closed. */
  readonly isKeeper: boolean;
}

export interface ClusterStatus {
  /** `ready`: the tab can write. docs/troubleshooting.md explains the other phases. */
  readonly phase: Phase;
  /** A message for the user. Null: there is no problem. */
  readonly message: string | null;
  /** A leader can commit writes now. */
  readonly hasQuorum: boolean;
  /** Why writes are not possible, and which members must come back. Null unless the phase is `no-quorum`. */
  readonly outage: Outage | null;
  /** Closing this tab would stop the other browsers, so the app may warn its user. */
  readonly isEssential: boolean;
  /** There is no quorum, and another tab has started anew. `startAnew` joins it. */
  readonly hasSuccessor: boolean;
  /** The cluster exists twice, after `startAnew` or because a browser was restored or copied. The data may differ. */
  readonly isForked: boolean;
  /** What the cluster's founder chose. Null: this tab has not joined yet. */
  readonly quorum: Quorum | null;
  /** This tab's role in Raft, such as `leader` or `follower`. */
  readonly role: Role;
  /** This tab's name in the cluster, such as `A`. Null: it has none yet. */
  readonly name: string | null;
  /** The leader's name. */
  readonly leader: string | null;
  /** All members, also those whose tabs are closed. Guests are not among them. */
  readonly members: readonly ClusterMember[];
  /** The connection to the signaling server. `none`: the cluster was opened without one. */
  readonly signaling: 'connecting' | 'connected' | 'lost' | 'none';
  /** How many tabs have failed to connect for ten seconds, even through the signaling server. */
  readonly failedConnections: number;
}

export interface StatusSources extends Surroundings {
  /** The tab has had time to find the others. */
  readonly isSettled: boolean;
  readonly status: NodeStatus | null;
  readonly stoppedReason: string | null;
  /** The node has stopped, and starts again by itself. */
  readonly isRestarting: boolean;
  /** A tab has announced that it has started anew from this cluster. */
  readonly knowsSuccessor: boolean;
  /** The successor began with a log that is shorter than the newest one here. */
  readonly isSuccessorOlder: boolean;
  readonly isForked: boolean;
  readonly failedConnections: number;
  /** There is a connection to another tab. */
  readonly isLinked: boolean;
  /** The browser's permission for the local network keeps this tab from reaching another one. */
  readonly permission: 'prompt' | 'denied' | null;
  /** The tab does not know the cluster's time yet. */
  readonly lacksTime: boolean;
  /** A higher version of the app's actions has executed. */
  readonly isOutdated: boolean;
  /** Why a call has waited for long. */
  readonly waitMessage: string | null;
}

export const CLOSED: ClusterStatus = {
  phase: 'closed',
  message: 'This cluster was closed.',
  hasQuorum: false,
  outage: null,
  isEssential: false,
  hasSuccessor: false,
  isForked: false,
  quorum: null,
  role: 'stopped',
  name: null,
  leader: null,
  members: [],
  signaling: 'none',
  failedConnections: 0,
};

export const DELETED: ClusterStatus = { ...CLOSED, message: 'This cluster was deleted from this browser.' };

export function clusterStatus(sources: StatusSources): ClusterStatus {
  const { status, stoppedReason, isRestarting, signaling, isLinked } = sources;
  const { phase } = phaseOf(status, stoppedReason, isLinked, isRestarting);
  const outage = phase === 'no-quorum' && status !== null ? outageOf(status, sources) : null;
  const isStuck = phase === 'joining' ? status?.leader === null : outage !== null && outage.needed > 0;
  const hasSuccessor = sources.knowsSuccessor && isStuck;
  const { isForked, isSuccessorOlder } = sources;
  const hasQuorum = phase === 'alone' || phase === 'ready';
  const successor = isSuccessorOlder ? OLDER_SUCCESSOR : SUCCESSOR;
  return {
    phase: hasQuorum ? (sources.lacksTime ? 'joining' : 'ready') : phase,
    message: hasSuccessor ? successor : messageFor(phase, outage, sources),
    hasQuorum,
    outage,
    isEssential: phase === 'ready' && status !== null && isEssential(status, sources),
    hasSuccessor,
    isForked,
    quorum: status?.role === 'joining' ? null : (status?.voting?.policy.quorum ?? null),
    role: stoppedReason === null ? (status?.role ?? 'joining') : 'stopped',
    name: status?.name ?? null,
    leader: status?.leader ?? null,
    members: status === null ? [] : membersOf(status),
    signaling: signaling.state,
    failedConnections: sources.failedConnections,
  };
}

/** While a vote moves, the cluster still needs the old voters. Without a quorum, the outage follows the newest log. */
function membersOf({ members, voting, hasQuorum }: NodeStatus): readonly ClusterMember[] {
  const former = voting?.formerVoters ?? [];
  const all = members.map((member) => ({
    ...member,
    isKeeper: voting?.keepers?.includes(member.id) === true,
  }));
  if (!hasQuorum || former.length === 0) return all;
  return all.map((member) => ({ ...member, kind: former.includes(member.id) ? 'voter' : 'learner' }));
}

const NO_CONNECTION =
  'Another tab is there, but no connection to it comes about. The network may block connections between devices.';
const SILENT_SIBLING =
  'This tab waits for another tab of this browser, which does not respond. Switch to that tab once, or close it.';
const PERMISSION = {
  prompt: 'The browser asks whether this page may use the local network. Allow that to reach the other tabs.',
  denied:
    'The browser keeps this page from the local network. Allow that in the site’s settings to reach the other tabs.',
};
const OUTDATED = 'This page runs an older version of the app, and can run no actions. Reload it.';
const SUCCESSOR = 'Too many tabs have left, and another tab has started anew. This tab can join it.';
const OLDER_SUCCESSOR =
  'Too many tabs have left, and another tab has started anew from an older copy. It may lack changes that this tab has.';
const FORKED =
  'A tab has started anew, or a browser was restored or copied, so there are now two versions of the data. Changes in one do not reach the other.';
const RENEWING =
  'This tab replaces its copy of the data by that of another tab, because a browser was restored or copied.';

function messageFor(phase: MemberPhase, outage: Outage | null, sources: StatusSources): string | null {
  const { isSettled, status, stoppedReason, signaling, isLinked, permission, isForked } = sources;
  if (phase === 'joining' || phase === 'no-quorum') {
    if (status?.copies?.isOutdated === true) return RENEWING;
    // The missing voters may be open, on the other side.
    if (status?.copies?.isForked === true) return FORKED;
    if (!isSettled) return null;
    if (status !== null && awaitsSilentSibling(status, sources)) return SILENT_SIBLING;
  }
  const lost = signaling.state === 'lost' ? lossOf(signaling) : null;
  const unconnected = permission
    ? PERMISSION[permission]
    : sources.failedConnections > 0
      ? NO_CONNECTION
      : null;
  const arrival = status && describeArrival(status);
  switch (phase) {
    case 'starting':
      return stoppedReason ?? 'This tab opens its storage.';
    case 'joining':
      if (arrival !== null) return `${arrival}.`;
      if (typeof status?.joinRefusal === 'string') return `This tab cannot join yet. ${status.joinRefusal}`;
      if (unconnected !== null) return unconnected;
      if (isLinked) return whyNotAdded(sources);
      return withReason('This tab looks for another tab of its cluster. At least one must be open.', lost);
    case 'no-quorum':
      return outage && withReason(describeOutage(outage), lost ?? unconnected);
    case 'removed':
      return 'This tab joins the cluster again as a new member.';
    case 'stopped':
      return stoppedReason;
    case 'alone':
    case 'ready':
      return (
        (status && spaceMessage(status)) ??
        (isForked ? FORKED : null) ??
        (sources.isOutdated ? OUTDATED : null) ??
        sources.waitMessage ??
        (lost === null ? unconnected : `Tabs of other devices cannot join now. ${lost}`)
      );
  }
}

function whyNotAdded(sources: StatusSources): string {
  const outage = sources.status && outageOf(sources.status, sources);
  if (outage?.cause === 'keeper-away') return describeOutage(outage);
  return 'This tab waits until the others add it. Most of them must be open for that.';
}

function spaceMessage({ room = 'ample', fullMembers }: NodeStatus): string | null {
  if (room === 'short' || fullMembers === undefined) return QUOTA_MESSAGES[room];
  return `The browser of tab ${fullMembers.join(', ')} has hardly any space left for this site, so nothing can be added. Delete data that is no longer needed, free space on that device, or close that tab.`;
}

const QUOTA_MESSAGES = {
  ample: null,
  low: 'This browser has used most of the space that it allows this site. Delete data that is no longer needed, or free space on this device.',
  short:
    'This browser has hardly any space left for this site, so nothing can be added. Delete data that is no longer needed, or free space on this device.',
} as const satisfies Record<QuotaState, string | null>;

function lossOf({ refusal, detail }: Extract<SignalingState, { state: 'lost' }>): string {
  const loss = refusal === 'full' ? 'This cluster is full' : 'The signaling server cannot be used';
  return `${loss}: ${detail}.`;
}

function withReason(text: string, reason: string | null): string {
  return reason === null ? text : `${text} ${reason}`;
}
