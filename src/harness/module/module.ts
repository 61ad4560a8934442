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

type Answer<T> = T | Promise<T>;

export type TransactionStep =
  | readonly ['read', key: string]
  | readonly ['append', key: string, value: string];

/** The methods of each workload (docs/workloads.md). */
interface WorkloadMethods {
  register: {
    /** Returns null if the key is missing. */
    get(key: string): Answer<string | null>;
    /** Null deletes the key. */
    put(key: string, value: string | null): unknown;
    /** Sets the key and returns true if its value is `expected`. Otherwise returns false. */
    cas?(key: string, expected: string | null, value: string | null): Answer<boolean>;
  };
  ids: { generate(): Answer<string | number> };
  set: { add(element: string): unknown; read(): Answer<readonly string[]> };
  counter: { add(delta: number): unknown; read(): Answer<number> };
  log: {
    /** Returns the value's offset. */
    append(key: string, value: string): Answer<number>;
    /** Returns the key's next entries in order, starting at the offset `from`. */
    poll(key: string, from: number): Answer<readonly (readonly [offset: number, value: string])[]>;
  };
  transactions: {
    /** Returns the key's list for each read, and null for each append. */
    transact(steps: readonly TransactionStep[]): Answer<readonly (readonly string[] | null)[]>;
  };
}

/** The values of a module's export `workload`. */
export type WorkloadName = keyof WorkloadMethods;

export type AlgorithmOperations<W extends WorkloadName = 'register'> = WorkloadMethods[W] & {
  /** Describes the node as JSON, for its card and for the module's `invariant`. */
  state?(): unknown;
};

/** The module's default export. It runs in each tab, and again after each crash. */
export type AlgorithmModule<W extends WorkloadName = 'register'> = (
  node: AlgorithmNode,
) => Answer<AlgorithmOperations<W>>;
