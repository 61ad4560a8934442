import type { Clock } from '../../shared/base/clock.ts';

/**
 * How much of this site's quota is left. `low`: more than four fifths are used. `short`: the browser accepts hardly any
 * more data, so the node rejects writes that need space.
 */
export type QuotaState = 'ample' | 'low' | 'short';

/** Filler data that the site stores in advance, and deletes when it needs space (`storage/reserve.ts`). */
export interface Reserve {
  /** Whether the reserve was released, and has not been refilled since. */
  isSpent(): Promise<boolean>;
  /** The size of the reserve. 0: there is none. */
  bytes(): Promise<number>;
  /** Grows the reserve to `bytes`. Resolves with false if there is not enough space. */
  fill(bytes: number): Promise<boolean>;
  release(): Promise<void>;
}

export interface SpaceDeps {
  readonly clock: Pick<Clock, 'after'>;
  readonly reserve: Reserve;
  /** The browser's estimate of storage usage and quota, which may be inaccurate. */
  estimate(): Promise<StorageEstimate>;
  /** See `Storage.reclaim`. */
  reclaim(): Promise<void>;
  /** The size of the node's state. Null: the node is still loading it. */
  stateBytes(): number | null;
  /** Tells the other tabs of this browser that there is no space left. */
  tellOthers(): void;
  /** Called when the quota state changes, and after every check while it is `short`. */
  onQuota(quota: QuotaState): void;
}

/**
 * The delay before the reserve is first created, so that short-lived nodes, such as those in tests, skip it.
 * A new tab can therefore write to disk once after its room has become idle.
 */
const FIRST_CHECK_MS = 10_000;
const PERIOD_MS = 30_000;
const SHORT_PERIOD_MS = 10_000;
/** The number of rapid checks after deletions. The first triggers a snapshot, and the others detect the freed space. */
const QUICK_CHECKS = 5;
const QUICK_PERIOD_MS = 1500;
const LOW_SHARE = 0.8;
const MIN_RESERVE_BYTES = 4 * 1024 * 1024;
const MAX_RESERVE_BYTES = 64 * 1024 * 1024;
/**
 * The divisors of `MIN_RESERVE_BYTES` to try, in order, until the reserve fits. Some browsers give a site a tiny quota,
 * where a small reserve is better than none.
 */
const DIVISORS = [1, 8, 64];
/** The reserve is checked early if the state has grown by 12.5% plus this many bytes since the last check. */
const GROWTH_BYTES = 256 * 1024;

/**
 * Monitors the storage quota, and maintains a reserve of at least half the state's size. On a full disk, that leaves
 * enough space for a snapshot once the app has deleted half of its data. The reserve is released when a write runs out
 * of space, or when the reserve can no longer grow with the state.
 */
export class Space {
  quota: QuotaState = 'ample';
  /** Cancels the next check. Null: a check is running. */
  #cancel: (() => void) | null = null;
  /** The divisor of `MIN_RESERVE_BYTES` with which the reserve last fitted. */
  #divisor = 1;
  /** The size of the state at the last check. */
  #stateBytes = 0;
  /** The largest size of the state since it last shrank by more than an eighth. */
  #peakBytes = 0;
  #quickChecks = 0;
  #startedChecks = 0;
  /** True if a check was postponed because the node was still loading its state. */
  #awaitsState = false;
  #isClosed = false;

  constructor(private readonly deps: SpaceDeps) {
    this.#checkIn(FIRST_CHECK_MS);
    void deps.reserve.isSpent().then(
      (isSpent) => {
        if (!isSpent || this.#isClosed) return;
        this.onShort();
        // Space may have been freed long ago, and all tabs reject writes until the next check.
        void this.#check();
      },
      () => undefined, // The first regular check detects a full disk anyway.
    );
  }

  /**
   * Checks early if the state has grown or shrunk a lot. An app can fill or free the disk long before the next regular
   * check.
   */
  onState(): void {
    const bytes = this.deps.stateBytes() ?? 0;
    const hasShrunk = bytes < 0.875 * this.#peakBytes;
    if (hasShrunk || bytes > this.#peakBytes) this.#peakBytes = bytes;
    // Enable quick checks even if the quota is not short yet, because a full disk may be detected only later.
    if (hasShrunk) this.#quickChecks = QUICK_CHECKS;
    if (this.#cancel === null) return;
    if (this.#awaitsState && this.deps.stateBytes() !== null) void this.#check();
    else if (this.quota !== 'short') {
      if (bytes > 1.125 * this.#stateBytes + GROWTH_BYTES) void this.#check();
    } else if (hasShrunk) this.#checkIn(QUICK_PERIOD_MS);
  }

  /** Releases the reserve and notifies the other tabs. Call it when a write fails because the disk is full. */
  async onFull(): Promise<void> {
    this.deps.tellOthers();
    await this.deps.reserve.release().catch(() => undefined); // the retried write shows whether it helped
    this.onShort();
  }

  /** Marks the quota as `short`. Call it when any tab of this browser has run out of space. */
  onShort(): void {
    if (this.#isClosed) return;
    this.#set('short');
    this.#checkIn(this.#periodMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel?.();
    this.#cancel = null;
  }

  get #periodMs(): number {
    if (this.quota !== 'short') return PERIOD_MS;
    return this.#quickChecks > 0 ? QUICK_PERIOD_MS : SHORT_PERIOD_MS;
  }

  #checkIn(ms: number): void {
    this.#cancel?.();
    if (!this.#isClosed) this.#cancel = this.deps.clock.after(ms, () => void this.#check());
  }

  async #check(): Promise<void> {
    this.#cancel?.();
    this.#cancel = null;
    const bytes = this.deps.stateBytes();
    // Wait until the state is loaded. A reserve sized for an empty state might fit even on a full disk.
    this.#awaitsState = bytes === null;
    if (bytes === null) {
      this.#checkIn(QUICK_PERIOD_MS);
      return;
    }
    this.#stateBytes = bytes;
    this.#startedChecks += 1;
    const number = this.#startedChecks;
    const quota = await this.#measure().catch(() => this.quota); // the next check asks the browser again
    if (!this.#isCurrent(number)) return;
    if (quota === 'short' && this.quota !== 'short') return this.onFull();
    this.#set(quota);
    this.#quickChecks -= 1;
    this.#checkIn(this.#periodMs);
  }

  /** Whether a running check is still valid. It becomes outdated if a write runs out of space in the meantime. */
  #isCurrent(check: number): boolean {
    return check === this.#startedChecks && this.#cancel === null && !this.#isClosed;
  }

  async #measure(): Promise<QuotaState> {
    if (this.quota === 'short') await this.deps.reclaim();
    if (!(await this.#hasReserve(await this.deps.reserve.bytes()))) return 'short';
    const { usage = 0, quota = Number.POSITIVE_INFINITY } = await this.deps.estimate();
    return this.#divisor > 1 || usage >= LOW_SHARE * quota ? 'low' : 'ample';
  }

  /**
   * Returns whether there is a sufficient reserve, refilling it if it has less than half of its target size. While the
   * quota is short, a smaller reserve is not accepted: it must fit with the same divisor as before.
   */
  async #hasReserve(held: number): Promise<boolean> {
    const sizeWith = (divisor: number): number =>
      Math.min(MAX_RESERVE_BYTES, MIN_RESERVE_BYTES / divisor + this.#stateBytes);
    const fits = async (divisor: number): Promise<boolean> =>
      2 * held >= sizeWith(divisor) || this.deps.reserve.fill(sizeWith(divisor));
    if (2 * held >= sizeWith(this.#divisor)) return true;
    if (this.quota === 'short' && !(await fits(this.#divisor))) return false;
    for (const divisor of DIVISORS) {
      if (!(await fits(divisor))) continue;
      this.#divisor = divisor;
      return true;
    }
    return false;
  }

  #set(quota: QuotaState): void {
    const isNews = quota !== this.quota;
    this.quota = quota;
    if (isNews || quota === 'short') this.deps.onQuota(quota);
  }
}
