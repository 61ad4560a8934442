import { EXECUTOR_KEY } from '../../addon.ts';
import type { ActionContext } from '../common/context.ts';

/** Fractions of the age at which receipts are deleted: 10 and 30 minutes by default. */
const RENEWAL_AGE = 1 / 12;
const MAX_AGE = 1 / 4;
/**
 * A tab that renews on time has a quorum and has not slept, so its replica is recent. It can use a local read, which
 * does not wake an idle room. By default, a renewal may be one minute late.
 */
const ON_TIME_AGE = 1.1 * RENEWAL_AGE;
/** No caller awaits this read directly, so its timeout is generous enough for slow links. */
const READ_MS = 120_000;

/**
 * A revision that the leader has recently confirmed. A tab that starts or wakes may have a replica that is hours old.
 * The executor could not deduplicate a call sent with such an old revision, because receipts have been deleted since
 * (docs/decisions/actions.md).
 */
export class RecentRevision {
  /** `askedOn` is the device's date. Null: the leader has not responded yet. */
  #confirmed: { readonly revision: number; readonly askedOn: number } | null = null;
  #isAsking = false;
  /** The device's date at `expectFromMirror`. Null: no such message is expected. */
  #expectedOn: number | null = null;

  constructor(
    private readonly context: ActionContext,
    private readonly onConfirmed: () => void,
  ) {}

  /** The recent revision, or null if the leader has not confirmed one recently enough. */
  get value(): number | null {
    if (this.#confirmed === null || this.#age > MAX_AGE) return null;
    return Math.max(this.#confirmed.revision, this.context.mirror.revision);
  }

  /** Asks the leader if that is due. Call it each second, so that a call seldom has to wait. */
  renew(): void {
    if (this.#isAsking || this.#expectedOn !== null) return;
    if (this.#age < RENEWAL_AGE || !this.context.cluster.status.hasQuorum) return;
    void this.#ask();
  }

  /**
   * Treats a guest's next mirror message as confirmation of a recent revision. This is safe because a member consults
   * the leader when it admits a guest or starts a watch.
   */
  expectFromMirror(): void {
    this.#expectedOn = this.context.seam.clock.deviceNow();
  }

  onMirror(): void {
    if (this.#expectedOn === null) return;
    const wasMissing = this.value === null;
    // Revision 0 is enough here, because `value` returns at least the mirror's revision.
    this.#confirmed = { revision: 0, askedOn: this.#expectedOn };
    this.#expectedOn = null;
    if (wasMissing) this.onConfirmed();
  }

  /** Discards the revision after a move to another cluster. */
  forget(): void {
    this.#confirmed = null;
  }

  async #ask(): Promise<void> {
    const { seam, mirror } = this.context;
    const askedOn = seam.clock.deviceNow();
    const consistency = this.#age <= ON_TIME_AGE ? 'local' : 'linearizable';
    this.#isAsking = true;
    // A guest mirrors only its own receipt, so other callers do not advance its revision. Advance it explicitly, before
    // their receipts are deleted.
    mirror.watch.ask();
    // After a failure, the next call of `renew` retries.
    const items = await seam.read([EXECUTOR_KEY], { consistency, timeoutMs: READ_MS }).catch(() => null);
    this.#isAsking = false;
    if (items === null) return;
    // The read may have made the node catch up, so refresh the mirror again.
    mirror.watch.ask();
    // Use the revision of the executor's record, which is higher than that of any deleted receipt.
    const [record] = items;
    this.#confirmed = { revision: record?.revision ?? 0, askedOn };
    this.onConfirmed();
  }

  /**
   * The age of the confirmation, as a fraction of `receiptAgeMs`. It uses the wall clock, because the monotonic clock
   * may stop while the device sleeps.
   */
  get #age(): number {
    const askedOn = this.#confirmed?.askedOn ?? -Infinity;
    const { clock, limits } = this.context.seam;
    return Math.abs(clock.deviceNow() - askedOn) / limits.receiptAgeMs;
  }
}
