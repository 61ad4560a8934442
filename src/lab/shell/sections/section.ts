import type { ReadEntry } from '../../inspect/logs/entry.ts';
import type { ExportRangeEvent } from '../../inspect/timeline/timeline.ts';
import type { ClassHost } from '../../classroom/class-host.ts';
import type { Algorithm } from '../../model/api.ts';
import type { OperationRecord } from '../../model/operation.ts';
import type { OpenPairing } from '../../model/pairing.ts';
import type { PageView } from '../../model/view.ts';
import type { Moments } from '../../playback/moments.ts';
import type { Playback } from '../../playback/playback.ts';
import type { TourRecorder } from '../../start/tour-recorder.ts';
import type { LocalStates } from '../../use/local-states.ts';
import type { LockRequests } from '../../use/lock-requests.ts';

/** The buttons of the header, in their order. Each opens the first of its sections. */
export const VIEW_IDS = ['start', 'learn', 'use', 'inspect', 'invite', 'play'] as const;
export type ViewId = (typeof VIEW_IDS)[number];

export type ClusterKind = 'real' | 'simulated';

/** One panel beside the stage. */
export interface Section {
  /** Its name in the address, after `?view=`. Links contain it, so it never changes. */
  readonly id: string;
  readonly label: string;
  readonly inView: ViewId;
  /** Absent: both kinds of cluster have it. */
  readonly only?: ClusterKind;
  /** It grows with everything that the cluster does, so it is redrawn less often. */
  readonly isList?: true;
  /** It shows single heartbeats or their counts, so the page asks for them without delay. */
  readonly showsHeartbeats?: true;
  /** Loads its component when its view opens. Absent: the component comes with the simulator. */
  readonly load?: () => Promise<unknown>;
  /** One element, with the attributes `id` and `hidden`. */
  readonly render: (own: SectionState, page: PageParts) => unknown;
}

export interface SectionState {
  readonly id: string;
  readonly isHidden: boolean;
  /** It changes only as often as this section is to be redrawn. */
  readonly view: PageView;
}

/** What the app keeps for its sections. */
export interface PageParts {
  /** The newest view. */
  readonly current: PageView;
  /** The position of the switch between Raft and ABD. */
  readonly algorithm: Algorithm;
  readonly playback: Playback;
  readonly moments: Moments;
  /** The user's operations, newest first. */
  readonly records: readonly OperationRecord[];
  readonly states: LocalStates;
  readonly locks: LockRequests;
  readonly tour: TourRecorder | null;
  readonly classroom: ClassHost | null;
  /** What the search looks for, besides what the person types. */
  readonly wanted: string;
  readonly carriedLink: string | null;
  readonly pairing: OpenPairing;
  readonly readEntry: ReadEntry;
  readonly exportRange: (event: ExportRangeEvent) => Promise<void>;
}
