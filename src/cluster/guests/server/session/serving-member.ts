import type { SharedData } from '../../../data/writes/shared-data.ts';
import type { SharedClock } from '../../../topics/shared-clock.ts';
import type { Topics } from '../../../topics/topics.ts';
import type { Request } from '../../../seam/action-protocol.ts';
import type { Confirmer } from './confirmer.ts';

/** What the sessions of guests need from their member. */
export interface ServingMember<V> {
  readonly data: SharedData<V>;
  readonly topics: Topics;
  readonly sharedClock: SharedClock;
  readonly confirmer: Confirmer;
  /** How many guests of this member may listen on the channel. */
  audienceOf(channel: string): number;
  /** Passes a request on to the executor of actions. */
  forward(request: Request): void;
}
