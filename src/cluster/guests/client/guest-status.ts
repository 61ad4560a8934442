import type { ClusterError } from '../../api/cluster-error.ts';
import type { GuestStatus } from '../../api/guest-types.ts';
import { WAIT_MESSAGES, type WaitCause } from '../../status/long-waits.ts';
import type { RefusalReason } from '../protocol/messages.ts';
import type { Dialer } from './dialer.ts';

/** A guest may take this long to find a member. Until then, users need not be told. */
const SETTLING_MS = 2000;

export const REVOKED = 'This invitation is no longer valid. Ask the host for a new link.';

type PhaseAndMessage = Pick<GuestStatus, 'phase' | 'message'>;

const JOINING: PhaseAndMessage = { phase: 'joining', message: null };

/** If members give different reasons, the first of this list is shown. */
const REFUSALS: readonly (PhaseAndMessage & { readonly reason: RefusalReason })[] = [
  {
    reason: 'no-quorum',
    phase: 'no-quorum',
    message: 'Too few of the hosts’ tabs are open. Waiting for more.',
  },
  {
    reason: 'full',
    phase: 'waiting',
    message: 'The hosts serve as many guests as they can. Waiting for a free place.',
  },
  {
    reason: 'no-path',
    phase: 'waiting',
    message: 'There is no direct connection to a host, and the relay is switched off.',
  },
  {
    reason: 'version',
    phase: 'waiting',
    message: 'This page and the hosts run different versions of the app. Reload it.',
  },
];

interface GuestFacts {
  readonly dialer: Dialer;
  readonly now: number;
  /** Why the guest has ended. Null: it has not. */
  readonly failure: ClusterError | null;
  /** Why a call has waited long. Null: none has. */
  readonly awaited: WaitCause | null;
  readonly invitation: GuestStatus['invitation'];
}

export function statusOf(facts: GuestFacts): GuestStatus {
  const { dialer, failure, invitation } = facts;
  const { phase, message } = phaseOf(facts);
  return {
    phase,
    message,
    hasQuorum: phase === 'ready',
    signaling: failure === null ? dialer.search.signaling : 'none',
    path: dialer.stream?.wire.path ?? null,
    invitation,
  };
}

function phaseOf({ dialer, now, failure, awaited }: GuestFacts): PhaseAndMessage {
  if (failure?.code === 'closed') return { phase: 'closed', message: null };
  if (failure !== null) return { phase: 'revoked', message: REVOKED };
  if (dialer.stream !== null)
    return { phase: 'ready', message: awaited === null ? null : WAIT_MESSAGES[awaited] };
  if (dialer.hasFreshAttempt) return JOINING;

  const { refusals, search } = dialer;
  const refusal = REFUSALS.find(({ reason }) => refusals.includes(reason));
  if (refusal !== undefined) return refusal;
  if (now - dialer.aloneSince < SETTLING_MS) return JOINING;
  if (dialer.knowsMembers) return waiting('No host responds. Waiting for one.');
  if (search.signaling === 'lost' || search.signaling === 'connecting')
    return waiting('The signaling server cannot be reached.');
  return waiting('No host has this room open. Waiting for one.');
}

function waiting(message: string): PhaseAndMessage {
  return { phase: 'waiting', message };
}
