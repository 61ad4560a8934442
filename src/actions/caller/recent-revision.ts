import { EXECUTOR_KEY } from '../../cluster/addon.ts';
import type { ActionContext } from '../common/context.ts';

/** Both are shares of the age at which receipts are deleted. They make 10 and 30 minutes. */
const RENEWAL_AGE = 1 / 12;
const MAX_AGE = 1 / 4;
/**
 * A tab that renews on time has not slept, and has a majority. So its copy is recent, and a local read leaves a resting room
 * in peace. This share of the age makes one more minute.
 */
const ON_TIME_AGE = 1.1 * RENEWAL_AGE;
/** The read has no caller who waits for its end, so it takes its time on a slow link. */
const READ_MS = 120_000;

/**
 * A revision that the leader has confirmed lately. A tab that starts or wakes may have a copy from hours ago. A call with the
 * revision of that copy would be in doubt, because receipts have been deleted since (docs/decisions/actions.md).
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

  /** Null: the tab's copy may be too old. */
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

  /** A member asks the leader when it admits a guest or starts a new watch. So a guest's next message replaces the read. */
  expectFromMirror(): void {
    this.#expectedOn = this.context.seam.clock.deviceNow();
  }

  onMirror(): void {
    if (this.#expectedOn === null) return;
    const wasMissing = this.value === null;
    // `value` adds the mirror's revision.
    this.#confirmed = { revision: 0, askedOn: this.#expectedOn };
    this.#expectedOn = null;
    if (wasMissing) this.onConfirmed();
  }

  /** The revision belongs to another cluster. */
  forget(): void {
    this.#confirmed = null;
  }

  async #ask(): Promise<void> {
    const { seam, mirror } = this.context;
    const askedOn = seam.clock.deviceNow();
    const consistency = this.#age <= ON_TIME_AGE ? 'local' : 'linearizable';
    this.#isAsking = true;
    // A guest's mirror has no other receipts, so its revision stands still while others call. Their receipts are deleted next.
    mirror.watch.ask();
    // After a failure, the next second asks again.
    const items = await seam.read([EXECUTOR_KEY], { consistency, timeoutMs: READ_MS }).catch(() => null);
    this.#isAsking = false;
    if (items === null) return;
    // The node may have caught up only for this read.
    mirror.watch.ask();
    // The executor's record is newer than all receipts that have been deleted.
    const [record] = items;
    this.#confirmed = { revision: record?.revision ?? 0, askedOn };
    this.onConfirmed();
  }

  /** The date counts, because the monotonic clock may stop while the device sleeps. */
  get #age(): number {
    const askedOn = this.#confirmed?.askedOn ?? -Infinity;
    const { clock, limits } = this.context.seam;
    return Math.abs(clock.deviceNow() - askedOn) / limits.receiptAgeMs;
  }
}
