import type {
  EntryKey,
  Json,
  NoSchemas,
  Schema,
  Schemas,
  ValueAt,
  ValueUnder,
  Writable,
  LiveOptions,
  PredictedEntry,
  PredictedSnapshot,
  PredictingView,
  TransactionScope,
} from '../index.ts';

export interface Timer<N extends string = string> {
  /** The name of the action to run. */
  readonly action: N;
  readonly args?: readonly unknown[];
  /**
   * The time at which to run the action, on the same clock as the cluster's `now()`.
   *
   * A time in the past is treated as `tx.now`.
   */
  readonly at: number;
}

/**
 * The first argument of an action. All writes and timers made through it are committed atomically.
 *
 * Each read is a request to the worker, which takes a whole frame on a busy page. The executor reads ahead in loops and
 * combines the reads of queued calls, but `entries` or `Promise.all` is the fastest way to read many keys.
 *
 * An entry has the `version`, `revision` and `createdRevision` that `get` would return after all earlier actions, so a
 * compare-and-swap on the version succeeds only once.
 *
 * - These numbers are assigned at commit. An action that reads them too early runs again after the commit, while other
 *   actions wait. Spreading, stringifying or returning an entry reads them too, so read only `value` from contended
 *   keys.
 * - Queued calls share a commit and a revision, and a watch sees only their last value. A write counts separately in
 *   `version` only if its action read the key's numbers or found no key. A deleted and recreated key restarts at
 *   version 1. To count or order calls, store a counter.
 * - The numbers are 0 if the action reads its own write, or a prediction reads a pending call's write.
 */
export interface ActionScope<V = Json, S extends Schemas = NoSchemas> extends Omit<
  TransactionScope<V, S>,
  'put'
> {
  /** Writes a key when the action commits. */
  put<K extends string>(key: K, value: Writable<ValueAt<V, S, K>>): void;
  /**
   * Sets a timer, replacing any existing timer with the same id.
   *
   * A timer fires once, and never before `at`. Timers fire in time order, except for retries. After an outage, an
   * overdue timer fires before any call that arrived after its due time. Only a commit of its action, your own `Error`
   * or `cancel` removes a timer, so it survives `delete({ prefix: '' })`. Its arguments are validated again when it
   * fires, so new schemas must accept old arguments. Every member with actions holds all timers in memory, but their
   * number does not slow actions down.
   *
   * A call that reaches the executor before a timer is due runs first. A call that was sent in time can still be late,
   * if it waited at a guest's busy member, or was resent after the executor reloaded. A second member with actions
   * shortens that gap.
   *
   * - If the executor is busy at the deadline, it cannot tell when queued calls arrived. It accepts them all, with
   *   `arrivedAt` 1 ms before the timer, including those from the next few frames, or the 100 ms after a long task.
   * - All queued calls are late if the executor stays blocked for about four seconds past the deadline, or its device
   *   sleeps.
   * - Once a timer is due, each `caller` gets about one second, so that no caller can postpone it. Waiting for an
   *   entry's revision counts towards this, but running again after a conflict does not.
   */
  schedule(id: string, timer: Timer): void;
  /** Removes the timer with this id, if there is one. */
  cancel(id: string): void;
  /** The `self.id` of the browser that has called the action, or whose action has set the timer. */
  readonly caller: string;
  /** The invitation that the caller used to join. Null if the caller is a member. */
  readonly invitation: { readonly id: string; readonly label: string | null } | null;
  /**
   * The cluster's time when this run began.
   *
   * Successive executors can disagree by one round trip.
   */
  readonly now: number;
  /**
   * The cluster's time when the call reached the executor. For a timer, its `at`.
   *
   * Use it to score response times, because calls may be queued. It is less accurate if the executor is busy. If the
   * tab must first resend or abandon an earlier call, or fetch earlier results, the call counts as arriving when that
   * wait ends.
   */
  readonly arrivedAt: number;
  /** The id of the timer that triggered the action, or null if a tab called it. */
  readonly timer: string | null;
  /** True if this run is an optimistic update in the calling tab, whose writes are not stored. */
  readonly isPrediction: boolean;
}

/** An app's actions by name. */
export type ActionMap<V = Json, S extends Schemas = NoSchemas, Scope = ActionScope<V, S>> = Readonly<
  // oxlint-disable-next-line typescript/no-explicit-any -- with `never`, a parameter with a default value would have no values
  Record<string, (tx: Scope, ...args: any[]) => unknown>
>;

/** The arguments of an action, without `tx`. */
export type ArgumentsOf<F> = F extends (tx: never, ...args: infer A) => unknown ? A : never;
export type ResultOf<F> = F extends (...args: never[]) => infer R ? Awaited<R> : never;

/** The input type of a Standard Schema. */
export type SchemaInput<T> = T extends {
  readonly '~standard': { readonly types?: { readonly input: infer I } | undefined };
}
  ? I
  : unknown;

/**
 * The argument types that a caller may pass to an action with parameters `P` and argument schemas `L`. A parameter of
 * type `any` takes its schema's input type. Any other parameter accepts its declared type or the schema's input type,
 * which differ if the schema transforms its input.
 */
export type CallArguments<P extends readonly unknown[], L> = {
  [I in keyof P]: I extends keyof L & string
    ? unknown extends SchemaInput<L[I]>
      ? P[I]
      : 0 extends 1 & P[I]
        ? SchemaInput<L[I]>
        : P[I] | SchemaInput<L[I]>
    : P[I];
};

/** The actions `A`, with their parameter types adjusted for the schemas `G` of the `args` option. */
export type WithArguments<A, G> = [keyof G] extends [never]
  ? A
  : {
      [N in keyof A]: N extends keyof G
        ? A[N] extends (tx: infer T, ...args: infer P) => infer R
          ? (tx: T, ...args: CallArguments<P, G[N]>) => R
          : never
        : A[N];
    };

export interface TimerFailure {
  /** The timer's id. */
  readonly timer: string;
  readonly action: string;
}

export interface ActionsOptions<A> {
  /**
   * The version of the app's actions. Increase it when a deploy changes the actions or the shape of the data. Only tabs
   * with the highest version execute actions.
   *
   * It is a non-negative integer. The executor is the leader if it has the highest version, and otherwise another tab
   * that has, even a hidden one. If only outdated members are open, they detect that after about seven seconds, or
   * later on a slow network. Actions and timers then stop, and calls that were already sent are `unknown`.
   *
   * If a guest has a higher version, the members that have called `withActions` show a message with the advice
   * `follow-message`, until five minutes after the last such guest arrived or called an action. Do not reload
   * automatically, because the guest may be lying. If a reload does not help, the build is cached, the deploy was
   * reverted, or the report is false.
   */
  readonly version: number;
  /**
   * The action functions, by name. Each receives `tx`, followed by the caller's arguments. An action may run more than
   * once per call, so it must have no side effects outside `tx`.
   *
   * Actions are serializable with each other and with direct writes, even if they read ranges or throw.
   */
  readonly actions: A;
  /**
   * One Standard Schema per argument, by action name. The action receives the schemas' outputs.
   *
   * Invalid or extra arguments throw `invalid`. An action that is not listed receives its arguments unvalidated.
   * Arguments travel as JSON, so a `Date` arrives as a string unless a schema converts it.
   *
   * The schemas' input types also type `run`. TypeScript rejects a required parameter if its schema neither accepts nor
   * returns its primitive type, such as a `number` with `z.string()`. It does not compare object types.
   */
  readonly args?: { readonly [N in keyof A]?: readonly Schema[] };
  /**
   * How long a call of `run` may take. Default: 30,000, or 40 round trips if that is longer.
   *
   * The default restarts during a transfer that the call waits for, and when an earlier action of its tab completes.
   */
  readonly timeoutMs?: number;
  /**
   * The time limit for running one action, during which all other actions wait. Default: 2000.
   *
   * Synchronous code cannot be interrupted. The deadline also restarts if it expires during one of the action's first
   * 32 requests to the worker. An action that exceeds its deadline or a limit does not affect the others.
   *
   * If `confirm()` or a long task blocks the executor's page, another member takes over after about five seconds, and
   * retries the queued calls. The call that caused the block fails with `timed-out`. The blocked tab keeps its vote,
   * ephemeral keys and uncontended locks, unless its connections pass through its page, as relayed ones do.
   *
   * An infinite loop also blocks every caller that predicts the action. If tabraft cannot tell which call is
   * responsible, the next executor runs it again. Expect one rerun if the loop follows an `await` other than a read,
   * and one if it is in a burst of more than four calls to that action. It can also happen to a relayed executor. After
   * four executors, the call becomes `unknown`.
   */
  readonly deadlineMs?: number;
  /**
   * Called in each open member whenever the action of a timer fails. Default: the error goes to the console.
   *
   * If the room is too full to store the failure, only the executor calls it.
   *
   * The timer is retried, unless its action threw your own `Error`. Built-in errors such as `TypeError`, a
   * `ClusterError` and schema errors with `issues` are not your own. The backoff doubles from a second to half an hour,
   * each retry waits one to two times that long, and a higher `version` resets it. Calls and other timers go first
   * meanwhile, so a call can be accepted after a deadline whose timer has failed.
   *
   * The code `conflict` has two causes. If the action kept conflicting, its backoff starts at a minute. If two
   * executors stopped during it, usually because of an infinite loop, its backoff runs from five minutes to 12 hours.
   * An executor that reloads or is cut off counts as stopped.
   *
   * To find such a timer, a new executor records and runs alone each timer that was due under the previous one, which
   * takes two commits and delays calls. It does so for at most 256 timers, and only if an open tab or its
   * `localStorage` knows of the previous executor.
   */
  readonly onTimerError?: (error: Error, failure: TimerFailure) => void;
}

export type ActionEntry<V, K extends string = string> = PredictedEntry<V, K>;
export type ActionSnapshot<V, K extends string = string> = PredictedSnapshot<V, K>;
export type ActionView<V, K extends string = string> = PredictingView<V, K>;

/** Runs and observes a cluster's actions until the cluster closes. The functions can be destructured. */
export interface Actions<A, V = Json, S extends Schemas = NoSchemas> {
  /**
   * Resolves with the action's result once its writes are committed. Rejects with its error, or a `ClusterError`.
   *
   * Arguments and results are JSON, whatever the codec. An `undefined` argument becomes null if another argument
   * follows it.
   *
   * The caller receives the action's error as an `Error` with the same `name`, `message` and `code`, each truncated to
   * 2,000 characters. The executor's console shows the stack of errors that suggest a bug, but not of the app's own. A
   * guest gets a generic message for a `ClusterError`, `TypeError`, `RangeError`, `SyntaxError`, `ReferenceError`,
   * `URIError` or `DOMException`, which could reveal hidden keys.
   *
   * - If the executor closes or crashes, the next leader resumes pending calls at once, or another tab does within
   *   seconds.
   * - A direct write that conflicts with an action waits for its retry, which can take seconds. Change such keys only
   *   through actions.
   * - `conflict` means that the action was retried alone, and lost to direct writes five more times over at least four
   *   seconds. Shorten it, and give those writes a `timeoutMs` above five round trips.
   * - If the room is full, the calls that share a commit throw `too-large` together.
   * - A guest's call takes an extra round trip if other users keep changing one of its views.
   */
  readonly run: <N extends keyof A & string>(name: N, ...args: ArgumentsOf<A[N]>) => Promise<ResultOf<A[N]>>;
  /**
   * Opens a live view that includes the predicted writes of this tab's pending actions. With the `predict` option, it
   * also includes the tab's other pending writes.
   *
   * A prediction appears before the next frame. Each snapshot contains either a call's prediction or its committed
   * writes, never both. Actions and direct writes are predicted in call order, but may commit in a different order.
   *
   * - A call has no prediction if the action throws, awaits something other than a read, or reads a key that the guest
   *   may not read. The executor still receives the call.
   * - The first prediction that reads a key outside every view takes a few milliseconds longer. The page caches such
   *   keys until the last view closes. If a prediction reads a range beyond the loaded keys, the tab loads that range's
   *   whole prefix.
   * - A second view shares the first one's data, so it is `loaded` at once, but `stale` until a majority responds.
   */
  readonly live: <P extends string>(
    options: LiveOptions<P>,
  ) => ActionView<ValueUnder<V, S, P>, EntryKey<S, P>>;
}
