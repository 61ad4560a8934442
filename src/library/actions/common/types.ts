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

export interface Timer {
  /** The name of the action to run. */
  readonly action: string;
  readonly args?: readonly unknown[];
  /** When to run it, by the cluster's `now()`. */
  readonly at: number;
}

/** What an action gets as its first argument. Its writes and timers take effect together, or not at all. */
export interface ActionScope<V = Json, S extends Schemas = NoSchemas> extends Omit<
  TransactionScope<V, S>,
  'put'
> {
  /** Writes a key when the action commits. */
  put<K extends string>(key: K, value: Writable<ValueAt<V, S, K>>): void;
  /** Sets a timer. It replaces the timer with this id. */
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
  /** The id of the timer that runs the action. Null: a tab has called it. */
  readonly timer: string | null;
  /** True if this run is an optimistic update in the calling tab, whose writes are not stored. */
  readonly isPrediction: boolean;
}

/** An app's actions by name. */
export type ActionMap<V = Json, S extends Schemas = NoSchemas> = Readonly<
  // eslint-disable-next-line @typescript-eslint/no-explicit-any -- with `never`, a parameter with a default value would have no values
  Record<string, (tx: ActionScope<V, S>, ...args: any[]) => unknown>
>;

/** The arguments of an action, without `tx`. */
export type ArgumentsOf<F> = F extends (tx: never, ...args: infer A) => unknown ? A : never;
export type ResultOf<F> = F extends (...args: never[]) => infer R ? Awaited<R> : never;

/** What a Standard Schema accepts. */
export type SchemaInput<T> = T extends {
  readonly '~standard': { readonly types?: { readonly input: infer I } | undefined };
}
  ? I
  : unknown;

/**
 * The parameters `P` of an action, as its caller passes them to the schemas `L`. A parameter without a type gets its schema's
 * input type. One with a type also accepts the input of a transform.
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

/** The actions `A` as their callers see them, given the option `args`. */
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
  /** Raise it when a deploy changes the actions or the shape of the data. Only the highest version executes. */
  readonly version: number;
  /** The functions by name. Each gets `tx`, and then the caller's arguments. It may run again, so it must have no side effects. */
  readonly actions: A;
  /** One Standard Schema per argument, by action name. The action receives the schemas' outputs. */
  readonly args?: { readonly [N in keyof A]?: readonly Schema[] };
  /** How long a call of `run` may take. Default: 30,000, or 40 round trips if that is longer. */
  readonly timeoutMs?: number;
  /** How long an action may run. All others wait for it. Default: 2000. */
  readonly deadlineMs?: number;
  /** Called in each open tab if the action of a timer has failed. Default: the error goes to the console. */
  readonly onTimerError?: (error: Error, failure: TimerFailure) => void;
}

export type ActionEntry<V, K extends string = string> = PredictedEntry<V, K>;
export type ActionSnapshot<V, K extends string = string> = PredictedSnapshot<V, K>;
export type ActionView<V, K extends string = string> = PredictingView<V, K>;

/** The actions of a cluster. They end when it closes. The functions need no `this`. */
export interface Actions<A, V = Json, S extends Schemas = NoSchemas> {
  /** Resolves with the action's result once its writes are committed. Rejects with its error, or a `ClusterError`. */
  readonly run: <N extends keyof A & string>(name: N, ...args: ArgumentsOf<A[N]>) => Promise<ResultOf<A[N]>>;
  /** A live view that also shows the predicted writes of this tab's pending actions, and with `predict` its other writes. */
  readonly live: <P extends string>(
    options: LiveOptions<P>,
  ) => ActionView<ValueUnder<V, S, P>, EntryKey<S, P>>;
}
