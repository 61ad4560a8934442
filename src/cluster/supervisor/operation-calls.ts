import type { Remote } from 'comlink';
import { Reader } from '../../core/common/bytes.ts';
import { IntegerMap } from '../../core/common/integer-map.ts';
import type { Failure } from '../../base/results.ts';
import { createBatchWriter } from '../../transport/batch-writer.ts';
import type {
  CallOf,
  OperationName,
  OperationResultOf,
  NodeEvent,
  PageRequest,
} from '../../node/contract/contract.ts';
import { readResponse, writeCall } from '../../node/contract/operation-codec.ts';
import type { Clock } from '../../base/clock.ts';

/** The worker enforces each deadline. If it hangs, the page gives up this much later. */
export const WORKER_GRACE_MS = 2000;
const SWEEP_PERIOD_MS = 500;

/** A call that times out in the worker is `unknown`. */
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
  readonly onEnd: (() => void) | undefined;
  readonly resolve: (value: never) => void;
  readonly reject: (error: Error) => void;
}

/** The worker is gone. It may or may not have carried out the call. */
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
 * The page's calls of one worker. All of them end when the worker does.
 *
 * Operations have a port of their own, and those of one task go as one message. Comlink carries all other calls. It adds a
 * listener for each call in flight, and each response wakes all listeners.
 */
export class OperationCalls {
  onEvent: (event: NodeEvent) => void = () => undefined;
  /** Called before `onEvent`, with the id of the session that owns this tab's locks and ephemeral keys. */
  onLease: (session: number) => void = () => undefined;
  hasEnded = false;
  /** Each rejects a Comlink call in flight. */
  readonly #guarded = new Set<(reason: NodeGone) => void>();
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
   * The result is `unknown` if the worker does not respond in time. Rejects for a bug of the worker, and for a call that
   * cannot be encoded. `onEnd` is called when the call ends, which saves a further promise.
   */
  call<M extends OperationName>(
    call: CallOf<M>,
    timeoutMs: number,
    onEnd?: () => void,
  ): Promise<OperationResultOf<M>> {
    return new Promise((resolve, reject) => {
      const id = this.#next;
      this.#next += 1;
      try {
        this.#write((writer) => writeCall(writer, id, call, timeoutMs));
      } catch (error) {
        onEnd?.();
        throw error;
      }
      const deadline = this.clock.now() + timeoutMs + WORKER_GRACE_MS;
      this.#pending.set(id, { deadline, onEnd, resolve, reject });
      this.#planSweep();
    });
  }

  /** Sends a request behind all calls so far. */
  post(request: PageRequest): void {
    this.#write.flush();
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

  /** The worker has ended. */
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
      const response = readResponse(reader);
      const pending = this.#pending.get(id);
      this.#pending.delete(id);
      pending?.onEnd?.();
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
    for (const [id, { onEnd, resolve }] of this.#pending.where(({ deadline }) => deadline <= now)) {
      this.#pending.delete(id);
      onEnd?.();
      resolve(failure as never);
    }
  }
}
