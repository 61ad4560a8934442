import { leftMsOf, timeoutUntil, type Timeout } from '../../../shared/base/deadline.ts';
import type { NodeConfig } from '../../../shared/config/node-config.ts';
import { encodeFenced, encodeTransaction, type Instruction } from '../../../core/kv/instruction.ts';
import { isEphemeral, OPS } from '../../../core/kv/ops.ts';
import type { SessionPlace } from '../../../core/session/client.ts';
import type {
  CallOf,
  OperationCall,
  OperationName,
  PageRequest,
  OperationResultOf,
} from '../../../node/contract/contract.ts';
import { CallQueue } from '../../../node/calls/call-queue.ts';
import type { Clock } from '../../../shared/base/clock.ts';
import type { Failure, WriteResult } from '../../../shared/base/results.ts';
import type { LongWaits } from './long-waits.ts';
import type { OpenCall, OperationCalls } from '../../supervisor/operation-calls.ts';
import type { Topics } from '../../supervisor/topics.ts';
import { markIfFenced, type Fence } from '../writes/version-fence.ts';
import { Claims, invalidates } from './claims.ts';

const STARTING: Failure = {
  outcome: 'failed',
  code: 'not-running',
  reason: 'This tab’s node did not start in time, so nothing was done.',
};

const OTHER_HISTORY: Failure = {
  outcome: 'failed',
  code: 'not-running',
  reason:
    'This tab has switched to another copy of the data, so the revisions and tokens in this write are no longer valid.',
};
const HELD: Failure = {
  outcome: 'failed',
  code: 'timed-out',
  reason: 'An earlier write of this tab waited for a transaction, so nothing was done.',
};

/**
 * How a call is ordered relative to this page's other calls.
 *
 * - `last`: the call waits until all earlier calls have started.
 * - `first`: the call overtakes calls that a claim is delaying.
 * - `apart`: the call is a read that needs no ordering, such as one made for a guest.
 */
export type QueuePlace = 'last' | 'first' | 'apart';

export interface WriteOptions {
  /** The longest time that a claim may delay the write. The delay is also capped at half of the timeout. */
  readonly maxHoldMs?: number;
  /** If true, the write is ordered only among other such writes, so it does not wait for the app's large writes. */
  readonly usesSideSession?: boolean;
  /** If this condition is false, nothing is changed, and the write fails with the code `FENCED`. */
  readonly fence?: Fence | null;
}

/**
 * Sends the page's data calls to its node, in order. Calls are queued while the node restarts, and while an earlier
 * write is delayed by a claim.
 */
export class DataCalls {
  /** The failure with which calls are rejected immediately. Null if a node is running or will start. */
  stop: Failure | null = null;
  readonly claims: Claims;
  /**
   * How many times this tab has switched to a different log. Revisions from before a switch are meaningless after it,
   * so queued writes that compare revisions then fail.
   */
  historyChanges = 0;
  #node: OperationCalls | null = null;
  /** How many writes have reached their maximum wait for a claim. Each increment releases all delayed writes. */
  #overdueWrites = 0;
  readonly #queue: CallQueue;
  /**
   * Calls that had no effect before this tab's member was replaced. The next node runs them before those in `#queue`.
   */
  readonly #handedBack: CallQueue;
  /** The main session's writes in flight that have skipped the queue, such as transaction retries. */
  readonly #priorityWrites = new Set<readonly Instruction[]>();

  constructor(
    private readonly clock: Clock,
    { limits }: NodeConfig,
    private readonly waits: LongWaits,
    topics?: Topics,
    roundTripMs?: () => number,
  ) {
    this.#queue = new CallQueue(clock, limits.pendingRequests, STARTING);
    this.#handedBack = new CallQueue(clock, Infinity, STARTING);
    this.claims = new Claims(clock, topics, roundTripMs);
    this.claims.listeners.add(() => this.#queue.resume());
  }

  get node(): OperationCalls | null {
    return this.#node;
  }

  /** True while calls are queued behind a write that a claim is delaying. */
  get isHolding(): boolean {
    return this.#node !== null && !this.#queue.isEmpty;
  }

  setNode(node: OperationCalls | null, stop: Failure | null): void {
    this.#node = node;
    this.stop = stop;
    if (node !== null) node.onHandedBack = (open) => this.#repeat(open);
    for (const queue of [this.#handedBack, this.#queue]) {
      if (stop === null) queue.resume();
      else queue.expire(stop);
    }
  }

  #repeat({ call, deadline, onEnd, resolve }: OpenCall): void {
    onEnd?.();
    resolve(
      this.#enqueue(call, timeoutUntil(deadline, this.clock.now()), () => true, this.#handedBack) as never,
    );
  }

  write(
    instructions: readonly Instruction[],
    timeout: Timeout,
    session: SessionPlace | null = null,
    place: QueuePlace = 'last',
    options: WriteOptions = {},
  ): Promise<WriteResult> {
    const { fence, usesSideSession = false } = options;
    const call = {
      method: 'transact',
      command: fence ? encodeFenced(instructions, fence.condition) : encodeTransaction(instructions),
      session,
      needsOwner: instructions.some(needsOwner),
      usesSideSession,
      comparesRevisions: instructions.some(comparesRevision),
    } as const;
    const isInTurn = place === 'last' && this.stop === null;
    const isHeld = isInTurn ? this.claims.holding(instructions) : null;
    let written: Promise<WriteResult>;
    if (place === 'first' && !usesSideSession && this.#node !== null)
      written = this.#withPriority(instructions, this.call(call, timeout, place));
    else if (isHeld !== null || (isInTurn && usesSideSession))
      written = this.#writeInTurn(call, instructions, timeout, isHeld, options);
    else written = this.call(call, timeout, place);
    return fence ? withFenceMarked(written, fence) : written;
  }

  /** Sends a write that may have to wait for a claim, or for a write that has skipped the queue. */
  #writeInTurn(
    call: CallOf<'transact'>,
    instructions: readonly Instruction[],
    timeout: Timeout,
    isHeld: (() => boolean) | null,
    { maxHoldMs = Infinity, usesSideSession = false }: WriteOptions,
  ): Promise<WriteResult> {
    // A large retry can outlast its claim. It would never succeed if conflicting writes could then overtake it.
    const mustYield = (): boolean =>
      usesSideSession && [...this.#priorityWrites].some((each) => invalidates(instructions, each));
    if (isHeld === null)
      return mustYield() ? this.#enqueue(call, timeout, () => !mustYield()) : this.call(call, timeout);
    // A claim blocks this write. Wait for at most half of the timeout, then release all delayed writes together. If
    // each write were released at its own deadline, they would form a steady stream, leaving the claiming transaction
    // no gap in which to commit.
    const overdueBefore = this.#overdueWrites;
    const cancel = this.clock.after(Math.min(leftMsOf(timeout, this.clock.now()) / 2, maxHoldMs), () => {
      if (mayStart()) return;
      this.#overdueWrites += 1;
      this.#queue.resume();
    });
    const mayStart = (): boolean => this.#overdueWrites > overdueBefore || !isHeld();
    return this.#enqueue(call, timeout, () => mayStart() && !mustYield()).finally(cancel);
  }

  #withPriority(instructions: readonly Instruction[], result: Promise<WriteResult>): Promise<WriteResult> {
    const end = (): void => {
      this.#priorityWrites.delete(instructions);
      this.#queue.resume();
    };
    this.#priorityWrites.add(instructions);
    void result.then(end, end);
    return result;
  }

  call<M extends OperationName>(
    call: CallOf<M>,
    timeout: Timeout,
    place: QueuePlace = 'last',
  ): Promise<OperationResultOf<M> | Failure> {
    if (this.#node !== null && (place !== 'last' || this.#queue.isEmpty))
      return this.#node.call(call, timeout, this.waits.begin('cluster'));
    return this.#enqueue(call, timeout, () => true);
  }

  #enqueue<M extends OperationName>(
    call: CallOf<M>,
    timeout: Timeout,
    mayStart: () => boolean,
    queue = this.#queue,
  ): Promise<OperationResultOf<M> | Failure> {
    const endWait = this.waits.begin('cluster');
    const { historyChanges } = this;
    return new Promise((resolve) => {
      const start = (left: Timeout): boolean => {
        if (this.#node === null || !mayStart()) return false;
        if (historyChanges !== this.historyChanges && comparesRevisions(call)) fail(OTHER_HISTORY);
        else resolve(this.#node.call(call, left, endWait));
        return true;
      };
      const fail = (failure: Failure): void => {
        endWait();
        resolve(failure === STARTING && this.#node !== null ? HELD : failure);
      };
      if (this.stop === null) queue.add({ timeout, start, fail });
      else fail(this.stop);
    });
  }

  /**
   * Sends a request once a node is running. Returns a cancel function, which returns true if the request was unsent.
   */
  post(request: PageRequest): () => boolean {
    const start = (): boolean => {
      this.#node?.post(request);
      return this.#node !== null;
    };
    const call = { timeout: Infinity, start };
    this.#queue.add(call);
    return () => this.#queue.cancel(call);
  }
}

/**
 * Owner 0 is a placeholder, which the node replaces with this tab's session. An update of an existing ephemeral key
 * needs no replacement, because it already names the key's owner.
 */
function needsOwner(instruction: Instruction): boolean {
  return isEphemeral(instruction) && instruction.owner === 0;
}

function comparesRevision({ op }: Instruction): boolean {
  return OPS[op].effect === 'check-revision';
}

function withFenceMarked(written: Promise<WriteResult>, fence: Fence): Promise<WriteResult> {
  return written.then((result) => markIfFenced(result, fence));
}

function comparesRevisions(call: OperationCall): boolean {
  return call.method === 'transact' && call.comparesRevisions === true;
}
