import type { NodeStatus } from '../../node/contract/contract.ts';
import type { QuotaState } from '../../node/space/space.ts';
import type { Advice, Problem } from './advice.ts';
import type { SignalingState } from '../net/signaling-client.ts';
import { describeArrival, type MemberPhase } from '../supervisor/phase.ts';
import { RELOAD } from '../supervisor/platform.ts';
import { awaitsSilentSibling, describeOutage, outageOf, type Outage } from './outage.ts';
import type { StatusSources } from './status.ts';

/** Chooses the message and the advice of a member's status. */

const NO_CONNECTION =
  'Another tab is there, but no connection to it comes about. The network may block connections between devices.';
const SILENT_SIBLING =
  'This tab waits for another tab of this browser, which does not respond. Switch to that tab once, or close it.';
const PERMISSION = {
  prompt: 'The browser asks whether this page may use the local network. Allow that to reach the other tabs.',
  denied:
    'The browser keeps this page from the local network. Allow that in the site’s settings to reach the other tabs.',
};
const OUTDATED = 'This page runs an older version of the app, and can run no actions.';
const FORKED =
  'A tab has started anew, or a browser was restored or copied, so there are now two versions of the data. Changes in one do not reach the other.';
const RENEWING =
  'This tab replaces its copy of the data by that of another tab, because a browser was restored or copied.';

const OUTAGE_ADVICE = {
  election: 'wait',
  stalled: 'follow-message',
  'leader-unreachable': 'follow-message',
  'cut-off': 'follow-message',
  'needs-reload': 'reload',
  'others-left': 'wait',
  'keeper-away': 'wait',
} as const satisfies Record<Outage['cause'], Advice>;

export function problemOf(phase: MemberPhase, outage: Outage | null, sources: StatusSources): Problem | null {
  const { isSettled, status, stoppedReason } = sources;
  if (phase === 'joining' || phase === 'no-quorum') {
    if (status?.copies?.isOutdated === true) return wait(RENEWING);
    // The missing voters may be open, on the other side.
    if (status?.copies?.isForked === true) return wait(FORKED);
    if (!isSettled) return null;
    if (status !== null && awaitsSilentSibling(status, sources)) return follow(SILENT_SIBLING);
  }
  switch (phase) {
    case 'starting':
      return wait(stoppedReason ?? 'This tab opens its storage.');
    case 'joining':
      return whileJoining(sources);
    case 'no-quorum':
      return outage && duringOutage(outage, sources);
    case 'removed':
      return wait('This tab joins the cluster again as a new member.');
    case 'stopped':
      return {
        message: stoppedReason ?? '',
        advice: stoppedReason?.endsWith(RELOAD) === true ? 'reload' : 'follow-message',
      };
    case 'alone':
    case 'ready':
      return whileReady(sources);
  }
}

function whileJoining(sources: StatusSources): Problem {
  const { status, isLinked } = sources;
  const arrival = status && describeArrival(status);
  if (arrival !== null) return wait(`${arrival}.`);
  if (typeof status?.joinRefusal === 'string') return wait(`This tab cannot join yet. ${status.joinRefusal}`);
  const unconnected = whyUnconnected(sources);
  if (unconnected !== null) return follow(unconnected);
  if (!isLinked) {
    const search = 'This tab looks for another tab of its cluster. At least one must be open.';
    return wait(withReason(search, lossOf(sources.signaling)));
  }
  const outage = status && outageOf(status, sources);
  if (outage?.cause === 'keeper-away') return wait(describeOutage(outage));
  return wait('This tab waits until the others add it. Most of them must be open for that.');
}

function duringOutage(outage: Outage, sources: StatusSources): Problem {
  const reason = lossOf(sources.signaling) ?? whyUnconnected(sources);
  return { message: withReason(describeOutage(outage), reason), advice: OUTAGE_ADVICE[outage.cause] };
}

function whileReady(sources: StatusSources): Problem | null {
  const { status, outdated, waitMessage } = sources;
  const space = status && spaceMessage(status);
  if (space !== null) return follow(space);
  if (sources.isForked) return wait(FORKED);
  if (outdated !== null) return { message: `${OUTDATED} ${outdated.text}`, advice: outdated.advice };
  if (waitMessage !== null) return wait(waitMessage);
  const lost = lossOf(sources.signaling);
  if (lost !== null) return wait(`Tabs of other devices cannot join now. ${lost}`);
  const unconnected = whyUnconnected(sources);
  return unconnected === null ? null : follow(unconnected);
}

function whyUnconnected({ permission, failedConnections }: StatusSources): string | null {
  if (permission) return PERMISSION[permission];
  return failedConnections > 0 ? NO_CONNECTION : null;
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

/** Null: the signaling server is not lost. */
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
