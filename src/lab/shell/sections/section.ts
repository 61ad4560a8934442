import type { ReadEntry } from '../../inspect/logs/entry.ts';
import type { ExportRangeEvent } from '../../inspect/timeline/timeline.ts';
import type { ClassHost } from '../../classroom/class-host.ts';
import type { Algorithm } from '../../model/api.ts';
import type { OperationRecord } from '../../model/operation.ts';
import type { OpenPairing } from '../../model/pairing.ts';
import type { PageView } from '../../model/view.ts';
import type { Moments } from '../../playback/moments.ts';
import type { Playback } from '../../playback/playback.ts';
import type { TourRecorder } from '../../start/progress.ts';
import type { LocalStates } from '../../use/local-states.ts';
import type { LockRequests } from '../../use/lock-requests.ts';

/** The buttons of the header, in their order. Each opens the first of its sections. */
export const VIEW_IDS = ['start', 'learn', 'use', 'faults', 'inspect', 'invite', 'play'] as const;
export type ViewId = (typeof VIEW_IDS)[number];

export type ClusterKind = 'real' | 'simulated';

/** One panel, displayed next to the stage. */
export interface Section {
  /** The value of `?view=` in the URL. It must never change, because existing links contain it. */
  readonly id: string;
  readonly label: string;
  readonly inView: ViewId;
  /** Restricts the section to one kind of cluster. By default, both kinds have it. */
  readonly only?: ClusterKind;
  /** Marks a section that grows with cluster activity, and is therefore redrawn less often. */
  readonly isList?: true;
  /** Marks a section that shows heartbeats or their counts, so that the page requests them without delay. */
  readonly showsHeartbeats?: true;
  /** Marks a section that shows Raft, whichever algorithm is selected. */
  readonly isOfRaft?: true;
  /** Loads the component when its view opens. Omitted for components that are bundled with the simulator. */
  readonly load?: () => Promise<unknown>;
  /** Must return one element, with `id` and `hidden` attributes. */
  readonly render: (own: SectionState, page: PageParts) => unknown;
}

export interface SectionState {
  readonly id: string;
  readonly isHidden: boolean;
  /** The page view, throttled to this section's refresh rate. */
  readonly view: PageView;
}

/** The state that the app shares with its sections. */
export interface PageParts {
  /** The newest view. */
  readonly current: PageView;
  /** The algorithm selected with the stage's switch. */
  readonly algorithm: Algorithm;
  readonly playback: Playback;
  readonly moments: Moments;
  /** The user's operations, newest first. */
  readonly records: readonly OperationRecord[];
  readonly states: LocalStates;
  readonly locks: LockRequests;
  readonly tour: TourRecorder | null;
  readonly classroom: ClassHost | null;
  /** A search query supplied by another component. */
  readonly wanted: string;
  readonly carriedLink: string | null;
  readonly pairing: OpenPairing;
  readonly readEntry: ReadEntry;
  readonly exportRange: (event: ExportRangeEvent) => Promise<void>;
}
