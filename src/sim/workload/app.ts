import { ClusterError, type ErrorCode, type Shared } from '../../tab/index.ts';
import { nextFraction } from '../../core/common/random.ts';
import type { TransferProgress } from '../../shared/base/deadline.ts';
import type { Thread } from '../threads/thread.ts';
import type { DurationRange } from '../threads/virtual-time.ts';
import type { Referee } from './referee.ts';

/** The documented codes that a valid call can end with, among tabs of one release. */
const CODES = [
  'no-leader',
  'timed-out',
  'conflict',
  'lost-leadership',
  'session-expired',
  'overloaded',
  'too-large',
  'not-a-member',
  'not-running',
  'closed',
  'not-handed-over',
];
/** The page gives up on a silent worker within this time after a call's deadline. */
const GRACE_MS = 3000;
const DEFAULT_TIMEOUT_MS = 5000;

/** For each error code, a function that tells whether the error is justified for a call that began at `calledAt`. */
export type ErrorCauses = Partial<Record<ErrorCode, (calledAt: number, error: ClusterError) => boolean>>;

/** A call's explicit `timeoutMs`, or its default timeout, which restarts whenever its tab's transfer makes progress. */
type CallLimit = number | { readonly idleMs: number };

/** One opening of the cluster, with what its clients share. It checks that their calls settle as documented. */
export class App<C = Shared> {
  isClosed = false;
  readonly allowedCodes = [...CODES];
  /** The error codes that are accepted only with a specific cause. Other codes are accepted after any fault. */
  causes: ErrorCauses = {};
  /** Whether this error may end a waiting lock request or a watch. */
  isFinal: (error: ClusterError) => boolean = () => false;
  /** Whether the room may refuse to serve this app even without a fault. */
  isTurnedAway = (): boolean => false;
  /** Whether a newer version of the app has been deployed, so that this one's persistent writes may be refused. */
  isOutdated = (): boolean => false;
  /** Changes the length of each pause of `repeat`. */
  stretch = (pauseMs: number): number => pauseMs;
  /** The default for a call's `timeoutMs` option. It scales with the round trip. */
  defaultTimeoutMs = (): number => DEFAULT_TIMEOUT_MS;
  /** The timeout of methods that accept no `timeoutMs` option. It scales with the election timeout. */
  ownTimeoutMs = (): number => DEFAULT_TIMEOUT_MS;
  /** The tab's transfer progress. Null if its network has no bulk transfers. */
  progress: Pick<TransferProgress, 'advancedAt'> | null = null;
  /** The locks that this app holds, and that no tab may steal. */
  heldLocks = 0;
  /** The holders of locks work at least until this virtual time. */
  busyUntil = 0;
  #names = 0;

  constructor(
    readonly name: string,
    readonly page: Thread,
    readonly cluster: C,
    readonly referee: Referee,
  ) {}

  get isOpen(): boolean {
    return this.page.isAlive && !this.isClosed;
  }

  chance(share: number): boolean {
    return nextFraction(this.referee.time.random) < share;
  }

  pause(span: DurationRange): Promise<void> {
    return this.page.sleep(this.referee.time.draw(span));
  }

  /**
   * Padding that is usually empty, but sometimes long enough to split its message into parts and fill the path's
   * window.
   */
  ballast(): string {
    return this.chance(0.02) ? ' '.repeat(40_000) : '';
  }

  uniqueName(): string {
    this.#names += 1;
    return `${this.name}.${this.#names}`;
  }

  /** Runs `act` after each pause, while the app is open and the run is busy. */
  async repeat(pauseMs: DurationRange, act: () => unknown): Promise<void> {
    for (;;) {
      await this.page.sleep(this.stretch(this.referee.time.draw(pauseMs)));
      if (!this.isOpen || !this.referee.isBusy) return;
      await act();
    }
  }

  /** Like `repeat`, but a fault may also ask for a call at any moment. */
  keepCalling(pauseMs: DurationRange, act: () => unknown): void {
    const { nextCalls } = this.referee;
    const call = (): void => {
      this.page.after(0, () => {
        if (this.isOpen && this.referee.isBusy) act();
      });
    };
    nextCalls.add(call);
    void this.repeat(pauseMs, act).then(() => nextCalls.delete(call));
  }

  /**
   * Awaits a call and returns its value or error. Checks that the call settles in time and that any error is justified.
   * Entries in `causes` override those in `this.causes` for this call.
   */
  async call<T>(
    what: string,
    call: Promise<T>,
    limit: CallLimit = { idleMs: this.defaultTimeoutMs() },
    causes: ErrorCauses = {},
  ): Promise<T | ClusterError> {
    const { referee } = this;
    const label = `${this.name}: ${what}`;
    const calledAt = referee.time.now;
    referee.note('call', label);
    const timeoutMs = typeof limit === 'number' ? limit : limit.idleMs;
    const progress = typeof limit === 'number' ? null : this.progress;
    const checkIn = (delayMs: number): (() => void) => {
      const dueAt = this.page.now() + delayMs;
      return this.page.after(delayMs, () => onOverdue(this.page.now() > dueAt + 1));
    };
    const onOverdue = (isLate: boolean): void => {
      const leftMs = (progress?.advancedAt ?? -Infinity) + timeoutMs + GRACE_MS - this.page.now();
      if (leftMs > 0) cancel = checkIn(Math.ceil(leftMs));
      // A blocked page cannot settle its calls. If this timer is late, so are the library's.
      else if (isLate || referee.hasStruck('page-blocked', referee.time.now)) cancel = checkIn(GRACE_MS);
      else referee.check(false, 'settles', `${label} is overdue`);
    };
    let cancel = checkIn(timeoutMs + GRACE_MS);
    try {
      const value = await call;
      referee.note('answer', label);
      return value;
    } catch (error) {
      const isExcused =
        !referee.isCalmSince(calledAt) || timeoutMs < DEFAULT_TIMEOUT_MS || this.isTurnedAway();
      const documented = this.documented(label, error);
      const hasCause = { ...this.causes, ...causes }[documented.code];
      const detail = `${label}: ${documented.message}`;
      if (hasCause === undefined) referee.check(isExcused, 'works', detail);
      else referee.check(hasCause(calledAt, documented), 'caused', detail);
      return documented;
    } finally {
      cancel();
    }
  }

  documented(label: string, error: unknown): ClusterError {
    const known =
      error instanceof ClusterError ? error : new ClusterError('invalid', 'unknown', String(error));
    this.referee.note(`error ${known.code}`, `${label} ${known.outcome}`);
    this.referee.check(this.allowedCodes.includes(known.code), 'errors', `${label}: ${String(error)}`);
    return known;
  }
}
