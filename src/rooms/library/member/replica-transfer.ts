import { messageOf } from '../../../core/common/error-text.ts';
import type { NodeNotice } from '../../../node/contract/contract.ts';
import type { DiscardResult, RollbackTarget } from '../contract/discard-terms.ts';
import type { BackupRequest } from '../contract/room-contract.ts';
import { ClusterError } from '../../../tab/api/cluster-error.ts';
import type { Lineage } from '../successors/lineage.ts';
import type { Survivors } from '../successors/survivors.ts';
import { COPY_TIMEOUT_MS } from '../../../tab/supervisor/node-handle.ts';
import { nullIfGone } from '../../../tab/supervisor/operation-calls.ts';
import type { RoomRun } from '../common/room-run.ts';
import type { SeenWrites } from './seen-writes.ts';
import type { TabProgress } from './tab-progress.ts';

/** A search for another replica waits at most this long for connections that are being set up. */
export const SEARCH_MS = 8000;
/** `fetchCopy` first waits this long, because the signaling server may not have listed the other tabs yet. */
const SETTLING_MS = 1000;

const NO_SPACE =
  'This browser has no space for a backup of its own changes, so it keeps its data. Free space on this device.';
const DROPPED = 'This browser had no space for a rollback, so the dropped writes are not saved.';

interface TransferringRun extends RoomRun {
  readonly lineage: Lineage;
  readonly survivors: Survivors | null;
  until(holds: () => boolean, timeoutMs: number): Promise<boolean>;
}

interface TransferDeps {
  readonly target: RollbackTarget;
  readonly seenWrites: SeenWrites;
  readonly progress: TabProgress;
  /** Ends the tab's use of the replica, before it is replaced. */
  retire(): Promise<void>;
  onNotice(notice: NodeNotice): void;
}

/**
 * Transfers a member's whole replica. It writes backups, exports the replica for other tabs, and replaces it with
 * another tab's replica after a log conflict.
 */
export class ReplicaTransfer {
  #backups: Promise<void> = Promise.resolve();

  constructor(
    private readonly run: TransferringRun,
    private readonly deps: TransferDeps,
  ) {}

  get target(): RollbackTarget {
    return this.deps.target;
  }

  /** Resolves once the worker has written all backups that were requested so far. */
  get backupsWritten(): Promise<void> {
    return this.#backups;
  }

  /** The pages whose replicas can replace this one, best first. During a fork, these are the other side's pages. */
  get forkedPages(): string[] {
    return this.run.connections.pagesOf(this.run.status?.copies?.sources ?? []);
  }

  /** The page with the best copy to replace this one. Null: there is none. */
  get sourcePage(): string | null {
    return this.forkedPages[0] ?? null;
  }

  /**
   * Exports this member's stored data for another member. Null if it has none to offer, or its node does not respond.
   */
  async logCopy(): Promise<Uint8Array | null> {
    return this.run.within(COPY_TIMEOUT_MS, this.run.node.logCopy().catch(nullIfGone));
  }

  /**
   * Fetches the replica that will replace this outdated one, or returns null if no tab sends it. It first waits for the
   * node to compare replicas with all open tabs, because one of them may have newer data or be running this same
   * member.
   */
  async fetchCopy(): Promise<Uint8Array | null> {
    // `isApart` becomes true for a page once the two nodes have compared replicas and stopped exchanging Raft messages.
    const hasMetAll = (): boolean =>
      this.sourcePage !== null && this.run.peers().every(({ page }) => this.run.connections.isApart(page));
    await this.run.until(() => !this.run.isRunning, SETTLING_MS);
    await this.run.until(() => !this.run.isRunning || hasMetAll(), SEARCH_MS);
    const { sourcePage } = this;
    const { survivors } = this.run;
    if (sourcePage === null || survivors === null) return null;
    // Pass `true` to fetch all of the source's stored data, including its log, instead of only its state.
    const state = await survivors.transfer.fetch(sourcePage, true).catch((error: unknown) => {
      // Only warn, because the source may have abandoned its own replica in the meantime. The node compares replicas
      // again after it restarts.
      const text = `This tab could not fetch the copy of another tab: ${messageOf(error)}`;
      if (this.run.isRunning) this.deps.onNotice({ level: 'warning', text });
      return null;
    });
    return state?.data ?? null;
  }

  /**
   * Stops the node, stores the result of `fetchCopy` as the replica of `newMember`, and deletes this member. If the
   * cluster needs this member's vote, the member is kept and its data is replaced instead. Stand-ins pass null for
   * `newMember`.
   */
  async adoptCopy(copy: Uint8Array, newMember: string | null): Promise<void> {
    await this.deps.retire();
    this.checkSpace(await this.run.node.adoptCopy(copy, newMember, this.target));
    const { isForked, record } = this.run.lineage;
    // Forget the last writes recorded for this browser's closed members, whose replicas may have been replaced too.
    if (isForked) this.deps.seenWrites.forgetClosed();
    // End the fork report if the fork was between replicas of this cluster, because adopting a replica resolves only
    // that kind. A fork reported by another release (`unknown`) is treated the same way.
    if (isForked && ['copied-browser', 'unknown'].includes(record.kind)) this.run.lineage.endFork();
    this.onReplaced(newMember);
  }

  /** Resets the tab's read progress after a switch to another history, and makes new tabs prefer `newMember`. */
  onReplaced(newMember: string | null): void {
    if (newMember !== null) this.deps.progress.prefer(newMember);
    this.deps.progress.forget();
  }

  /**
   * Handles a lack of space for rollbacks. Throws if it prevented discarding a replica, and warns if a replica was
   * discarded without a rollback.
   */
  checkSpace(results: readonly DiscardResult[]): void {
    if (results.includes('no-space')) throw new ClusterError('too-large', 'failed', NO_SPACE);
    if (results.includes('dropped')) this.deps.onNotice({ level: 'warning', text: DROPPED });
  }

  /** Asks the worker to write a backup file from a captured state. Resolves with null if the worker has terminated. */
  backup(request: BackupRequest): Promise<Blob | null> {
    const file = this.run.node.backup(request).catch(nullIfGone);
    this.#backups = Promise.allSettled([this.#backups, file]).then(() => undefined);
    return file;
  }
}
