import type { NodeNotice } from '../../../node/contract/contract.ts';
import type { AppHandle } from '../member/app-handle.ts';
import type { RoomTab } from '../member/room-tab.ts';
import type { StandIns } from '../member/stand-ins.ts';
import type { VisitDeps } from '../successors/room-visit.ts';
import type { RunOptions } from '../../../tab/supervisor/node-handle.ts';
import type { CopyRenewal } from './copy-renewal.ts';

/** The dependencies of one `startAnew`, `joinOtherSide` or `dismissFork` call. */
export interface RecoveryDeps<V> {
  readonly tab: RoomTab<V>;
  /** The tab's run at the start of the call. */
  readonly run: AppHandle;
  /** The tab's stand-ins, which the call must close before it moves the tab. */
  readonly standIns: StandIns;
  readonly renewal: CopyRenewal<V>;
  readonly visits: VisitDeps;
  readonly onNotice: (notice: NodeNotice) => void;
  /** Called once a dismissal has taken effect. From then on, a tab that closes or stops does not fail the call. */
  onDismissed(): void;
  /** Creates a run alongside the tab's own. */
  createRun(options: RunOptions): AppHandle;
}
