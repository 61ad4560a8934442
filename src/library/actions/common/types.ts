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
} from '../../index.ts';

export interface Timer<N extends string = string> {
  /** The name of the action to run. */
  readonly action: N;
  readonly args?: readonly unknown[];
  /** The time at which to run the action, on the same clock as the cluster's `now()`. */
  readonly at: number;
}

/** The first argument of an action. All writes and timers made through it are committed atomically. */
export interface ActionScope<V = Json, S extends Schemas = NoSchemas> extends Omit<
  TransactionScope<V, S>,
  'put'
> {
  /** Writes a key when the action commits. */
  put<K extends string>(key: K, value: Writable<ValueAt<V, S, K>>): void;
  /** Sets a timer, replacing any existing timer with the same id. */
  schedule(id: string, timer: Timer): void;
  /** Removes the timer with this id, if there is one. */
  cancel(id: string): void;
  /** The `self.id` of the browser that has called the action, or whose action has set the timer. */
  readonly caller: string;
  /** The invitation that the caller used to join. Null if the caller is a member. */
  readonly invitation: { readonly id: string; readonly label: string | null } | null;
  /** The cluster's time when this run began. */
  readonly now: number;
  /** The cluster's time when the call reached the executor. For a timer, its `at`. */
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
   */
  readonly version: number;
  /**
   * The action functions, by name. Each receives `tx`, followed by the caller's arguments. An action may run more than
   * once per call, so it must have no side effects outside `tx`.
   */
  readonly actions: A;
  /** One Standard Schema per argument, by action name. The action receives the schemas' outputs. */
  readonly args?: { readonly [N in keyof A]?: readonly Schema[] };
  /** How long a call of `run` may take. Default: 30,000, or 40 round trips if that is longer. */
  readonly timeoutMs?: number;
  /** The time limit for running one action, during which all other actions wait. Default: 2000. */
  readonly deadlineMs?: number;
  /** Called in each open member whenever the action of a timer fails. Default: the error goes to the console. */
  readonly onTimerError?: (error: Error, failure: TimerFailure) => void;
}

export type ActionEntry<V, K extends string = string> = PredictedEntry<V, K>;
export type ActionSnapshot<V, K extends string = string> = PredictedSnapshot<V, K>;
export type ActionView<V, K extends string = string> = PredictingView<V, K>;

/** Runs and observes a cluster's actions until the cluster closes. The functions can be destructured. */
export interface Actions<A, V = Json, S extends Schemas = NoSchemas> {
  /** Resolves with the action's result once its writes are committed. Rejects with its error, or a `ClusterError`. */
  readonly run: <N extends keyof A & string>(name: N, ...args: ArgumentsOf<A[N]>) => Promise<ResultOf<A[N]>>;
  /**
   * Opens a live view that includes the predicted writes of this tab's pending actions. With the `predict` option, it
   * also includes the tab's other pending writes.
   */
  readonly live: <P extends string>(
    options: LiveOptions<P>,
  ) => ActionView<ValueUnder<V, S, P>, EntryKey<S, P>>;
}
