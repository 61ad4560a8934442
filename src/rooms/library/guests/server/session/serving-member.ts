import type { SharedData } from '../../../../../tab/data/writes/shared-data.ts';
import type { CallRequest } from '../../../seam/action-protocol.ts';
import type { PageLimits } from '../../../contract/page-limits.ts';
import type { SharedClock } from '../../../topics/shared-clock.ts';
import type { Topics } from '../../../../../tab/supervisor/topics.ts';
import type { SessionGrant } from '../../protocol/grants.ts';
import type { Confirmer } from './confirmer.ts';

/** The parts of a member that guest sessions depend on. */
export interface ServingMember<V> {
  readonly data: SharedData<V>;
  readonly limits: PageLimits;
  readonly topics: Topics;
  readonly sharedClock: SharedClock;
  readonly confirmer: Confirmer;
  /** Passes requests on to the executor of actions. */
  readonly calls: { forward(request: CallRequest): void };
  readonly channelGate: { grantsRevision(): number };
  /** Whether the grant is valid in the page's mirror, which may be behind the replica. */
  isGranted(grant: SessionGrant): boolean;
  /** How many guests of this member may listen on the channel. */
  audienceOf(channel: string): number;
}
