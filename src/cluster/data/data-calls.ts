import type { NodeConfig } from '../../config/node-config.ts';
import { encodeTransaction, type Instruction } from '../../core/kv/instruction.ts';
import type { SessionPlace } from '../../core/session/client.ts';
import type { CallOf, OperationName, PageRequest, ResultOf } from '../../node/contract.ts';
import { CallQueue } from '../../runtime/call-queue.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { Failure, WriteResult } from '../../runtime/results.ts';
import type { OperationCalls } from '../supervisor/operation-calls.ts';

const STARTING: Failure = {
  outcome: 'failed',
  code: 'not-running',
  reason: 'This tab’s node did not start in time, so nothing was done.',
};

/** The one path from a page to its node. While the node restarts, calls wait here in their order. */
export class DataCalls {
  /** Why calls fail without waiting. Null: a node runs, or will run. */
  stop: Failure | null = null;
  #node: OperationCalls | null = null;
  readonly #queue: CallQueue;

  constructor(clock: Clock, { limits }: NodeConfig) {
    this.#queue = new CallQueue(clock, limits.pendingRequests, STARTING);
  }

  get node(): OperationCalls | null {
    return this.#node;
  }

  setNode(node: OperationCalls | null, stop: Failure | null): void {
    this.#node = node;
    this.stop = stop;
    if (stop === null) this.#queue.resume();
    else this.#queue.expire(stop);
  }

  write(
    instructions: readonly Instruction[],
    timeoutMs: number,
    session: SessionPlace | null = null,
  ): Promise<WriteResult> {
    const needsOwner = instructions.some(({ op }) => op === 'OWN');
    return this.call(
      { method: 'transact', command: encodeTransaction(instructions), session, needsOwner },
      timeoutMs,
    );
  }

  call<M extends OperationName>(call: CallOf<M>, timeoutMs: number): Promise<ResultOf<M> | Failure> {
    if (this.#node !== null) return this.#node.call(call, timeoutMs);
    return new Promise((resolve) => {
      const start = (leftMs: number): boolean => {
        if (this.#node !== null) resolve(this.#node.call(call, leftMs));
        return this.#node !== null;
      };
      if (this.stop === null) this.#queue.add({ timeoutMs, start, fail: resolve });
      else resolve(this.stop);
    });
  }

  /** Sends a request once a node runs. Returns a function that withdraws it, and says whether it was still unsent. */
  post(request: PageRequest): () => boolean {
    const start = (): boolean => {
      this.#node?.post(request);
      return this.#node !== null;
    };
    const call = { timeoutMs: Infinity, start };
    this.#queue.add(call);
    return () => this.#queue.cancel(call);
  }
}
