import type { RoomStatus } from '../contract/room-contract.ts';
import type { ForkKind, MessageOf } from '../common/departure-messages.ts';
import type { StopAdvice } from '../../tab/supervisor/stop-advice.ts';
import type { Surroundings } from './outage.ts';
import type { Remedy } from './remedy.ts';

/** What a tab knows of successors and forks. */
export interface ForkSources {
  /** The kind of the fork that is reported. */
  readonly reported: ForkKind | null;
  /** The other side, while it is open. */
  readonly otherSide: MessageOf<'lineage'>['otherSide'];
  /** A tab has started anew from this cluster. */
  readonly knowsSuccessor: boolean;
  /** The successor began with a log that is shorter than the newest one here. */
  readonly isSuccessorOlder: boolean;
  /**
   * The call that takes this tab to a successor or to the other side. Null: it knows of none. If only this side has writes,
   * the other one must move instead: after `start-anew` gives this side a quorum, or `follow-message` updates older tabs.
   */
  readonly move: 'join-other-side' | 'drop-writes' | 'start-anew' | 'follow-message' | null;
}

export interface StatusSources extends Surroundings, ForkSources {
  /** The tab has had time to find the others. */
  readonly isSettled: boolean;
  readonly status: RoomStatus | null;
  readonly stoppedReason: string | null;
  readonly stopAdvice?: StopAdvice['code'] | undefined;
  /** The node has stopped, and starts again by itself. */
  readonly isRestarting: boolean;
  /** The majority has been missing for longer than a reload takes. */
  readonly isOutageLong: boolean;
  /** This tab has the option `keeper`. */
  readonly isKeeper: boolean;
  readonly failedConnections: number;
  /** There is a connection to another tab. */
  readonly isLinked: boolean;
  /** The tab has reached all open tabs, and none of them has the room's data. */
  readonly findsNoCopy: boolean;
  /** The browser's permission for the local network keeps this tab from reaching another one. */
  readonly permission: 'prompt' | 'denied' | null;
  /** The tab does not know the cluster's time yet. */
  readonly lacksTime: boolean;
  /** Advice for when a higher version of the app's actions has executed, or null if none has. */
  readonly outdated: Remedy | null;
  /** Explains why a call has been waiting for a long time. */
  readonly waitMessage: string | null;
}
