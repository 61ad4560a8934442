import { messageOf } from '../../core/common/error-text.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { RELOAD } from '../../tab/supervisor/stop-advice.ts';
import type { RoomTab } from '../member/room-tab.ts';

/**
 * Replaces a member that has abandoned its replica. The new member starts from another tab's replica
 * (docs/decisions/copied-replicas.md).
 */
export class CopyRenewal<V> {
  #last: { readonly run: AppHandle; readonly done: Promise<boolean> } | null = null;
  readonly #switchedTo = new Set<string>();

  constructor(private readonly tab: RoomTab<V>) {}

  /** Call this after each change of the running node. */
  async update(run: AppHandle): Promise<void> {
    const newer = run.status?.newerSibling;
    if (run.isOutdated) await this.renew(run);
    else if (newer !== undefined && !this.tab.supervisor.isChanging && !this.#switchedTo.has(newer))
      await this.#switchTo(newer);
  }

  /** Switches the tab to a closed replica with writes that the room has lost, so that the other nodes can adopt it. */
  async #switchTo(member: string): Promise<void> {
    const { supervisor, data } = this.tab;
    this.#switchedTo.add(member);
    await supervisor.moveTo(supervisor.keys, member, async (run) => {
      await run.end(false);
      run.replica.onReplaced(member);
      data.calls.historyChanges += 1;
    });
  }

  /**
   * Replaces the run's replica, at most once per run. Resolves with false if no other replica could be fetched or
   * stored, in which case the member keeps its own.
   */
  renew(run: AppHandle): Promise<boolean> {
    if (this.#last?.run !== run) this.#last = { run, done: this.#renew(run) };
    return this.#last.done;
  }

  async #renew(run: AppHandle): Promise<boolean> {
    const { supervisor, setup, data } = this.tab;
    const copy = await run.replica.fetchCopy();
    if (!run.isRunning) return false;
    if (copy === null) {
      // Report a fork, because the member will accept writes again although it is known to be missing some.
      if (run.status?.copies?.lacksWrites === true) run.lineage.reportFork('copied-browser');
      await supervisor.restart(false);
      return false;
    }
    const member = setup.platform.createSecret();
    const { isForked } = run.lineage;
    try {
      await run.replica.adoptCopy(copy, member);
    } catch (error) {
      // The disk may be full, so use the supervisor's restarts, which back off and are limited.
      const reason = `This tab could not store the newer copy of another tab: ${messageOf(error)}`;
      run.stop({ reason, canRestart: true, advice: RELOAD });
      return false;
    }
    data.calls.historyChanges += 1;
    // Reset the watches explicitly. They detect a different history by its marks, but the fork may predate the first
    // mark.
    if (isForked) data.forgetRevisions();
    await supervisor.moveTo(supervisor.keys, member, () => Promise.resolve());
    return true;
  }
}
