import type { Referee } from '../../../../src/sim/workload/referee.ts';
import type { TrueTime } from '../../workload/true-time.ts';
import type { GuestEffects } from './guest-effects.ts';
import type { InvitationModel } from './invitation-model.ts';
import type { Wiretap } from './wiretap.ts';

export const OPTIONS = { app: 'sim', signaling: '/signaling' } as const;
export const ACTION_TIMEOUT_MS = 15_000;

/** The state shared by the members and guests of a run. */
export interface GuestScenario {
  readonly referee: Referee;
  readonly invitations: InvitationModel;
  readonly effects: GuestEffects;
  readonly wiretap: Wiretap;
  readonly trueTime: TrueTime;
  /** Counts the members that have not left for good. */
  countHosts(): number;
  /** The members' invitation. */
  invitation: string;
  /** The version of the actions. */
  version: number;
  /** Returns one extra delay per copy of a message between members. An empty list drops the message. */
  messageDelays: () => readonly number[];
}
