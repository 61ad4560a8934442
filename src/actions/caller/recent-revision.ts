import { EXECUTOR_KEY } from '../../cluster/addon.ts';
import type { ActionContext } from '../common/context.ts';

/** Both times are far below the age at which receipts are deleted. */
const RENEW_MS = 10 * 60_000;
const MAX_AGE_MS = 30 * 60_000;
/** The read has no caller who waits for its end, so it takes its time on a slow link. */
const READ_MS = 120_000;

/**
 * A revision that the leader has confirmed lately. A tab that starts or wakes may have a copy from hours ago. A call with the
 * revision of that copy would be in doubt, because receipts have been deleted since (docs/decisions/0061).
 */
export class RecentRevision {
  /** `askedOn` is the device's date. Null: the leader has not responded yet. */
  #confirmed: { readonly revision: number; readonly askedOn: number } | null = null;
  #isAsking = false;

  constructor(
    private readonly context: ActionContext,
    private readonly onConfirmed: () => void,
  ) {}

  /** Null: the tab's copy may be too old. */
  get value(): number | null {
    if (this.#confirmed === null || this.#ageMs > MAX_AGE_MS) return null;
    return Math.max(this.#confirmed.revision, this.context.mirror.revision);
  }

  /** Asks the leader if that is due. Call it each second, so that a call seldom has to wait. */
  renew(): void {
    if (this.#isAsking || this.#ageMs < RENEW_MS || !this.context.cluster.status.hasQuorum) return;
    void this.#ask();
  }

  async #ask(): Promise<void> {
    const { seam } = this.context;
    const askedOn = seam.clock.deviceNow();
    this.#isAsking = true;
    // After a failure, the next second asks again.
    const items = await seam.read([EXECUTOR_KEY], { timeoutMs: READ_MS }).catch(() => null);
    this.#isAsking = false;
    if (items === null) return;
    // The executor's record is newer than all receipts that have been deleted.
    const [record] = items;
    this.#confirmed = { revision: record?.revision ?? 0, askedOn };
    this.onConfirmed();
  }

  /** The date counts, because the monotonic clock may stop while the device sleeps. */
  get #ageMs(): number {
    const askedOn = this.#confirmed?.askedOn ?? -Infinity;
    return Math.abs(this.context.seam.clock.deviceNow() - askedOn);
  }
}
