import { messageOf } from '../../../core/common/error-text.ts';
import type { AppHandle } from '../member/app-handle.ts';
import { RELOAD } from '../../../tab/supervisor/stop-advice.ts';
import type { RoomTab } from '../member/room-tab.ts';

/**
 * Replaces the tab's member when a log conflict has made its replica outdated. The new member starts from another tab's
 * replica (docs/decisions/recovery.md).
 */
export class CopyRenewal<V> {
  #last: { readonly run: AppHandle; readonly done: Promise<boolean> } | null = null;
  readonly #switchedTo = new Set<string>();

  constructor(private readonly tab: RoomTab<V>) {}

  /**
   * Replaces an outdated replica, or switches to a newer one stored in this browser. Call this after each change of the
   * running node.
   */
  async update(run: AppHandle): Promise<void> {
    const newer = run.status?.newerSibling;
    if (run.isOutdated) await this.renew(run);
    else if (newer !== undefined && !this.tab.supervisor.isChanging && !this.#switchedTo.has(newer))
      await this.#switchTo(newer);
  }

  /**
   * Makes this tab run another of the browser's stored members, whose replica has writes that the room has lost. The
   * other nodes can then copy that replica.
   */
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
      // No replacement could be fetched, so the member restarts with its own replica and accepts writes again. Report a
      // fork if that replica is known to lack writes.
      if (run.status?.copies?.lacksWrites === true) run.lineage.reportFork('copied-browser');
      await supervisor.restart(false);
      return false;
    }
    const member = setup.platform.createSecret();
    const { isForked } = run.lineage;
    try {
      await run.replica.adoptCopy(copy, member);
    } catch (error) {
      // Stop the node and let the supervisor restart it. The disk may be full, and the supervisor limits its retries
      // and backs off between them.
      const reason = `This tab could not store the newer copy of another tab: ${messageOf(error)}`;
      run.stop({ reason, canRestart: true, advice: RELOAD });
      return false;
    }
    data.calls.historyChanges += 1;
    // Reset the watches explicitly. They normally detect a replaced log by its marks (the random numbers in leaders'
    // first entries), but the fork may predate the first mark.
    if (isForked) data.forgetRevisions();
    await supervisor.moveTo(supervisor.keys, member, () => Promise.resolve());
    return true;
  }
}
