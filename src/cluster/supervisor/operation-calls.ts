import { Reader } from '../../core/bytes.ts';
import { IntegerMap } from '../../core/integer-map.ts';
import type { Failure } from '../../runtime/results.ts';
import { createBatchWriter } from '../../transport/batch-writer.ts';
import type { CallOf, OperationName, ResultOf, NodeEvent, PageRequest } from '../../node/contract.ts';
import { readResponse, writeCall } from '../../node/operation-codec.ts';
import type { Clock } from '../../runtime/clock.ts';

/** The worker keeps time itself; if even that does not answer, the page gives up a little later. */
export const WORKER_GRACE_MS = 2000;
const SWEEP_PERIOD_MS = 500;

/** What was asked of a worker that then said nothing may have happened. */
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

interface Pending {
  readonly deadline: number;
  readonly resolve: (value: never) => void;
  readonly reject: (error: Error) => void;
}

/**
 * The page's end of the worker's port for operations. What is called in one task goes as one message, and answers
 * come so, too. Comlink, which carries all other calls, listens once for each call under way, and every answer
 * wakes all of these.
 */
export class OperationCalls {
  onEvent: (event: NodeEvent) => void = () => undefined;
  /** Called before `onEvent`, with the id of the session that owns this tab's locks and ephemeral keys. */
  onLease: (session: number) => void = () => undefined;
  readonly #pending = new IntegerMap<Pending>();
  readonly #write = createBatchWriter((bytes) => this.port.postMessage(bytes, [bytes.buffer]));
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
      this.onEvent(data);
    };
  }

  /**
   * Always answered: as `unknown` where the worker says nothing for longer than `timeoutMs`. Rejects for a bug of the
   * worker, and for what cannot be written.
   */
  call<M extends OperationName>(call: CallOf<M>, timeoutMs: number): Promise<ResultOf<M>> {
    return new Promise((resolve, reject) => {
      const id = this.#next;
      this.#next += 1;
      this.#write((writer) => writeCall(writer, id, call, timeoutMs));
      const deadline = this.clock.now() + timeoutMs + WORKER_GRACE_MS;
      this.#pending.set(id, { deadline, resolve, reject });
      this.#planSweep();
    });
  }

  /** Sends a request behind all calls so far. */
  post(request: PageRequest): void {
    this.#write.flush();
    this.port.postMessage(request, request.type === 'watch' ? [request.port] : []);
  }

  /** The worker has ended: nobody will answer any more. */
  close(): void {
    this.port.close();
    this.#giveUp(Number.POSITIVE_INFINITY, ENDED);
    this.#sweeping?.();
  }

  #onResponses(bytes: Uint8Array): void {
    const reader = new Reader(bytes);
    while (!reader.isAtEnd) {
      const id = reader.integer();
      const response = readResponse(reader);
      const pending = this.#pending.get(id);
      this.#pending.delete(id);
      if (response instanceof Error) pending?.reject(response);
      else pending?.resolve(response as never);
    }
  }

  #planSweep(): void {
    this.#sweeping ??= this.clock.after(SWEEP_PERIOD_MS, () => {
      this.#sweeping = null;
      this.#giveUp(this.clock.now(), SILENT);
      if (this.#pending.size > 0) this.#planSweep();
    });
  }

  #giveUp(now: number, failure: Failure): void {
    for (const [id, { resolve }] of this.#pending.where(({ deadline }) => deadline <= now)) {
      this.#pending.delete(id);
      resolve(failure as never);
    }
  }
}
