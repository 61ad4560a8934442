import type { Remote } from 'comlink';
import {
  deadlineOf,
  dueAt,
  leftMsOf,
  startOf,
  type Deadline,
  type Timeout,
} from '../../shared/base/deadline.ts';
import { Reader } from '../../core/common/bytes.ts';
import { IntegerMap } from '../../core/common/integer-map.ts';
import type { Failure } from '../../shared/base/results.ts';
import { BatchWriter } from '../../node/transport/batch-writer.ts';
import type {
  CallOf,
  OperationCall,
  OperationName,
  OperationResponse,
  OperationResultOf,
  NodeEvent,
  PageRequest,
  SeenWrite,
} from '../../node/contract/contract.ts';
import {
  OWNERS_ID,
  readOwnedItems,
  readResponse,
  SEEN_ID,
  SIDE_ID_OFFSET,
  writeCall,
} from '../../node/contract/operation-codec.ts';
import type { Clock } from '../../shared/base/clock.ts';

/** How long past a call's deadline the page waits. The worker enforces deadlines, so this matters only if it hangs. */
export const WORKER_GRACE_MS = 2000;
const SWEEP_PERIOD_MS = 500;

/** The result of a call that the worker does not answer in time. The call may still have taken effect. */
export const SILENT: Failure = {
  outcome: 'unknown',
  code: 'timed-out',
  reason: 'This tab’s node does not answer.',
};
export const ENDED: Failure = {
  outcome: 'unknown',
  code: 'not-running',
  reason: 'This tab’s node has ended.',
};

/** A call that has no result yet. */
export interface OpenCall {
  readonly call: OperationCall;
  /** When the app made the call that this operation belongs to. */
  readonly startedAt: number;
  readonly deadline: Deadline;
  /** Why the old node rejected the call. The caller gets this only if no replacement node takes the call. */
  refusal: Failure | null;
  readonly onEnd: (() => void) | undefined;
  readonly resolve: (value: never) => void;
  readonly reject: (error: Error) => void;
}

/** The error for a call to a worker that has ended. The call may or may not have taken effect. */
export class NodeGone extends Error {
  constructor() {
    super(ENDED.reason);
  }
}

/** Turns `NodeGone` into null. */
export function nullIfGone(error: unknown): null {
  if (error instanceof NodeGone) return null;
  throw error;
}

/**
 * Tracks the page's calls to one worker, and settles all pending calls when the worker ends.
 *
 * Data operations use a dedicated port, and are batched into one message per task. All other calls use Comlink, which
 * is too slow for many concurrent calls: it adds a listener per call, and runs every listener for each response.
 */
export class OperationCalls {
  onEvent: (event: NodeEvent) => void = () => undefined;
  /** Called before `onEvent`, with the id of the session that owns this tab's locks and ephemeral keys. */
  onLease: (session: number) => void = () => undefined;
  /** Called before `onEvent` when a transfer has made progress. */
  onProgress: () => void = () => undefined;
  /** Called with the newest write that the node has applied, before any call that depends on that write resolves. */
  onSeen: (write: SeenWrite) => void = () => undefined;
  /** Called by `retire` for each call that the next node must retry, in the original call order. */
  onHandedBack: (open: OpenCall) => void = () => undefined;
  /**
   * True if the tab rejoins as a new member when this member is removed. Calls rejected with `not-a-member` then stay
   * pending, so that the new member can retry them.
   */
  isReplaceable = false;
  hasEnded = false;
  #isRetiring = false;
  /** The id of the last call that may have taken effect. Retrying an earlier call would break the call order. */
  #lastPlaced = 0;
  /** The `reject` functions of the Comlink calls in flight. */
  readonly #guarded = new Set<(reason: NodeGone) => void>();
  readonly #pending = new IntegerMap<OpenCall>();
  readonly #batch = new BatchWriter((bytes) => this.port.postMessage(bytes, [bytes.buffer]));
  #next = 1;
  #sweeping: (() => void) | null = null;

  constructor(
    private readonly port: MessagePort,
    private readonly clock: Clock,
  ) {
    port.onmessage = ({ data }: MessageEvent<Uint8Array | NodeEvent>) => {
      if (!('type' in data)) {
        this.#onResponses(data);
        return;
      }
      if (data.type === 'lease') this.onLease(data.session);
      if (data.type === 'progress') this.onProgress();
      this.onEvent(data);
    };
  }

  /**
   * Sends an operation to the worker. The outcome is `unknown` if the worker does not respond in time. The promise
   * rejects if the worker hits a bug or the call cannot be encoded. `onEnd` works like `finally`, without allocating
   * another promise.
   */
  call<M extends OperationName>(
    call: CallOf<M>,
    timeout: Timeout,
    onEnd?: () => void,
  ): Promise<OperationResultOf<M>> {
    return new Promise((resolve, reject) => {
      const id = this.#next;
      this.#next += 1;
      const now = this.clock.now();
      const idleMs = typeof timeout === 'number' ? 0 : timeout.idleMs;
      try {
        writeCall(this.#batch.begin(), id, call, leftMsOf(timeout, now), idleMs);
        this.#batch.end();
      } catch (error) {
        onEnd?.();
        throw error;
      }
      const deadline = deadlineOf(timeout, now);
      const startedAt = startOf(timeout, now);
      this.#pending.set(id, { call, startedAt, deadline, refusal: null, onEnd, resolve, reject });
      if (this.hasEnded) this.#settle(id, ENDED);
      else if (this.#sweeping === null) this.#planSweep();
    });
  }

  /** The start time of the oldest call that is waiting for the node, or `Infinity` if there is none. */
  get waitingSince(): number {
    return this.#pending.where().reduce((oldest, [, { startedAt }]) => Math.min(oldest, startedAt), Infinity);
  }

  /** Sends a request after all earlier calls. */
  post(request: PageRequest): void {
    this.#batch.flush();
    this.port.postMessage(request, request.type === 'watch' ? [request.port] : []);
  }

  /** Returns the worker's Comlink API, with calls that reject with `NodeGone` once the worker has ended. */
  guard<A extends object>(api: Remote<A>): Remote<A> {
    return new Proxy(api, {
      get:
        (target, method) =>
        (...args: unknown[]) =>
          new Promise((resolve, reject) => {
            if (this.hasEnded) throw new NodeGone();
            const calling = (Reflect.get(target, method) as (...args: unknown[]) => Promise<unknown>)(
              ...args,
            );
            this.#guarded.add(reject);
            void calling.then(resolve, reject).finally(() => this.#guarded.delete(reject));
          }),
    });
  }

  /** Stops the node, and passes the calls that are safe to retry to `onHandedBack`. */
  async retire(): Promise<void> {
    if (this.hasEnded || this.#pending.size === 0) return;
    this.#isRetiring = true;
    await this.call({ method: 'retire' }, 0);
    for (const [id, { call, refusal }] of this.#pending)
      if (call.method === 'transact' && refusal === null) this.#settle(id, ENDED);
    for (const [id, open] of this.#pending) {
      if (id < this.#lastPlaced) continue;
      this.#pending.delete(id);
      this.onHandedBack(open);
    }
  }

  /** Settles all pending calls and closes the port. Call this when the worker has ended. */
  close(): void {
    this.hasEnded = true;
    for (const reject of this.#guarded) reject(new NodeGone());
    this.#guarded.clear();
    this.port.close();
    this.#giveUp(Number.POSITIVE_INFINITY, ENDED);
    this.#sweeping?.();
  }

  #onResponses(bytes: Uint8Array): void {
    const reader = new Reader(bytes);
    while (!reader.isAtEnd) {
      const id = reader.integer();
      if (id === SEEN_ID) {
        this.onSeen({ index: reader.integer(), term: reader.integer() });
        continue;
      }
      if (id === OWNERS_ID) {
        const owned = readOwnedItems(reader);
        this.#settle(owned.id, owned.response);
        continue;
      }
      this.#onResponse(id > SIDE_ID_OFFSET ? id - SIDE_ID_OFFSET : id, readResponse(reader));
    }
  }

  #onResponse(id: number, response: OperationResponse | Error): void {
    const pending = this.#pending.get(id);
    if (pending !== undefined && this.#isRefusal(pending.call, response)) pending.refusal = response;
    else this.#settle(id, response);
  }

  #isRefusal({ method }: OperationCall, response: OperationResponse | Error): response is Failure {
    if (response instanceof Error || response.outcome === 'ok') return false;
    if (method === 'transact' && response.outcome === 'unknown') return false;
    return response.code === 'not-a-member'
      ? this.isReplaceable
      : response.code === 'not-running' && this.#isRetiring;
  }

  #settle(id: number, response: OperationResponse | Error): void {
    const pending = this.#pending.get(id);
    if (pending === undefined) return;
    this.#pending.delete(id);
    pending.onEnd?.();
    if (response instanceof Error) {
      pending.reject(response);
      return;
    }
    if (mayBePlaced(pending.call, response)) this.#lastPlaced = Math.max(this.#lastPlaced, id);
    pending.resolve(response as never);
  }

  #planSweep(): void {
    this.#sweeping = this.clock.after(SWEEP_PERIOD_MS, () => {
      this.#sweeping = null;
      this.#giveUp(this.clock.now(), SILENT);
      if (this.#pending.size > 0) this.#planSweep();
    });
  }

  #giveUp(now: number, failure: Failure): void {
    const isDue = ({ deadline, refusal }: OpenCall): boolean =>
      dueAt(deadline) + (refusal === null ? WORKER_GRACE_MS : 0) <= now;
    for (const [id, { refusal }] of this.#pending.where(isDue)) this.#settle(id, refusal ?? failure);
  }
}

/**
 * Whether the call is a write that may be in the log, or a successful linearizable read. Retrying an earlier call after
 * such a call would break the call order.
 */
function mayBePlaced(call: OperationCall, response: OperationResponse): boolean {
  // A write whose condition failed also counts, because it has a log index.
  if (call.method === 'transact') return response.outcome === 'unknown' || 'index' in response;
  const isOrderedRead = 'consistency' in call ? call.consistency !== 'local' : call.method === 'locks';
  return isOrderedRead && response.outcome === 'ok';
}
