/** Runs an action once, either in the executor or as a prediction in the calling tab. */

import type { Invocation, Source, StoredError, WaitOptions, Write } from '../addon.ts';
import { openActionScope, type OpenActionScope, type RunFacts } from './action-scope.ts';
import type { ActionContext } from './context.ts';
import {
  errorForGuest,
  failed,
  invalid,
  isOwnError,
  isUnexpected,
  logUnexpected,
  storedError,
} from './errors.ts';
import { argumentsOf, functionOf, jsonOf } from './invocation.ts';
import type { NumberWatcher } from './watched-reads.ts';

/** The maximum number of changes per action, including timers. */
const MAX_CHANGES = 4096;

/**
 * The result of running an action. `late` means that it exceeded its time limit and may still be running. Writes are
 * kept only if the action returned.
 */
export type InvokeResult =
  | { readonly kind: 'returned'; readonly value: unknown; readonly writes: readonly Write[] }
  | {
      readonly kind: 'threw' | 'late';
      readonly error: StoredError;
      /** The original error, if `error` hides it from a guest. It must not leave this tab. */
      readonly privateError?: StoredError | undefined;
      /** True if the action itself threw the app's own `Error`, which is its answer and not a failure. */
      readonly isRefusal?: boolean;
    };

export interface RunSetup {
  /** The source from which the action reads keys. */
  readonly source: Source;
  readonly watcher?: NumberWatcher;
  readonly wait: WaitOptions;
  readonly limitMs: number;
  /** Called when the time limit expires. Return true to restart the limit, if the node caused the delay. */
  readonly isExcused?: () => boolean;
  /** Returns true if a node read has failed. The outcome is then discarded, and the action runs again. */
  readonly isVoid?: () => boolean;
}

/** Runs an action once. It never rejects. */
export function invoke(
  context: ActionContext,
  invocation: Invocation,
  facts: RunFacts,
  { source, watcher, wait, limitMs, isExcused, isVoid }: RunSetup,
): Promise<InvokeResult> {
  const { clock } = context.seam;
  const scope = openActionScope(context, invocation.action, source, facts, wait, watcher);
  return new Promise((resolve) => {
    let cancelLimit = clock.after(limitMs, onLimit);
    let privateError: StoredError | undefined;

    function finish(result: InvokeResult): void {
      cancelLimit();
      scope.end();
      resolve(result);
    }

    function onLimit(): void {
      if (scope.isYielding() || isExcused?.() === true) {
        cancelLimit = clock.after(limitMs, onLimit);
        return;
      }
      const error = failed(
        'timed-out',
        `The action "${invocation.action}" did not end within ${limitMs} ms.`,
      );
      finish({ kind: 'late', error: storedError(error) });
    }

    function rethrow(thrown: unknown): never {
      // The executor repeats a prediction or a void run, so their errors are discarded.
      if (facts.isPrediction || isVoid?.() === true || !isUnexpected(thrown)) throw thrown;
      logUnexpected(thrown, invocation.action);
      if (!goesToGuest(facts)) throw thrown;
      privateError = storedError(thrown);
      const error: unknown = errorForGuest(thrown, invocation.action);
      throw error;
    }

    run(context, invocation, scope, rethrow).then(finish, (thrown: unknown) =>
      finish({ kind: 'threw', error: storedError(thrown), privateError }),
    );
  });
}

async function run(
  context: ActionContext,
  invocation: Invocation,
  { tx, writes, timers, finish }: OpenActionScope,
  rethrow: (thrown: unknown) => never,
): Promise<InvokeResult> {
  const { action } = invocation;
  const body = functionOf(context, action);
  const args = await argumentsOf(context, invocation, rethrow);
  let result: unknown;
  try {
    result = await body(tx, ...args);
  } catch (thrown) {
    return isOwnError(thrown)
      ? { kind: 'threw', error: storedError(thrown), isRefusal: true }
      : rethrow(thrown);
  }
  try {
    const value = copyOfResult(context, action, result);
    await finish();
    if (writes.size > MAX_CHANGES)
      throw invalid(`The action "${action}"`, `expected at most ${MAX_CHANGES} changes`);
    // Validate the arguments of new timers now, so that a timer that could never run is not stored. The synchronous
    // `tx.schedule` cannot do this, because schemas may be asynchronous.
    for (const timer of [...timers.values()]) await argumentsOf(context, timer);
    return { kind: 'returned', value, writes: [...writes.values()] };
  } catch (thrown) {
    return rethrow(thrown);
  }
}

/** Whether a guest receives the run's error. Timer errors go to the members. */
function goesToGuest({ invitation, timer }: RunFacts): boolean {
  return invitation !== null && timer === null;
}

/** Copies the result, because the action could keep a reference and mutate it before the commit. */
function copyOfResult(context: ActionContext, action: string, value: unknown): unknown {
  if (value === undefined || value === null) return value;
  return JSON.parse(jsonOf(context, `The result of "${action}"`, value));
}
