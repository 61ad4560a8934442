import { dueAt, type Timeout, type TransferProgress } from '../../shared/base/deadline.ts';
import { encodeTransaction } from '../../core/kv/instruction.ts';
import type { LockRequest, LockParameters } from '../../core/kv/locks.ts';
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

/** Tests replace a rule by a mutant. */
export const LOCK_RULES = {
  /**
   * Whether to release a queued request because no client of this node knows it. It was aborted in flight, or is the
   * copy of a request that seemed lost.
   */
  isStray(id: number, known: ReadonlySet<number | null>): boolean {
    return !known.has(id);
  },
};
export type LockRules = typeof LOCK_RULES;

/** The outcome of a lock request. Every message but `queued` and `granted` is the last one. */
export type LockMessage =
  /** The request waits for another holder. */
  | { readonly type: 'queued' }
  | { readonly type: 'granted'; readonly token: number }
  /** Another request holds the lock, and this one has `ifAvailable`. */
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
  /** The index of the request's entry. Null: not known yet. */
  id: number | null;
  /** `accepted`: the state machine has taken the request, so its absence from the queue shows that it has ended. */
  stage: 'sent' | 'accepted' | 'granted';
  /** The client knows that the request waits for another holder. */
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
  /** The log has ended the session of the lease. */
  isLeaseExpired(): boolean;
}

/** The locks that this node holds for its clients, or waits for. */
export class HeldLocks {
  /** The requests that were sent to the cluster, in their order. */
  readonly #requests = new Set<Request>();
  /** The requests without a response, by the sequence number of their command. */
  readonly #inFlight = new Map<number, Request>();
  /** The ids of the requests that are being released. */
  readonly #leaving = new Set<number>();
  /**
   * The last lease that this node gave up. The cluster may keep it and its abandoned requests for a while. Locks that
   * were granted are left to expire with it, because their holders may still be running.
   */
  #former: { readonly owner: number; readonly granted: ReadonlySet<number | null> } | null = null;

  constructor(private readonly deps: HeldLocksDeps) {}

  /** Whether the lease is needed. */
  get isUsed(): boolean {
    return this.#requests.size > 0;
  }

  /** `timeoutMs` applies only with `ifAvailable`, and after the release. Any other request waits for a leader. */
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
   * Call this before the machine applies a command of this node. Then no grant is missed, however soon a steal follows
   * it.
   */
  beforeCommand(sequence: number, revision: number): void {
    const request = this.#inFlight.get(sequence);
    if (request !== undefined) request.id = revision;
  }

  /** The queue of this lock has changed. Null: any queue may have changed. */
  onLock(name: string | null): void {
    const tokens = name === null || !this.isUsed ? undefined : this.#tokensOf(name);
    for (const request of this.#requests)
      if (name === null || request.name === name) this.#check(request, tokens);
    const { clock, values, lease } = this.deps;
    // The driver accepts no request while it applies entries.
    clock.soon(() => {
      for (const each of name === null ? values.locks.owners.namesOf([lease.id ?? 0]) : [name])
        this.#releaseStrays(each);
    });
  }

  /** The session that owned all requests has ended. */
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
    // A command that was rejected immediately is never applied.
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
      request.id = result.revision ?? result.index;
      request.stage = 'accepted';
      if (this.#requests.has(request)) this.#check(request);
    } else if ('malformed' in response) fail('invalid', response.malformed);
    else if ('measure' in response && response.measure === 'session') this.#lose(request, OUT_OF_TOUCH);
    else fail('overloaded', 'Too many tabs wait for locks.');
  }

  /** Compares a request with the queue of its lock. */
  #check(request: Request, tokens = this.#tokensOf(request.name)): void {
    const { id, stage, wish } = request;
    // The leader's response can arrive before this node applies the entry.
    if (id === null || this.deps.values.revision < id) return;
    const token = tokens.get(id);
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
    this.#requests.delete(request);
    return true;
  }

  /** Retries until the request has left the queue. */
  #unlock(name: string, id: number, done?: () => void): void {
    const { clock, session, lease, progress } = this.deps;
    this.#leaving.add(id);
    session.command(
      encodeTransaction([{ op: 'UNLOCK', key: name, id }]),
      progress.timeout(lease.ttlMs / 2),
      () => {
        done?.();
        // Give this node time to apply the release before checking whether to retry.
        clock.after(RETRY_MS, () => {
          this.#leaving.delete(id);
          if (this.#queueOf(name).some((queued) => queued.id === id)) this.#unlock(name, id);
        });
      },
    );
  }

  /**
   * Releases this node's queued requests that no client awaits. A request with an unknown outcome may enter the queue
   * late, and would block other tabs.
   */
  #releaseStrays(name: string): void {
    const { lease, rules } = this.deps;
    const known = new Set<number | null>();
    for (const request of this.#requests) if (request.name === name) known.add(request.id);
    // A request in flight has no id yet and would look like a stray, so wait for its response.
    if (known.has(null)) return;
    for (const { id, owner } of this.#queueOf(name)) {
      const isOwn = owner === lease.id || (owner === this.#former?.owner && !this.#former.granted.has(id));
      if (isOwn && rules.isStray(id, known) && !this.#leaving.has(id)) this.#unlock(name, id);
    }
  }

  #tokensOf(name: string): Map<number, number | null> {
    return new Map(this.#queueOf(name).map(({ id, token }) => [id, token]));
  }

  #queueOf(name: string): readonly LockRequest[] {
    return this.deps.values.locks.queueOf(name);
  }

  #lose(request: Request, failure: Failure): void {
    this.#end(request, { type: request.stage === 'granted' ? 'lost' : 'interrupted', failure });
  }

  #end(request: Request, message: LockMessage): void {
    if (this.#requests.delete(request)) request.notify(message);
  }
}
