import { messageOf } from '../../core/common/error-text.ts';
import type { BackupRequest, NodeNotice } from '../../node/contract/contract.ts';
import type { BootstrapState } from '../../node/replica/bootstrap-state.ts';
import type { Base, Lineage } from '../successors/lineage.ts';
import type { Survivors } from '../successors/survivors.ts';
import { COPY_TIMEOUT_MS, type NodeHandle } from '../supervisor/node-handle.ts';
import { nullIfGone } from '../supervisor/operation-calls.ts';
import type { SeenWrites } from './seen-writes.ts';
import type { TabProgress } from './tab-progress.ts';

/** `fetchCopy` waits at most this long for connections that are being set up. */
const SEARCH_MS = 8000;
/** `fetchCopy` first waits this long, because the signaling server may not have listed the other tabs yet. */
const SETTLING_MS = 1000;

interface TransferringRun extends NodeHandle {
  readonly lineage: Lineage;
  readonly survivors: Survivors | null;
  until(holds: () => boolean, timeoutMs: number): Promise<boolean>;
}

interface TransferDeps {
  readonly seenWrites: SeenWrites;
  readonly progress: TabProgress;
  /** Ends the tab's use of the replica, before it is replaced. */
  retire(): Promise<void>;
  onNotice(notice: NodeNotice): void;
}

/** Moves a member's whole replica: into a backup, to another tab, or from a tab whose history replaces this one. */
export class ReplicaTransfer {
  #backups: Promise<void> = Promise.resolve();

  constructor(
    private readonly run: TransferringRun,
    private readonly deps: TransferDeps,
  ) {}

  /** Resolves once the worker has written all backups that were requested so far. */
  get backupsWritten(): Promise<void> {
    return this.#backups;
  }

  /** The pages with the copies that can replace this one, best first. In a fork, those of the other side. */
  get forkedPages(): string[] {
    return this.run.connections.pagesOf(this.run.status?.copies?.sources ?? []);
  }

  /** The page with the best copy to replace this one. Null: there is none. */
  get sourcePage(): string | null {
    return this.forkedPages[0] ?? null;
  }

  /** All that this member stores, for another member. Null: it offers nothing, or its node does not respond. */
  async logCopy(): Promise<Uint8Array | null> {
    return this.run.within(COPY_TIMEOUT_MS, this.run.node.logCopy().catch(nullIfGone));
  }

  /**
   * Whether `state` has the same keys as a successor's base. If so, the tab loses no write by joining, even with a
   * longer log: the further entries concern only elections, members, locks and ephemeral keys.
   */
  async hasKeysOf(base: Base, state: BootstrapState | null): Promise<boolean> {
    return state !== null && (await this.run.node.checksumOf(state)) === base.checksum;
  }

  /**
   * Called once `isOutdated` is true. Fetches the log of the copy that replaces this one. Null: no tab has sent it. The
   * node must first meet all open tabs, because one of them may have a newer copy, or run this very member.
   */
  async fetchCopy(): Promise<Uint8Array | null> {
    // A page is *apart* once the two nodes have compared their copies, and exchange no Raft messages.
    const hasMetAll = (): boolean =>
      this.sourcePage !== null && this.run.peers().every(({ page }) => this.run.connections.isApart(page));
    await this.run.until(() => !this.run.isRunning, SETTLING_MS);
    await this.run.until(() => !this.run.isRunning || hasMetAll(), SEARCH_MS);
    const { sourcePage } = this;
    const { survivors } = this.run;
    if (sourcePage === null || survivors === null) return null;
    // `true` requests all that the source stores, with its log, instead of only its state.
    const state = await survivors.transfer.fetch(sourcePage, true).catch((error: unknown) => {
      // The source may have given its own copy up meanwhile. The next run compares again.
      const text = `This tab could not fetch the copy of another tab: ${messageOf(error)}`;
      if (this.run.isRunning) this.deps.onNotice({ level: 'warning', text });
      return null;
    });
    return state?.data ?? null;
  }

  /**
   * Stops the node, stores the result of `fetchCopy` for `newMember`, and deletes this member. If the cluster needs
   * this member's vote, it gets the fetched copy instead of being deleted. `newMember` is null for the member of a
   * closed tab.
   */
  async adoptCopy(copy: Uint8Array, newMember: string | null): Promise<void> {
    await this.deps.retire();
    await this.run.node.adoptCopy(copy, newMember);
    const { isForked, record } = this.run.lineage;
    // The copies of this browser's closed members may have been replaced too, so their noted writes no longer count.
    if (isForked) this.deps.seenWrites.forgetClosed();
    // Taking the other copy ends a fork within one cluster, but none between two. `unknown`: another release reported
    // it.
    if (isForked && ['copied-browser', 'unknown'].includes(record.kind)) this.run.lineage.endFork();
    if (newMember !== null) this.deps.progress.prefer(newMember);
    this.deps.progress.forget();
  }

  /**
   * Estimates the base of a successor whose founder has not announced it. This run is a member of that successor. A
   * joining tab compares its old copy with the result, so that it loses no write. The checksum is that of the present
   * keys, and -1 matches no copy. `origin` is the end of the log with which the successor began, if the node still
   * knows it.
   */
  async guessBase(): Promise<Base> {
    const state = await this.run.bootstrapState();
    const checksum = state === null ? -1 : await this.run.node.checksumOf(state);
    return { lastTerm: 0, lastIndex: 0, ...this.run.status?.voting?.origin, checksum };
  }

  /**
   * Lets the worker write a backup file from a state that the node has captured, for `export`. Null: the worker has
   * ended.
   */
  backup(request: BackupRequest): Promise<Blob | null> {
    const file = this.run.node.backup(request).catch(nullIfGone);
    this.#backups = Promise.allSettled([this.#backups, file]).then(() => undefined);
    return file;
  }
}
