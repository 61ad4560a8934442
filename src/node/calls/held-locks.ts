import { dueAt, type Timeout, type TransferProgress } from '../../shared/base/deadline.ts';
import { encodeTransaction } from '../../core/kv/instruction.ts';
import type { LockParameters } from '../../core/kv/locks.ts';
import type { KeyValueMachine } from '../../core/kv/machine.ts';
import { decodeResult } from '../../core/kv/transaction.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Lease } from '../session/lease.ts';
import { OUT_OF_TOUCH, type Failure } from '../../shared/base/results.ts';
import { isWorthTrying, type CommandResult, type NodeSession } from '../session/session.ts';
import type { OrderedCalls, WriteCall } from './ordered-calls.ts';
import type { QueuedCall } from './call-queue.ts';

const RETRY_MS = 1000;

const lost = (reason: string): Failure => ({ outcome: 'failed', code: 'session-expired', reason });
const STOLEN = lost('Somebody else has taken the lock.');

/** Lock rules, grouped in an object so that tests can replace one with a deliberately buggy version (a mutant). */
export const LOCK_RULES = {
  /**
   * Whether a request in the replicated lock queue is a stray that must be released. A stray has no client on this
   * node: it was aborted in flight, or it seemed lost and the client has made a new request.
   */
  isStray(id: number, known: ReadonlyMap<number, unknown>): boolean {
    return !known.has(id);
  },
};
export type LockRules = typeof LOCK_RULES;

/** An update on a lock request. More messages can follow `queued` and `granted`. All other types are final. */
export type LockMessage =
  /** The request is waiting for the current holder to release the lock. */
  | { readonly type: 'queued' }
  | { readonly type: 'granted'; readonly token: number }
  /** The lock is already held, and the request does not wait because it has the `ifAvailable` option. */
  | { readonly type: 'unavailable' }
  /** The request has lost its place in the queue, or never reached it. The client may make a new one. */
  | { readonly type: 'interrupted'; readonly failure: Failure }
  /** This node no longer holds the lock. */
  | { readonly type: 'lost'; readonly failure: Failure }
  | { readonly type: 'failed'; readonly failure: Failure };

/** The options of a lock request. */
export type RequestOptions = Omit<LockParameters, 'owner'>;

/**
 * Releases a lock, or ends the wait for it. `done` is called once the cluster has done so, or the release has timed
 * out.
 */
export type Release = (done: () => void) => void;

interface Request {
  readonly name: string;
  readonly wish: RequestOptions;
  readonly notify: (message: LockMessage) => void;
  /** The log index of the request's entry, or null if it is not known yet. */
  id: number | null;
  /**
   * The request's progress. It is `accepted` once the state machine has processed it. From then on, a request that is
   * missing from the lock's queue has ended, rather than not arrived yet.
   */
  stage: 'sent' | 'accepted' | 'granted';
  /** True once the client has been sent the `queued` message. */
  isQueued: boolean;
}

export interface HeldLocksDeps {
  readonly clock: Clock;
  readonly values: Pick<KeyValueMachine, 'locks' | 'revision'>;
  readonly session: Pick<NodeSession, 'command' | 'lastSequence'>;
  readonly calls: OrderedCalls;
  readonly lease: Pick<Lease, 'id' | 'ttlMs'>;
  readonly progress: TransferProgress;
  readonly rules: LockRules;
  /** Whether the lease's session has expired in the replicated state. */
  isLeaseExpired(): boolean;
}

/** The locks that this node holds for its clients, or waits for. */
export class HeldLocks {
  /** The requests that were sent to the cluster, in their order. */
  readonly #requests = new Set<Request>();
  /** Those of them whose id is known. */
  readonly #byId = new Map<number, Request>();
  /** By lock, the ids that may have become strays since `#releaseStrays` last ran. */
  readonly #suspects = new Map<string, Set<number>>();
  /** The requests without a response, by the sequence number of their command. */
  readonly #inFlight = new Map<number, Request>();
  /** The ids of the requests that are being released. */
  readonly #leaving = new Set<number>();
  /**
   * The last lease that this node gave up, and the ids of the requests granted under it. The cluster may keep that
   * lease for a while, so `#releaseStrays` releases its waiting requests. The granted ones are left to expire with the
   * lease, because their holders may still be running.
   */
  #former: { readonly owner: number; readonly granted: ReadonlySet<number | null> } | null = null;

  constructor(private readonly deps: HeldLocksDeps) {}

  /** True if any lock is held or requested, in which case the lease must be renewed. */
  get isUsed(): boolean {
    return this.#requests.size > 0;
  }

  /**
   * Requests a lock, and returns the function that releases it. With `ifAvailable`, the request times out after
   * `timeoutMs`. Otherwise it waits indefinitely, and `timeoutMs` only limits how long an unsent request stays queued
   * after its release.
   */
  request(name: string, wish: RequestOptions, timeoutMs: number, notify: Request['notify']): Release {
    const { calls, clock, lease, progress } = this.deps;
    const request: Request = { name, wish, notify, id: null, stage: 'sent', isQueued: false };
    const write: WriteCall = {
      bytes: encodeTransaction([{ op: 'LOCK', key: name, owner: 0, ...wish }]),
      needsOwner: true,
      deadline: wish.ifAvailable ? progress.timeout(timeoutMs) : Infinity,
      send: () =>
        this.#send(
          request,
          write.bytes,
          progress.timeout(Math.min(dueAt(write.deadline) - clock.now(), lease.ttlMs)),
        ),
      fail: (failure) => notify({ type: 'failed', failure }),
    };
    const sending = calls.write(write);
    return (done) => {
      const releasing: QueuedCall = { timeout: Infinity, start: () => this.#release(request, done) };
      calls.queue.add(releasing);
      if (request.id !== null) return;
      // Cancel the request and its release if neither has started in time, so that they don't pile up during an outage.
      clock.after(timeoutMs, () => {
        if (calls.queue.cancel(sending) && calls.queue.cancel(releasing)) done();
      });
    };
  }

  /**
   * Records a request's id just before the state machine applies its command. Knowing the id this early lets `onLock`
   * notice the grant, even if the next entry steals the lock.
   */
  beforeCommand(sequence: number, revision: number): void {
    const request = this.#inFlight.get(sequence);
    if (request !== undefined) this.#identify(request, revision);
  }

  /** Called when the requests `ids` for the lock `name` have changed. If `name` is null, any request may have changed. */
  onLock(name: string | null, ids: readonly number[]): void {
    const changed = name === null ? this.#requests : ids.flatMap((id) => this.#byId.get(id) ?? []);
    for (const request of changed) this.#check(request);
    if (name !== null) this.#suspect(name, ids);
    // Defer the releases, because this runs while the driver applies entries, when it accepts no requests.
    this.deps.clock.soon(() => {
      if (name === null) this.#releaseAllStrays();
      else this.#releaseStrays(name);
    });
  }

  /** Ends all requests, because the lease session that owned them (`owner`) has ended. */
  onLeaseEnd(owner: number): void {
    const granted = [...this.#requests].filter(({ stage }) => stage === 'granted');
    this.#former = { owner, granted: new Set(granted.map(({ id }) => id)) };
    for (const request of this.#requests) this.#lose(request, OUT_OF_TOUCH);
  }

  #send(request: Request, command: Uint8Array, timeout: Timeout): void {
    const { session } = this.deps;
    const before = session.lastSequence;
    let sequence = 0;
    this.#requests.add(request);
    session.command(command, timeout, (result) => {
      this.#inFlight.delete(sequence);
      if (request.stage === 'sent') this.#onResponse(request, result);
      this.#releaseStrays(request.name);
      this.deps.calls.queue.resume();
    });
    // Do not track a command that was rejected immediately, because it will never be applied.
    if (session.lastSequence === before || !this.#requests.has(request)) return;
    sequence = session.lastSequence;
    this.#inFlight.set(sequence, request);
  }

  #onResponse(request: Request, result: CommandResult): void {
    const fail = (code: string, reason: string): void =>
      this.#end(request, { type: 'failed', failure: { outcome: 'failed', code, reason } });
    if (result.outcome !== 'ok') {
      if (isWorthTrying(result) || result.code === 'session-expired') this.#lose(request, result);
      else fail(result.code, result.reason);
      return;
    }
    const response = decodeResult(result.value);
    if (response.applied) {
      this.#identify(request, result.revision ?? result.index);
      request.stage = 'accepted';
      if (this.#requests.has(request)) this.#check(request);
    } else if ('malformed' in response) fail('invalid', response.malformed);
    else if ('measure' in response && response.measure === 'session') this.#lose(request, OUT_OF_TOUCH);
    else fail('overloaded', 'Too many tabs wait for locks.');
  }

  /** Looks up the request in its lock's replicated queue, and tells the client if it was queued, granted or lost. */
  #check(request: Request): void {
    const { id, stage, wish } = request;
    // Wait until this node has applied the request's entry. The leader's response can arrive before that.
    if (id === null || this.deps.values.revision < id) return;
    const token = this.deps.values.locks.find(request.name, id)?.token;
    if (token === null) {
      request.stage = 'accepted';
      if (!request.isQueued) request.notify({ type: 'queued' });
      request.isQueued = true;
    } else if (token !== undefined) {
      request.stage = 'granted';
      if (stage !== 'granted') request.notify({ type: 'granted', token });
    } else if (stage !== 'sent') {
      if (this.deps.isLeaseExpired()) this.#lose(request, OUT_OF_TOUCH);
      else if (stage === 'accepted' && wish.ifAvailable) this.#end(request, { type: 'unavailable' });
      else this.#lose(request, STOLEN);
    }
  }

  /** Releases the request. Returns false if it is still in flight, because a release needs the request's log index. */
  #release(request: Request, done: () => void): boolean {
    if (!this.#requests.has(request)) done();
    else if (request.id === null) return false;
    else this.#unlock(request.name, request.id, done);
    this.#forget(request);
    return true;
  }

  /** Sends an `UNLOCK` command, and repeats it until the request has left the lock's queue. */
  #unlock(name: string, id: number, done?: () => void): void {
    const { clock, session, lease, progress, values } = this.deps;
    this.#leaving.add(id);
    session.command(
      encodeTransaction([{ op: 'UNLOCK', key: name, id }]),
      progress.timeout(lease.ttlMs / 2),
      () => {
        done?.();
        // Give this node time to apply the release before checking whether to retry.
        clock.after(RETRY_MS, () => {
          this.#leaving.delete(id);
          if (values.locks.find(name, id) !== undefined) this.#unlock(name, id);
        });
      },
    );
  }

  /**
   * Releases this node's queued requests that no client awaits. A request with an unknown outcome may enter the queue
   * late, and would block other tabs.
   */
  #releaseStrays(name: string): void {
    const strays = [...(this.#suspects.get(name) ?? [])].filter((id) => this.#isStray(name, id));
    this.#suspects.delete(name);
    if (strays.length === 0) return;
    // A request in flight has no id yet and would look like a stray, so wait for its response.
    if ([...this.#requests].some((each) => each.name === name && each.id === null))
      this.#suspect(name, strays);
    else for (const id of strays) this.#unlock(name, id);
  }

  #releaseAllStrays(): void {
    const { values, lease } = this.deps;
    for (const name of values.locks.owners.namesOf([lease.id ?? 0, this.#former?.owner ?? 0])) {
      const ids = values.locks.queueOf(name).map(({ id }) => id);
      this.#suspect(name, ids);
      this.#releaseStrays(name);
    }
  }

  #isStray(name: string, id: number): boolean {
    const { lease, rules, values } = this.deps;
    const queued = values.locks.find(name, id);
    if (queued === undefined || this.#leaving.has(id)) return false;
    const isFormer = queued.owner === this.#former?.owner && !this.#former.granted.has(id);
    return (queued.owner === lease.id || isFormer) && rules.isStray(id, this.#byId);
  }

  #suspect(name: string, ids: readonly number[]): void {
    const suspects = this.#suspects.get(name) ?? new Set();
    for (const id of ids) suspects.add(id);
    this.#suspects.set(name, suspects);
  }

  #identify(request: Request, id: number): void {
    if (request.id !== null) this.#byId.delete(request.id);
    request.id = id;
    if (this.#requests.has(request)) this.#byId.set(id, request);
  }

  /** Returns false if the request had already ended. */
  #forget(request: Request): boolean {
    if (request.id !== null) this.#byId.delete(request.id);
    return this.#requests.delete(request);
  }

  #lose(request: Request, failure: Failure): void {
    this.#end(request, { type: request.stage === 'granted' ? 'lost' : 'interrupted', failure });
  }

  #end(request: Request, message: LockMessage): void {
    if (!this.#forget(request)) return;
    const { name, id } = request;
    if (id !== null && this.deps.values.locks.find(name, id) !== undefined) this.#suspect(name, [id]);
    request.notify(message);
  }
}
