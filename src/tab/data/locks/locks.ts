import type { TransferProgress } from '../../../shared/base/deadline.ts';
import type { NodeEvent } from '../../../node/contract/contract.ts';
import type { DeviceClock } from '../../../shared/base/clock.ts';
import type { Failure } from '../../../shared/base/results.ts';
import type { Lock, LockInfo, LockManager } from '../../api/types.ts';
import type { LongWaits } from '../calls/long-waits.ts';
import { SILENT, WORKER_GRACE_MS } from '../../supervisor/operation-calls.ts';
import type { DataCalls } from '../calls/data-calls.ts';
import { LeaseGuard } from './lease-guard.ts';
import { originalName, parseLockArguments, storedName } from './lock-arguments.ts';
import { PageLockRequest } from './lock-request.ts';

export interface LockDeps {
  readonly clock: DeviceClock;
  readonly calls: DataCalls;
  readonly waits: LongWaits;
  readonly progress: TransferProgress;
  /** Returns the timeout for `query`, for requests with `ifAvailable`, and for confirming a release. */
  readonly timeoutMs: () => number;
  errorOf(failure: Failure): Error;
}

/** A lock request as sent to one node. A request that loses its place in the queue gets a new attempt. */
interface Attempt {
  readonly id: number;
  readonly request: PageLockRequest;
  readonly withdraw: () => boolean;
  /**
   * The fencing token, or null until the node grants the lock. The callback also waits until the page knows that enough
   * of the lease remains.
   */
  token: number | null;
  /**
   * Ends this attempt's entry in `LongWaits`, which reports slow calls. Null while the request holds the lock or is
   * queued behind another holder, because those states may normally last a long time.
   */
  endWait: (() => void) | null;
}

/**
 * Implements `cluster.locks`. If the node restarts or the lease expires, waiting requests are sent again in their
 * original order.
 */
export class ClusterLocks implements LockManager {
  /** Stops Vue from wrapping this object in a proxy, which could not access the private fields. */
  readonly [Symbol.toStringTag] = 'ClusterLocks';
  /** The current attempt of each request, in call order. A resent request keeps its position. */
  readonly #attempts = new Map<PageLockRequest, Attempt>();
  readonly #byId = new Map<number, Attempt>();
  /** Callbacks to run when the worker confirms a release, keyed by attempt id. */
  readonly #releasing = new Map<number, () => void>();
  readonly #lease: LeaseGuard;
  #lastId = 0;

  constructor(private readonly deps: LockDeps) {
    this.#lease = new LeaseGuard(deps.clock, (askedOn) => deps.calls.post({ type: 'date', askedOn }));
  }

  async request<T>(name: unknown, second: unknown, third?: unknown): Promise<Awaited<T>> {
    const { clock, calls, progress, timeoutMs } = this.deps;
    const given = parseLockArguments(name, second, third);
    if (calls.stop !== null) throw this.#errorOf(calls.stop);
    given.signal?.throwIfAborted();
    // Detect any earlier device sleep now, so that it does not invalidate the lease term for this request.
    this.#lease.compareClocks();
    const request = new PageLockRequest(given, {
      clock,
      lease: this.#lease,
      onSignalTaken: (holding) => this.#onSignalTaken(holding),
      release: (over) => this.#release(over),
    });
    if (given.wish.ifAvailable)
      request.failAfter(progress, timeoutMs() + WORKER_GRACE_MS, () => this.#errorOf(SILENT));
    this.#send(request);
    return (await request.result) as Awaited<T>;
  }

  async query(): ReturnType<LockManager['query']> {
    const { calls, progress, timeoutMs } = this.deps;
    const result = await calls.call({ method: 'locks' }, progress.timeout(timeoutMs()));
    if (result.outcome !== 'ok') throw this.#errorOf(result);
    const found: Record<'held' | 'pending', LockInfo[]> = { held: [], pending: [] };
    for (const [name, queue] of result.queues)
      for (const { mode, owner, token } of queue)
        found[token === null ? 'pending' : 'held'].push({
          name: originalName(name),
          mode,
          clientId: String(owner),
        });
    return found;
  }

  /** Returns a lock's signal to a test kit. Unlike `lock.signal`, this does not let a blocked page hand the lock over. */
  signalOf(lock: Lock): AbortSignal {
    return ([...this.#attempts.keys()].find((request) => request.lock === lock) ?? lock).signal;
  }

  onEvent(event: Exclude<NodeEvent, { type: 'progress' }>): void {
    if (event.type === 'lease' && event.needsReceipt) this.deps.calls.node?.post({ type: 'receipt' });
    if (event.type === 'lease' || event.type === 'date') {
      if (event.type === 'lease') this.#lease.extend(event.term);
      else this.#lease.compareDates(event.askedOn, event.date);
      for (const attempt of this.#attempts.values()) this.#start(attempt);
      return;
    }
    if (event.type === 'released') {
      this.#releasing.get(event.id)?.();
      return;
    }
    const attempt = this.#byId.get(event.id);
    if (attempt === undefined) return;
    const { request } = attempt;
    if (event.type === 'granted') {
      attempt.token = event.token;
      attempt.endWait ??= this.deps.waits.begin('cluster');
      this.#start(attempt);
    } else if (event.type === 'queued') endWaitOf(attempt);
    else if (event.type === 'unavailable') request.deny();
    else if (request.stage === 'holding') request.lose(event.failure.reason);
    // The leader is removing this member. Either the removal commits, and the next node takes over the request, or a new
    // leader discards the removal, and this node continues.
    else if (event.failure.code === 'not-a-member') this.#requeue(request);
    else if (event.type === 'failed' || request.given.wish.ifAvailable)
      request.fail(this.#errorOf(event.failure));
    else this.#requeue(request);
  }

  /** Handles the end of the node: aborts the held locks, and queues the waiting requests for the next node. */
  onNodeEnd(): void {
    const requests = [...this.#attempts.keys()];
    for (const request of requests) if (request.stage === 'waiting') this.#send(request);
    for (const request of requests)
      if (request.stage === 'holding') request.lose('This tab’s node has ended, and has lost its locks.');
    for (const done of this.#releasing.values()) done();
  }

  /** Rejects all requests. */
  end(error: Error): void {
    for (const request of [...this.#attempts.keys()]) request.fail(error);
  }

  #start(attempt: Attempt): void {
    const { request, token } = attempt;
    if (request.stage !== 'waiting' || token === null || !this.#lease.isFresh) return;
    endWaitOf(attempt);
    if (request.given.wish.ifAvailable && this.#hasOvertaken(attempt)) this.#requeue(request);
    else request.grant(token);
  }

  /** Whether an earlier request for the same lock was resent after this attempt, and is still waiting. */
  #hasOvertaken({ id, request }: Attempt): boolean {
    for (const [earlier, attempt] of this.#attempts) {
      if (earlier === request) break;
      if (attempt.id > id && earlier.stage === 'waiting' && earlier.given.name === request.given.name)
        return true;
    }
    return false;
  }

  /**
   * Tells the worker that the holder has taken its signal. This bypasses the call queue, because the page may block
   * before the queue advances.
   */
  #onSignalTaken(request: PageLockRequest): void {
    const attempt = this.#attempts.get(request);
    if (attempt === undefined) return;
    this.deps.calls.node?.post({ type: 'abortable', lock: attempt.id, name: storedName(request.given.name) });
  }

  /**
   * Resends a request, followed by this page's later requests for the same lock, so that they keep their order.
   *
   * A request with `ifAvailable` does not follow one without it. It keeps its attempt, so that it can fail with its own
   * cause, and `#start` resends it if it is granted out of order. It does follow another with `ifAvailable`, or else
   * each of their rejections during a removal would resend the rest of the queue.
   */
  #requeue(first: PageLockRequest): void {
    const requests = [...this.#attempts.keys()];
    for (const request of requests.slice(requests.indexOf(first))) {
      const { name, wish } = request.given;
      const follows = name === first.given.name && (first.given.wish.ifAvailable || !wish.ifAvailable);
      if (follows && request.stage === 'waiting') this.#send(request);
    }
  }

  #send(request: PageLockRequest): void {
    const { calls, waits, timeoutMs } = this.deps;
    const { name, wish } = request.given;
    this.#withdraw(request);
    const id = (this.#lastId += 1);
    const withdraw = calls.post({ type: 'lock', id, name: storedName(name), wish, timeoutMs: timeoutMs() });
    const attempt = { id, request, withdraw, token: null, endWait: waits.begin('cluster') };
    this.#attempts.set(request, attempt);
    this.#byId.set(id, attempt);
  }

  /**
   * Withdraws the request's current attempt. Returns the attempt's id if a node will confirm the release, or else null.
   */
  #withdraw(request: PageLockRequest): number | null {
    const attempt = this.#attempts.get(request);
    const { node } = this.deps.calls;
    if (attempt === undefined) return null;
    this.#byId.delete(attempt.id);
    endWaitOf(attempt);
    if (node === null) {
      attempt.withdraw();
      return null;
    }
    // Queue a release even if the request is still unsent, behind a delayed write. Cancelling the request would hide it
    // from the calls that were queued after it.
    this.deps.calls.post({ type: 'release', id: attempt.id });
    return attempt.id;
  }

  async #release(request: PageLockRequest): Promise<void> {
    const id = this.#withdraw(request);
    this.#attempts.delete(request);
    if (id === null) return;
    const endWait = this.deps.waits.begin('cluster');
    await new Promise<void>((resolve) => {
      const done = (): void => {
        cancel();
        endWait();
        this.#releasing.delete(id);
        resolve();
      };
      const cancel = this.deps.clock.after(this.deps.timeoutMs(), done);
      this.#releasing.set(id, done);
    });
  }

  /** The outcome is always `failed`: a failed request leaves no lock behind, and a query changes nothing. */
  #errorOf(failure: Failure): Error {
    return this.deps.errorOf({ ...failure, outcome: 'failed' });
  }
}

function endWaitOf(attempt: Attempt): void {
  attempt.endWait?.();
  attempt.endWait = null;
}
