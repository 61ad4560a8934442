/** Builds the `tx` object that is passed to an action. */

import {
  checkNames,
  RESERVED,
  type Invocation,
  type Source,
  type WaitOptions,
  type Write,
} from '../addon.ts';
import type { ActionContext } from './context.ts';
import { check, invalid } from './errors.ts';
import { invocationOf } from './invocation.ts';
import { deletionOf, TIMERS_PREFIX, writeOfTimer } from './stored-state.ts';
import type { ActionScope, Timer } from './types.ts';
import { watchedReads, type NumberWatcher } from './watched-reads.ts';

const MAX_TIMER_ID_BYTES = 1000;

/** The metadata that `tx` exposes about the current execution of an action. */
export type RunFacts = Pick<
  ActionScope,
  'caller' | 'invitation' | 'now' | 'arrivedAt' | 'timer' | 'isPrediction'
>;

export interface OpenActionScope {
  readonly tx: ActionScope<unknown>;
  /** The action's writes and timers so far, by key. Nothing else sees them until the action has returned. */
  readonly writes: ReadonlyMap<string, Write>;
  /** The action and arguments of each timer that this run has set, by timer id. */
  readonly timers: ReadonlyMap<string, Invocation>;
  /** Call this after the action has returned. Rejects if its writes must not be committed. */
  readonly finish: () => Promise<void>;
  /** Whether the action has returned, and `finish` is waiting only for the next task. */
  readonly isYielding: () => boolean;
  /** Closes the scope, after which the methods of `tx` throw. */
  readonly end: () => void;
}

export function openActionScope(
  context: ActionContext,
  name: string,
  source: Source,
  facts: RunFacts,
  wait: WaitOptions,
  watcher?: NumberWatcher,
): OpenActionScope {
  const { seam } = context;
  const scope = seam.openScope(withoutReservedKeys(source), {
    subject: `The action "${name}"`,
    wait,
    wrapReads: (reads, writes) => (watcher === undefined ? reads : watchedReads(reads, writes, watcher)),
  });
  const timers = new Map<string, Invocation>();

  function put(key: string, value: unknown, options?: unknown): void {
    if (options !== undefined)
      throw invalid('put', 'expected no options, because an action has no ephemeral keys');
    scope.tx.put(unreserved(key), value);
  }

  function schedule(id: string, timer: Timer): void {
    check('The timer', checkNames(timer, ['action', 'args', 'at']));
    const { action, args = [], at } = timer;
    if (!Number.isFinite(at) || !Array.isArray(args))
      throw invalid('The timer', 'expected a time in at, and a list in args');
    const invocation = invocationOf(context, action, args);
    checkTimerId(id);
    // Clamp the timer's time to `now`. Timers in the past would run before all calls, and could starve them.
    const { caller, invitation, now } = facts;
    const write = writeOfTimer(id, { invocation, at: Math.max(at, now), caller, invitation });
    check('The timer', seam.checkText(write.val));
    scope.write(write);
    timers.set(id, invocation);
  }

  function cancel(id: string): void {
    checkTimerId(id);
    scope.write(deletionOf(TIMERS_PREFIX + id));
    timers.delete(id);
  }

  function checkTimerId(id: unknown): void {
    check('The timer’s id', seam.checkText(id, MAX_TIMER_ID_BYTES));
  }

  const remove = (key: string): void => scope.tx.delete(unreserved(key));
  const tx = { ...scope.tx, ...facts, put, delete: remove, schedule, cancel };
  return {
    tx,
    writes: scope.writes,
    timers,
    finish: scope.finish,
    isYielding: scope.isYielding,
    end: scope.end,
  };
}

/**
 * Throws for a reserved key. Reserved keys hold invitation secrets, and a guest's arguments may determine which keys an
 * action accesses.
 */
function unreserved(key: string): string {
  if (typeof key === 'string' && key.startsWith(RESERVED))
    throw invalid('key', 'expected a key that is not reserved');
  return key;
}

function withoutReservedKeys(source: Source): Source {
  return {
    item: (key) => source.item(unreserved(key)),
    range: (range) => source.range({ ...range, from: unreserved(range.from) }),
  };
}
