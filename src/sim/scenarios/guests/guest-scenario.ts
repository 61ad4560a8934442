import type { Referee } from '../../workload/referee.ts';
import type { TrueTime } from '../../workload/true-time.ts';
import type { GuestEffects } from './guest-effects.ts';
import type { InvitationModel } from './invitation-model.ts';
import type { Wiretap } from './wiretap.ts';

export const OPTIONS = { app: 'sim', signaling: '/signaling' } as const;
export const ACTION_TIMEOUT_MS = 15_000;

/** What the members and the guests of a run share. */
export interface GuestScenario {
  readonly referee: Referee;
  readonly invitations: InvitationModel;
  readonly effects: GuestEffects;
  readonly wiretap: Wiretap;
  readonly trueTime: TrueTime;
  /** The members' invitation. */
  invitation: string;
  /** The version of the actions. */
  version: number;
  /** The extra delay of each copy of a message between members. An empty list loses it. */
  messageDelays: () => readonly number[];
}
