import {
  EXECUTOR_KEY,
  momentOf,
  PARTED_MS,
  rangeOfPrefix,
  TRANSIENT_PREFIX,
  type Moment,
} from '../../addon.ts';
import type { ActionContext } from '../context.ts';

/**
 * A confirmed revision is renewed at `RENEWAL_AGE`, and becomes unusable after `MAX_AGE`. Both are fractions of
 * `receiptAgeMs`, the age at which receipts are deleted. By default, they equal 10 and 30 minutes.
 */
const RENEWAL_AGE = 1 / 12;
const MAX_AGE = 1 / 4;
/**
 * Up to this age (by default, one minute after it is due), a renewal uses a local read, which does not wake an idle
 * room. A tab that renews on time has a quorum and has not slept, so its replica is recent enough.
 */
const ON_TIME_AGE = 1.1 * RENEWAL_AGE;
/** The timeout of the read that confirms a revision. No app call awaits it directly, so it can allow for slow links. */
const READ_MS = 120_000;

/**
 * Tracks a revision that the leader has recently confirmed, which is sent with each new call.
 *
 * If a caller has no receipt, and its call carries a revision older than a deleted receipt, the executor skips the call
 * as a possible duplicate (docs/decisions/actions.md). The replica's own revision is therefore not enough: in a tab
 * that has just started or woken, it may be hours old.
 */
export class RecentRevision {
  /** The last confirmed revision and the wall-clock time at which it was requested, or null if there is none. */
  #confirmed: { readonly revision: number; readonly askedOn: Moment } | null = null;
  #isAsking = false;
  /** The argument of `expectFromMirror`, or null if no mirror message is awaited. */
  #expectedOn: Moment | null = null;

  constructor(
    private readonly context: ActionContext,
    private readonly onConfirmed: () => void,
  ) {}

  /** The recent revision, or null if the leader has not confirmed one recently enough. */
  get value(): number | null {
    if (this.#confirmed === null || this.#age > MAX_AGE) return null;
    return Math.max(this.#confirmed.revision, this.context.mirror.revision);
  }

  /** Renews the revision if it is getting old. Call this each second, so that calls seldom have to wait for one. */
  renew(): void {
    if (this.#isAsking || this.#expectedOn !== null) return;
    if (this.#age < RENEWAL_AGE || !this.context.cluster.status.hasQuorum) return;
    void this.#ask();
  }

  /**
   * Treats a guest's next mirror message as confirmation of a recent revision. This is safe because a member consults
   * the leader when it admits a guest or starts a watch. The confirmation dates from the request, `askedOn`, because
   * the response may have waited through a sleep.
   */
  expectFromMirror(askedOn: Moment): void {
    this.#expectedOn = askedOn;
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
    const askedOn = this.#now;
    const consistency = this.#age <= ON_TIME_AGE ? 'local' : 'linearizable';
    this.#isAsking = true;
    // Ask for the mirror's current revision, so that it stays ahead of the receipts that will be deleted. A guest does
    // not watch other callers' receipts, so their calls do not advance its mirror.
    mirror.watch.ask();
    // The executor's record is newer than any deleted receipt. A member also reads the remaining receipts, because
    // they may be deleted before its mirror has caught up.
    const keys = seam.kind === 'member' ? rangeOfPrefix(TRANSIENT_PREFIX) : [EXECUTOR_KEY];
    // After a failure, the next call of `renew` retries.
    const items = await seam.read(keys, { consistency, timeoutMs: READ_MS }).catch(() => null);
    this.#isAsking = false;
    // A guest that has reconnected meanwhile waits for its mirror, because the executor's record can be hours old.
    if (items === null || this.#expectedOn !== null) return;
    // The read may have made the node catch up, so refresh the mirror again.
    mirror.watch.ask();
    const revision = items.reduce((newest, item) => Math.max(newest, item.revision), 0);
    this.#confirmed = { revision, askedOn };
    this.onConfirmed();
  }

  /**
   * The age of the confirmation, as a fraction of `receiptAgeMs`. It uses the wall clock, because the monotonic clock
   * may stop while the device sleeps. Once the two clocks have diverged, the age is unknown: the date may have been set
   * back during a long sleep.
   */
  get #age(): number {
    if (this.#confirmed === null) return Infinity;
    const { askedOn } = this.#confirmed;
    const now = this.#now;
    const { clock, limits } = this.context.seam;
    if (clock.isFaked?.() !== true && Math.abs(now.leadMs - askedOn.leadMs) > PARTED_MS) return Infinity;
    return Math.abs(now.date - askedOn.date) / limits.receiptAgeMs;
  }

  get #now(): Moment {
    return momentOf(this.context.seam.clock);
  }
}
