import { inMicrotask } from '../../../shared/base/microtask.ts';
import type { WatchResponse, WatchMessage, WatchScope } from '../../../node/contract/contract.ts';
import type { WindowScope } from '../../../node/contract/windows.ts';
import { scopeAfter } from '../../../node/contract/resumed-scope.ts';

/** Asks a node to send the watch messages for `scope` to `port`. */
export type WatchSource<P = MessagePort> = (scope: WatchScope, port: P, isResumed: boolean) => void;

/** The page's end of the channel on which a watch receives messages. */
export interface ReaderPort extends Pick<MessagePort, 'onmessage' | 'close'> {
  postMessage(response: WatchResponse): void;
}

/** Lazily converts a watch message into the values that the iterator yields. If it throws, the watch ends. */
export type Unpack<T> = (message: WatchMessage) => Generator<T, void>;

type Result<T> = IteratorResult<T, undefined>;

const DONE = { done: true, value: undefined } as const;

/**
 * The async iterator of a watch. It requests the next message from the node only once the reader has consumed the
 * previous one. It survives node restarts.
 */
export class Watch<T> implements AsyncIterableIterator<T, undefined> {
  /** Stops Vue from wrapping this object in a proxy, which could not access the private fields. */
  readonly [Symbol.toStringTag] = 'Watch';
  #unread: Iterator<T, void>[] = [];
  readonly #readers: { resolve(result: Result<T>): void; reject(reason: unknown): void }[] = [];
  #port: ReaderPort | null = null;
  #isResumed = false;
  /** True while the node is waiting for this watch to request the next message. */
  #hasPaused = false;
  /** Null while the watch is active. After it ends, holds the error that the iterator has yet to throw, if any. */
  #errors: unknown[] | null = null;

  constructor(
    private scope: WatchScope,
    private readonly unpack: Unpack<T>,
    private readonly onEnd: () => void,
  ) {}

  /** Switches to another node as the source. */
  follow<P>({ port1, port2 }: { port1: ReaderPort; port2: P }, node: WatchSource<P>): void {
    this.#disconnect();
    this.#port = port1;
    port1.onmessage = ({ data }: MessageEvent<WatchMessage>) => this.#onMessage(data);
    node(this.scope, port2, this.#isResumed);
  }

  /** Makes the next node start with a full state, and ignores further messages from the current node. */
  forgetRevision(): void {
    this.#disconnect();
    const scope = { ...this.scope };
    delete scope.from;
    delete scope.mark;
    this.scope = scope;
  }

  /**
   * Asks the node to report its revision even if no watched key has changed, either now or after `afterMs`. A delayed
   * request replaces any earlier delayed request.
   */
  ask(afterMs?: number): void {
    this.#port?.postMessage(afterMs ?? 'now');
  }

  /**
   * Asks the node to report its revision, unless it has already sent `revision` or a later one. A redundant message
   * would delay the delivery of the next change.
   */
  reach(revision: number): void {
    this.#port?.postMessage({ reach: revision });
  }

  /** Makes the node buffer fewer changes until it next sends a message. */
  trim(): void {
    this.#port?.postMessage({ reach: 0, trims: true });
  }

  /** Sets the scopes to watch in addition to the main scope, replacing any set earlier. */
  watchAlso(also: readonly WindowScope[]): void {
    this.scope = { ...this.scope, also };
    this.#port?.postMessage(also);
  }

  next(): Promise<Result<T>> {
    return new Promise((resolve, reject) => {
      if (this.#readers.push({ resolve, reject }) === 1) this.#serve();
    });
  }

  return(): Promise<Result<T>> {
    this.#unread = [];
    this.end(null);
    return Promise.resolve(DONE);
  }

  [Symbol.asyncIterator](): this {
    return this;
  }

  /** Ends the watch. Messages that have arrived can still be read. Then the loop ends, or throws `error`. */
  end(error: Error | null): void {
    if (this.#errors !== null) return;
    this.#errors = error === null ? [] : [error];
    this.#disconnect();
    this.onEnd();
    // Defer, because this method may have been called from within `unpack`, through `onMissed`.
    inMicrotask(() => this.#serve());
  }

  #onMessage(message: WatchMessage): void {
    // Record where to resume after a node restart. At revision 0, there is no history to resume from.
    if (message.revision > 0) this.scope = scopeAfter(this.scope, message);
    this.#isResumed = message.standing !== 'early';
    this.#hasPaused = true;
    this.#unread.push(this.unpack(message));
    this.#serve();
  }

  #serve(): void {
    for (let reader = this.#readers[0]; reader !== undefined; reader = this.#readers[0]) {
      try {
        const result = this.#take();
        if (result === null) return;
        reader.resolve(result);
      } catch (error) {
        reader.reject(error);
        void this.return();
      }
      this.#readers.shift();
    }
  }

  /** Takes the next result, or returns null if the reader has to wait for the node. */
  #take(): Result<T> | null {
    for (let source = this.#unread[0]; source !== undefined; source = this.#unread[0]) {
      const result = source.next();
      if (result.done !== true) return result;
      this.#unread.shift();
    }
    if (this.#errors?.length === 0) return DONE;
    if (this.#errors !== null) throw this.#errors.pop();
    if (this.#hasPaused) this.#respond('more');
    return null;
  }

  #respond(response: WatchResponse): void {
    this.#hasPaused = false;
    this.#port?.postMessage(response);
  }

  #disconnect(): void {
    if (this.#port === null) return;
    this.#respond('end');
    this.#port.onmessage = null;
    this.#port.close();
  }
}
