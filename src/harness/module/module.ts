/** The interface between the lab and a user's algorithm (docs/own-algorithm.md). */

/** A JSON value. It is `any`, so that a JavaScript module can use its own messages and values without casts. */
// oxlint-disable-next-line typescript/no-explicit-any -- see above
type Json = any;

/** The `code` of the error with which `call` rejects: no response in time, `fail` in the handler, or any other error. */
export type CallErrorCode = 'timed-out' | 'refused' | 'threw';

export interface AlgorithmNode {
  /** This member's name. A learner is not among `members`, and acts only as a client. */
  readonly id: string;
  /** The voters' names, in the same order in every tab. */
  readonly members: readonly string[];
  /** Handles one type of message. The handler's result or error is the response to a `call`. */
  on(type: string, handler: (body: Json, from: string) => unknown): void;
  /** Sends a message without waiting for a response. It may be lost, delayed, reordered or duplicated. */
  send(to: string, type: string, body?: unknown): void;
  /** Sends one message, and waits for the response (default: 500 ms). A rejection has a `CallErrorCode`. */
  call(to: string, type: string, body?: unknown, timeoutMs?: number): Promise<Json>;
  /** The only state that survives a crash or a reload. */
  readonly storage: {
    /** Returns a copy of the value, or null. It sees a `set` at once, even before the value is durable. */
    get(key: string): Json;
    /** Resolves once the value is durable. Values become durable in order, one by one. */
    set(key: string, value: unknown): Promise<void>;
  };
  /** Like all timers, it waits while the node is paused. */
  sleep(ms: number): Promise<void>;
  /**
   * In an operation, ends it as `failed`, which guarantees that it never takes effect. Any other error means `unknown`.
   * In a handler, rejects the caller without reporting an error.
   */
  fail(reason: string): never;
}

export interface AlgorithmOperations {
  /** Returns null if the key is missing. */
  get(key: string): Promise<string | null> | string | null;
  /** Null deletes the key. */
  put(key: string, value: string | null): unknown;
  /** Sets the key and returns true if its value is `expected`. Otherwise returns false. */
  cas?(key: string, expected: string | null, value: string | null): Promise<boolean> | boolean;
  /** Describes the node as JSON, for its card and for the module's `invariant`. */
  state?(): unknown;
}

/** The module's default export. It runs in each tab, and again after each crash. */
export type AlgorithmModule = (node: AlgorithmNode) => AlgorithmOperations | Promise<AlgorithmOperations>;
