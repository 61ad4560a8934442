import type { RoomStatus } from '../contract/room-contract.ts';
import type { ForkKind, MessageOf } from '../common/departure-messages.ts';
import type { StopAdvice } from '../../../tab/supervisor/stop-advice.ts';
import type { Problem } from './advice.ts';
import type { Surroundings } from './outage.ts';
import type { Remedy } from './remedy.ts';

/** A tab's information about successors and forks. */
export interface ForkSources {
  /** The kind of fork that is currently reported, or null if there is none. */
  readonly reported: ForkKind | null;
  /** The other side of the fork, or null if none is currently open. */
  readonly otherSide: MessageOf<'lineage'>['otherSide'];
  /** True if a tab has created a successor of this cluster. */
  readonly knowsSuccessor: boolean;
  /** True if the successor was created from an older log than the newest one here. */
  readonly isSuccessorOlder: boolean;
  /** More than one related room is open. `move` concerns only the one that the others should join. */
  readonly hasSeveralSides?: boolean;
  /**
   * The advice for reuniting with a successor or the other side of a fork, or null if neither is known. Usually this
   * tab joins the other side. If only this side has new writes, the other side must join this one, which may first
   * require restoring a quorum here (`start-anew`) or reloading tabs of older releases (`follow-message`).
   */
  readonly move: 'join-other-side' | 'drop-writes' | 'start-anew' | 'follow-message' | null;
}

export interface StatusSources extends Surroundings, ForkSources {
  /** True once the tab has had time to find the others. */
  readonly isSettled: boolean;
  readonly status: RoomStatus | null;
  readonly stoppedReason: string | null;
  readonly stopAdvice?: StopAdvice['code'] | undefined;
  /** True if the node has stopped and will restart automatically. */
  readonly isRestarting: boolean;
  /** True if the majority has been missing for longer than a reload takes. */
  readonly isOutageLong: boolean;
  /** True if this tab has the `keeper` option. */
  readonly isKeeper: boolean;
  /** True if a guest is connected to this tab. */
  readonly servesGuests: boolean;
  /** The members of this browser whose replicas are corrupt. */
  readonly unreadable: readonly string[];
  readonly failedConnections: number;
  /** True if an open tab was refused, because it runs an unsupported release. */
  readonly hasTooOldTab: boolean;
  /** True if this tab is connected to another tab. */
  readonly isLinked: boolean;
  /** True if this tab has reached all open tabs, and none has the room's data. */
  readonly findsNoCopy: boolean;
  /** The state of the browser's local network permission, if it prevents a connection to another tab. */
  readonly permission: 'prompt' | 'denied' | null;
  /** True until the tab knows the cluster time. */
  readonly lacksTime: boolean;
  /**
   * The advice to show if a newer version of the app's actions than this page's has run in the room. Otherwise null.
   */
  readonly outdated: Remedy | null;
  /** The problem to show if this page has refused an edit, because its schema lacks a stored property. */
  readonly refusedEdit: Problem | null;
  /** True if a guest has recently reported a higher actions version than this page's. The report is unverified. */
  readonly hasNewerGuest: boolean;
  /** Explains why a call has been waiting for a long time. */
  readonly waitMessage: string | null;
}
