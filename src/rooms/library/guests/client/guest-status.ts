import type { Problem } from '../../status/advice.ts';
import type { GuestCode, GuestPhase, GuestStatus } from '../../api/guest-types.ts';
import { remedyForHosts, type Remedy } from '../../status/remedy.ts';
import type { RefusalReason, RoomProblem } from '../protocol/messages.ts';
import type { Dialer } from './dialer.ts';

/** How long a guest may search for a member before the status reports a problem. */
const SETTLING_MS = 2000;

/** The phase, advice and message for each problem. Messages avoid technical terms, because end users see them. */
export const PROBLEMS: Readonly<Record<GuestCode, Problem & { readonly phase: GuestPhase }>> = {
  offline: {
    phase: 'waiting',
    advice: 'follow-message',
    message: 'This page cannot connect. Check your internet connection. If it works, tell the site’s owner.',
  },
  'no-host': { phase: 'waiting', advice: 'wait', message: 'No host has this room open. Waiting for one.' },
  'host-silent': { phase: 'waiting', advice: 'wait', message: 'No host is responding. Waiting for one.' },
  'no-quorum': {
    phase: 'no-quorum',
    advice: 'wait',
    message: 'Too few of the hosts are here. Waiting for more.',
  },
  full: {
    phase: 'waiting',
    advice: 'wait',
    message: 'The hosts cannot accept more guests. Waiting for a free place.',
  },
  'no-path': {
    phase: 'waiting',
    advice: 'follow-message',
    message: 'No host can be reached from this network. Try another one.',
  },
  version: {
    phase: 'waiting',
    advice: 'reload',
    message: 'This page and the hosts run different versions of the app.',
  },
  'other-copy': {
    phase: 'waiting',
    advice: 'wait',
    message: 'The hosts have two different copies of this room. Waiting for a host that accepts this link.',
  },
  forked: {
    phase: 'ready',
    advice: 'wait',
    message: 'The hosts have two different copies of this room. Others may not see what you see or do here.',
  },
  'older-tabs': { phase: 'ready', advice: 'wait', message: 'The hosts run an older version of the app.' },
  slow: {
    phase: 'ready',
    advice: 'wait',
    message: 'The host is busy, or the connection is slow. Please wait.',
  },
  revoked: {
    phase: 'revoked',
    advice: 'ask-owner',
    message: 'This invitation is no longer valid. Ask the host for a new link.',
  },
  removed: { phase: 'revoked', advice: 'ask-owner', message: 'A host has removed you from this room.' },
};

/** Replaces the `no-host` message if the page has no signaling server. */
const NO_SIGNALING =
  'No host has this room open in this browser. This page has no signaling server, so it cannot find other hosts.';

/** Refusal reasons in order of priority. If members give different reasons, the status shows the first that applies. */
const REFUSALS: readonly (RefusalReason & GuestCode)[] = [
  'no-quorum',
  'full',
  'no-path',
  'version',
  'other-copy',
];

/** Why a guest has ended. */
export type GuestEnding = 'closed' | 'revoked' | 'removed';

interface GuestFacts {
  readonly dialer: Dialer;
  readonly now: number;
  /** The reason that the guest has ended, or null while it is running. */
  readonly ending: GuestEnding | null;
  /** True if a call has been waiting for a long time. */
  readonly isSlow: boolean;
  /** The problems reported by the serving member. */
  readonly problems: readonly RoomProblem[];
  /** Advice on how the user can update the guest's outdated actions, or null if they are not outdated. */
  readonly outdated: Remedy | null;
  /**
   * Returns advice for a protocol version mismatch. Call this only if the advice will be shown: the call records the
   * mismatch, which changes the advice given after a reload.
   */
  remedyForProtocol(): Remedy | null;
  readonly invitation: GuestStatus['invitation'];
}

export function statusOf(facts: GuestFacts): GuestStatus {
  const { dialer, ending, invitation } = facts;
  const state = stateOf(facts);
  const isProblem = state !== 'joining' && state !== 'ready' && state !== 'closed';
  const { phase, message, advice } = isProblem
    ? problemOf(state, dialer)
    : { phase: state, message: null, advice: null };
  const remedy = remedyOf(state, facts);
  // A connected guest is `ready` even if its actions are outdated (`version`), because its member still serves it.
  const isReady = phase === 'ready' || (state === 'version' && dialer.stream !== null);
  return {
    phase: isReady ? 'ready' : phase,
    code: isProblem ? state : null,
    message: remedy === null ? message : `${message} ${remedy.text}`,
    advice: remedy?.advice ?? advice,
    hasQuorum: isReady,
    signaling: ending === null ? dialer.search.signaling : 'none',
    path: dialer.stream?.wire.path ?? null,
    invitation,
  };
}

function problemOf(code: GuestCode, dialer: Dialer): (typeof PROBLEMS)[GuestCode] {
  const isLocalOnly = code === 'no-host' && dialer.search.signaling === 'none';
  return isLocalOnly ? { ...PROBLEMS[code], message: NO_SIGNALING } : PROBLEMS[code];
}

/** Returns the advice for a version mismatch, or null for any other state. */
function remedyOf(state: string, facts: GuestFacts): Remedy | null {
  if (state === 'version') return facts.dialer.stream === null ? facts.remedyForProtocol() : facts.outdated;
  return state === 'older-tabs' ? remedyForHosts(facts.problems.includes('needs-deploy')) : null;
}

/** Returns the code of the guest's current problem, or its phase if there is no problem. */
function stateOf({
  dialer,
  now,
  ending,
  isSlow,
  problems,
  outdated,
}: GuestFacts): GuestCode | 'joining' | 'ready' | 'closed' {
  if (ending !== null) return ending;
  if (dialer.stream !== null) {
    if (problems.includes('forked')) return 'forked';
    if (outdated !== null) return 'version';
    if (problems.includes('older-tabs')) return 'older-tabs';
    return isSlow ? 'slow' : 'ready';
  }
  if (dialer.hasFreshAttempt) return 'joining';

  const { refusals, search } = dialer;
  const refusal = REFUSALS.find((reason) => refusals.includes(reason));
  if (refusal !== undefined) return refusal;
  if (now - dialer.aloneSince < SETTLING_MS) return 'joining';
  if (dialer.knowsMembers) return 'host-silent';
  return search.signaling === 'lost' || search.signaling === 'connecting' ? 'offline' : 'no-host';
}
