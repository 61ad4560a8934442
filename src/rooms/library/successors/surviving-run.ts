import type { Clock } from '../../../shared/base/clock.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { PageMesh } from '../../../tab/supervisor/platform.ts';
import type { RoomRun } from '../common/room-run.ts';
import type { Lineage, Successor } from './lineage.ts';

export const NO_RESPONSE = 'The tab with the newest data does not answer. Try again.';

/** The subset of `AppHandle` that this folder needs to create successors and detect forks. */
export interface SurvivingRun extends Pick<
  RoomRun,
  'status' | 'signaling' | 'isRunning' | 'refresh' | 'bootstrapState' | 'connections' | 'node'
> {
  readonly lineage: Lineage;
  /** The cluster to which this tab can move. */
  readonly destination: Successor | null;
  readonly replica: {
    /** The connected pages whose copies have forked from this one. */
    readonly forkedPages: readonly string[];
    logCopy(): Promise<Uint8Array | null>;
  };
  /** True if a connected page has not yet sent its first message, which may announce a successor. */
  readonly awaitsAnnouncement: boolean;
  /** True if a reachable member has announced that it has a quorum. */
  readonly hearsOfLeader: boolean;
  until(holds: () => boolean, timeoutMs: number): Promise<boolean>;
}

export interface SurvivorDeps {
  readonly clock: Clock;
  readonly mesh: PageMesh;
  readonly run: SurvivingRun;
  /** The secret of the run's cluster. */
  readonly secret: string;
  readonly onChange: () => void;
}

/**
 * Waits until `holds` returns true or the timeout expires, and resolves in both cases. Throws as soon as the node is
 * not running, which aborts the recovery. Without `holds`, it sleeps for the whole timeout. With a timeout of 0, it
 * only checks the node.
 */
export async function waitWhileRunning(
  run: SurvivingRun,
  timeoutMs: number,
  holds = (): boolean => false,
): Promise<void> {
  if (timeoutMs > 0) await run.until(() => !run.isRunning || holds(), timeoutMs);
  if (!run.isRunning) throw new ClusterError('not-running', 'failed', 'This tab’s node has ended.');
}
