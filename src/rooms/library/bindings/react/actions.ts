import { useContext, useMemo, useSyncExternalStore } from 'react';
import type { ActionMap, Actions } from '../../actions/index.ts';
import type { Json, NoSchemas, Schemas } from '../../index.ts';
import { ActionsContext, useClient } from './context.ts';
import { logIfUnseen } from './unseen-errors.ts';

/** The result of `useAction`: the state of one component's calls to an action. */
export interface ActionState<Arguments extends readonly unknown[], Result> {
  /**
   * Calls the action. A failure also goes to `error`, so a handler may ignore the promise.
   *
   * The function is stable across renders. After an unmount or `close`, errors are logged to the console.
   */
  readonly run: (...args: Arguments) => Promise<Result>;
  /** True while any call is in flight. */
  readonly pending: boolean;
  /** The last result since `run` was last called. */
  readonly result: Result | undefined;
  /** The last error since `run` was last called. */
  readonly error: Error | null;
}

/** The actions of the nearest provider. */
export function useActions<A = ActionMap, V = Json, S extends Schemas = NoSchemas>(): Actions<A, V, S> {
  useClient();
  const actions = useContext(ActionsContext);
  if (actions === null)
    throw new Error('This hook needs actions. Pass them to createHooks or to the ClusterProvider.');
  return actions as Actions<A, V, S>;
}

export function useAction(name: string): ActionState<unknown[], unknown> {
  const { run } = useActions();
  const { subscribe, read } = useMemo(() => trackCalls(name, (...args) => run(name, ...args)), [run, name]);
  return useSyncExternalStore(subscribe, read, read);
}

/**
 * Tracks an action's calls in a store for `useSyncExternalStore`. Views use the same mechanism, so React renders
 * changes to both in the same frame.
 */
function trackCalls(name: string, call: (...args: unknown[]) => Promise<unknown>) {
  const listeners = new Set<() => void>();
  let calls = 0;
  const publish = (added: number, changes: Partial<typeof state>): void => {
    calls += added;
    state = { ...state, ...changes, pending: calls > 0 };
    for (const listener of listeners) listener();
  };
  const run = (...args: unknown[]): Promise<unknown> => {
    const ended = call(...args);
    publish(1, { result: undefined, error: null });
    ended.then(
      (result) => publish(-1, { result }),
      (error: unknown) => {
        logIfUnseen(`the action "${name}" has failed.`, error, listeners.size > 0);
        publish(-1, { error: error as Error });
      },
    );
    return ended;
  };
  let state: ActionState<unknown[], unknown> = { run, pending: false, result: undefined, error: null };
  return {
    read: () => state,
    subscribe: (listener: () => void) => {
      listeners.add(listener);
      return () => void listeners.delete(listener);
    },
  };
}
