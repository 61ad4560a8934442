import { WAIT_MESSAGES, type WaitCause } from '../../status/long-waits.ts';
import type { Refusal } from '../protocol/messages.ts';
import type { GuestStatus } from '../../api/guest-types.ts';
import type { Dialer } from './dialer.ts';

/** A guest may take this long to find a member. Until then, users need not be told. */
const SETTLING_MS = 2000;

export const REVOKED = 'This invitation is no longer valid. Ask the host for a new link.';

const MESSAGES: Readonly<Record<Exclude<Refusal, 'revoked'>, string>> = {
  'no-quorum': 'Too few of the hosts’ tabs are open. Waiting for more.',
  full: 'The hosts serve as many guests as they can. Waiting for a free place.',
  'no-path': 'There is no direct connection to a host, and the relay is switched off.',
  version: 'This page and the hosts run different versions of the app. Reload it.',
};

/** The phase of a guest that is neither revoked nor closed. */
export function phaseOf(
  dialer: Dialer,
  now: number,
  awaited: WaitCause | null,
): Pick<GuestStatus, 'phase' | 'message'> {
  const { refusals, search } = dialer;
  if (dialer.line !== null) return { phase: 'ready', message: awaited && WAIT_MESSAGES[awaited] };
  const [refusal, message] =
    Object.entries(MESSAGES).find(([each]) => refusals.includes(each as Refusal)) ?? [];
  if (dialer.isHopeful || (message === undefined && now - dialer.aloneSince < SETTLING_MS))
    return { phase: 'joining', message: null };
  if (message !== undefined) return { phase: refusal === 'no-quorum' ? refusal : 'waiting', message };
  if (refusals.length > 0) return { phase: 'waiting', message: 'No host responds. Waiting for one.' };
  const isCutOff = search.signaling === 'lost' || search.signaling === 'connecting';
  return {
    phase: 'waiting',
    message: isCutOff
      ? 'The signaling server cannot be reached.'
      : 'No host has this room open. Waiting for one.',
  };
}
