import type { RoomStatus } from '../contract/room-contract.ts';
import type { QuotaState } from '../../../node/space/space.ts';
import type { Advice, Problem } from './advice.ts';
import type { SignalingState } from '../../../tab/net/signaling-client.ts';
import type { ForkKind } from '../common/departure-messages.ts';
import { describeArrival, type MemberPhase } from '../../../tab/supervisor/phase.ts';
import {
  awaitsSilentSibling,
  describeOutage,
  describeSilent,
  mayAnyoneBeOpen,
  mayBeSplit,
  outageOf,
  type Outage,
} from './outage.ts';
import type { Remedy } from './remedy.ts';
import type { ForkSources, StatusSources } from './status-sources.ts';
import { hasUnreadableVoter } from './unreadable.ts';

/** Chooses the message and the advice of a member's status. */

const NO_CONNECTION =
  'Another tab is open, but this tab cannot connect to it. The network may block connections between devices.';
const TOO_OLD = 'Another tab runs a much older version of the app and cannot connect. Reload that tab.';
const NO_SIGNALING = 'This page has no signaling server, so it cannot find tabs in other browsers.';
const SILENT_SIBLING = 'Another tab in this browser is not responding. Switch to that tab once, or close it.';
const PERMISSION = {
  prompt:
    'This tab cannot connect to another tab. If the browser asks for access to the local network, allow it.',
  denied:
    'The browser is blocking access to the local network, which this tab may need to reach the others. Allow it in the site’s settings.',
};
export const NEWER_GUEST =
  'A guest reports a newer version of the app and cannot run actions. Reload this page once. Close all tabs of this site if that does not update it.';
const FORK_CAUSES = {
  'started-anew': 'A tab has started anew',
  'copied-browser': 'A browser was restored or copied',
  'restored-backup': 'A backup was restored',
  unknown: 'A tab has started anew, or a browser was restored or copied',
} as const satisfies Record<ForkKind, string>;
const SEVERAL_SIDES = 'Several other versions of the room are open, and must join each other first.';

const FORK_STEPS = {
  'join-other-side': 'This tab can join the other version, unless that would lose a change.',
  'drop-writes':
    'This tab can join the other version, but its own changes are then kept only in a backup, and its changes to guests’ links are undone.',
  'start-anew':
    'Another version of the room lacks changes that this tab has. If this tab starts anew, that version can join it.',
  'follow-message':
    'Only this version has new changes. Reload all tabs of both versions, so that the other one can join it.',
  wait: 'The tabs of the other version are asked to join this one.',
  'ask-owner': 'The room’s owner must choose one version, and delete the other.',
  'dismiss-fork':
    'The other version is not in use now. To choose between the two, open both at the same time. If nobody needs the other one, dismiss this notice.',
} as const satisfies Partial<Record<Advice, string>>;
const STARTED_ANEW = 'Too many tabs have left, and another tab has started anew';
const REPLACED =
  'Too many tabs have left, and the room was restored from a backup elsewhere. Ask its owner for the new link.';
const MAY_START_ANEW = 'this tab can start anew, but the latest changes may be lost.';
const KEEPER_LOST = `If that storage is lost for good, ${MAY_START_ANEW}`;
const VOTERS_LOST = `If that will not happen, ${MAY_START_ANEW}`;
const RENEWING =
  'This tab is replacing its data with another tab’s copy, because a browser was restored or copied.';

const OUTAGE_ADVICE = {
  election: 'wait',
  stalled: 'follow-message',
  'leader-unreachable': 'follow-message',
  'cut-off': 'follow-message',
  'needs-reload': 'reload',
} as const satisfies Partial<Record<Outage['cause'], Advice>>;

export function problemOf(phase: MemberPhase, outage: Outage | null, sources: StatusSources): Problem | null {
  const { isSettled, status, stoppedReason } = sources;
  if (phase === 'joining' || phase === 'no-quorum') {
    if (status?.copies?.isOutdated === true) return wait(RENEWING);
    // Report the fork instead of an outage, because the missing voters may be open on its other side.
    if (sources.otherSide?.kind === 'copied-browser') return duringFork(sources);
    if (!isSettled) return null;
    if (status !== null && awaitsSilentSibling(status, sources)) return follow(SILENT_SIBLING);
  }
  switch (phase) {
    case 'starting':
      return wait(stoppedReason ?? 'This tab is opening its storage.');
    case 'joining':
      return whileJoining(sources);
    case 'no-quorum':
      return outage && duringOutage(outage, sources);
    case 'removed':
      return wait('This tab is rejoining the cluster as a new member.');
    case 'stopped':
      return { message: stoppedReason ?? '', advice: sources.stopAdvice ?? 'follow-message' };
    case 'alone':
    case 'ready':
      return whileReady(sources);
  }
}

export function successorProblem({ move, isSuccessorOlder }: ForkSources): Problem {
  if (move === 'drop-writes')
    return { message: `${STARTED_ANEW} from an older copy. ${FORK_STEPS[move]}`, advice: move };
  const message = isSuccessorOlder
    ? `${STARTED_ANEW} from an older copy. It may lack changes that this tab has.`
    : `${STARTED_ANEW}. This tab can join it.`;
  return { message, advice: 'join-other-side' };
}

/** Describes a fork. Only one of the two sides is advised to join the other. */
function duringFork({ reported, otherSide, move, isSettled }: StatusSources): Problem {
  const cause = FORK_CAUSES[otherSide?.kind ?? reported ?? 'unknown'];
  const forked = `${cause}, so there are now two versions of the data. Changes in one do not reach the other.`;
  // Do not advise dismissing the fork yet, because a tab that has just started may not have found the other side.
  if (otherSide === null && !isSettled) return wait(forked);
  const whileOpen = otherSide?.prevails === true && move !== null ? move : 'wait';
  const advice =
    otherSide === null ? 'dismiss-fork' : otherSide.kind === 'restored-backup' ? 'ask-owner' : whileOpen;
  return { message: `${forked} ${FORK_STEPS[advice]}`, advice };
}

/**
 * Chooses the advice when too many voters are missing. `message` names those voters. The advice is `wait` at first,
 * because they may only be reloading.
 */
function withoutMajority(message: string, cause: Outage['cause'], sources: StatusSources): Problem {
  const { status, isOutageLong, otherSide, move, isKeeper } = sources;
  if (otherSide?.kind === 'restored-backup') return { message: REPLACED, advice: 'ask-owner' };
  if (!isOutageLong) return wait(message);
  // One of those rooms lacks this tab's writes, but the others may have writes of their own.
  if (move === 'start-anew' && sources.hasSeveralSides === true) return wait(`${message} ${SEVERAL_SIDES}`);
  if (move === 'start-anew' && status !== null && !mayBeSplit(status, sources))
    return { message: `${message} ${FORK_STEPS[move]}`, advice: move };
  // Refer the user to the owner, who alone knows whether a keeper is permanently lost. The exception is a joining
  // keeper, which the owner has presumably opened as a replacement.
  const isKeeperAway = cause === 'keeper-away';
  if (isKeeperAway && !(isKeeper && status?.role === 'joining')) return { message, advice: 'ask-owner' };
  if (move === null || move === 'start-anew') {
    if (isKeeperAway && mayAnyoneBeOpen(sources)) return wait(message);
    if (isKeeperAway) return { message: `${message} ${KEEPER_LOST}`, advice: 'start-anew' };
    if (status === null || !mayBeSplit(status, sources))
      return { message: `${message} ${VOTERS_LOST}`, advice: 'start-anew' };
    return follow(withReason(describeSilent(outageOf(status, sources)), lossOf(sources.signaling)));
  }
  return {
    message: `Too many tabs have left, but another version of the room is open. ${FORK_STEPS[move]}`,
    advice: move,
  };
}

function whileJoining(sources: StatusSources): Problem {
  const { status, isLinked, findsNoCopy, listed } = sources;
  const arrival = status && describeArrival(status);
  if (arrival !== null) return wait(`${arrival}.`);
  if (typeof status?.joinRefusal === 'string') return wait(`This tab cannot join yet. ${status.joinRefusal}`);
  const unconnected = whyUnconnected(sources);
  if (unconnected !== null) return follow(unconnected);
  if (!isLinked || (findsNoCopy && sources.isOutageLong)) {
    const search = 'This tab is looking for other tabs in its cluster. At least one must be open.';
    if (sources.signaling.state === 'none')
      return { message: `${search} ${NO_SIGNALING}`, advice: sources.isOutageLong ? 'ask-owner' : 'wait' };
    const lost = lossOf(sources.signaling);
    const isAlone = sources.signaling.state === 'connected' && (listed.length === 0 || isLinked);
    if (!isAlone || !sources.isOutageLong) return wait(withReason(search, lost));
    return {
      message: `${search} Ask the room’s owner to open it, or for the new link.`,
      advice: 'ask-owner',
    };
  }
  const outage = status && outageOf(status, sources);
  // Advise a joining tab to start anew only if it is a keeper, has data that may be the last replica, or has lost a vote.
  const knowsVoters = outage !== null && outage.missing.length > 0;
  const mayStartAnew =
    knowsVoters &&
    (sources.isKeeper ||
      status?.lastIndex !== 0 ||
      sources.standIns.length > 0 ||
      hasUnreadableVoter(sources));
  if (outage?.cause === 'keeper-away' || (outage?.cause === 'others-left' && mayStartAnew))
    return withoutMajority(describeOutage(outage), outage.cause, sources);
  return wait('This tab is waiting for the others to add it. A majority of them must be open.');
}

function duringOutage(outage: Outage, sources: StatusSources): Problem {
  const { cause } = outage;
  // If this tab can reach the signaling server, do not ask the user to check the network. The missing device is
  // probably asleep.
  const isOnline = cause === 'cut-off' && sources.signaling.state === 'connected';
  const message = withReason(
    isOnline ? describeSilent(outage) : describeOutage(outage),
    lossOf(sources.signaling) ?? whyUnconnected(sources) ?? whyUndiscoverable(outage, sources),
  );
  if (cause === 'others-left' || cause === 'keeper-away') return withoutMajority(message, cause, sources);
  return { message, advice: OUTAGE_ADVICE[cause] };
}

function whileReady(sources: StatusSources): Problem | null {
  const { status, outdated, waitMessage } = sources;
  const space = status && spaceMessage(status);
  if (space !== null) return follow(space);
  if (sources.reported !== null) return duringFork(sources);
  if (outdated !== null) return outdatedProblem(outdated);
  const arrival = status && describeArrival(status);
  if (arrival !== null) return wait(`${arrival}.`);
  if (waitMessage !== null) return wait(waitMessage);
  const lost = lossOf(sources.signaling);
  if (lost !== null) return wait(`Tabs on other devices cannot join now. ${lost}`);
  const unconnected = whyUnconnected(sources);
  if (unconnected !== null) return follow(unconnected);
  if (sources.refusedEdit !== null) return sources.refusedEdit;
  // A guest may be lying, so its report hides no other problem. The advice is not `reload`, which apps may automate.
  return sources.hasNewerGuest ? follow(NEWER_GUEST) : null;
}

export function outdatedProblem({ text, advice }: Remedy): Problem {
  return { message: `This page runs an older version of the app and cannot make changes. ${text}`, advice };
}

function whyUnconnected({ hasTooOldTab, permission, failedConnections }: StatusSources): string | null {
  if (hasTooOldTab) return TOO_OLD;
  if (permission) return PERMISSION[permission];
  return failedConnections > 0 ? NO_CONNECTION : null;
}

/**
 * Returns an explanation if a missing voter is in another browser and no signaling server is configured. Such a voter
 * cannot be found even if its tab is open.
 */
function whyUndiscoverable({ missing, needed }: Outage, { signaling, status }: StatusSources): string | null {
  const stored = status?.voting?.siblings?.stored;
  if (signaling.state !== 'none' || needed === 0 || stored === undefined) return null;
  const isElsewhere = status?.members.some(({ id, name }) => missing.includes(name) && !stored.includes(id));
  return isElsewhere === true ? NO_SIGNALING : null;
}

function spaceMessage({ room: quota = 'ample', fullMembers }: RoomStatus): string | null {
  if (quota === 'short' || fullMembers === undefined) return QUOTA_MESSAGES[quota];
  return `The browser of tab ${fullMembers.join(', ')} is almost out of storage space for this site, so nothing can be added. Delete data that is no longer needed, free space on that device, or close that tab.`;
}

const QUOTA_MESSAGES = {
  ample: null,
  low: 'This browser has used most of the space that it allows this site. Delete data that is no longer needed, or free space on this device.',
  short:
    'This browser is almost out of storage space for this site, so nothing can be added. Delete data that is no longer needed, or free space on this device.',
} as const satisfies Record<QuotaState, string | null>;

/** Describes why the signaling server is unavailable. Returns null unless the connection is lost. */
function lossOf(signaling: SignalingState): string | null {
  if (signaling.state !== 'lost') return null;
  const loss = signaling.refusal === 'full' ? 'This cluster is full' : 'The signaling server cannot be used';
  return `${loss}: ${signaling.detail}.`;
}

function withReason(text: string, reason: string | null): string {
  return reason === null ? text : `${text} ${reason}`;
}

function wait(message: string): Problem {
  return { message, advice: 'wait' };
}

function follow(message: string): Problem {
  return { message, advice: 'follow-message' };
}
