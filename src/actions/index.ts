/** `tabraft/actions`: docs/actions.md. */

import { checkNames, SEAM } from '../cluster/extend.ts';
import type { Guest } from '../cluster/guest.ts';
import type { Cluster, Schemas } from '../cluster/index.ts';
import { GuestRuntime } from './guest-runtime.ts';
import { Runtime } from './member-runtime.ts';
import type { ActionMap, Actions, ActionsOptions } from './common/types.ts';

const MAX_MS = 3_600_000;

/** Hot reload may evaluate this module again, so the cluster keeps its actions. */
const ACTIONS = Symbol.for('tabraft/actions');

/**
 * Gives a cluster or a guest its actions. Call it in every tab, as soon as the cluster is open. A later call replaces the options, and
 * returns the same object. Throws a `TypeError` for invalid options.
 */
export function withActions<V, S extends Schemas, A extends ActionMap<V, S>>(
  cluster: Cluster<V, S> | Guest<V, S>,
  options: ActionsOptions<A>,
): Actions<A, V, S>;
export function withActions(cluster: object, options: Runtime['options']): unknown {
  const problem =
    SEAM in Object(cluster) ? problemOf(options) : 'expected an open cluster of the same release';
  if (problem !== null) throw new TypeError(`withActions: ${problem}`);
  if (Reflect.get(cluster, ACTIONS) === undefined)
    Reflect.set(cluster, ACTIONS, start(cluster as Runtime['cluster'], options));
  const [runtime, actions] = Reflect.get(cluster, ACTIONS) as ReturnType<typeof start>;
  runtime.options = options;
  return actions;
}

function start(
  cluster: Runtime['cluster'],
  options: Runtime['options'],
): [Runtime | GuestRuntime, Actions<ActionMap, unknown>] {
  const runtime = new (cluster[SEAM].guest ? GuestRuntime : Runtime)(cluster, options);
  return [
    runtime,
    { run: (name, ...args) => runtime.caller.run(name, args), live: (scope) => runtime.views.open(scope) },
  ];
}

function problemOf(options: Runtime['options']): string | null {
  const unknown = checkNames(options, [
    'version',
    'actions',
    'args',
    'timeoutMs',
    'deadlineMs',
    'onTimerError',
  ]);
  if (unknown !== null) return unknown;
  const { version, actions, args = {}, timeoutMs = 1, deadlineMs = 1, onTimerError = isFunction } = options;
  const areSchemas = (list: unknown): boolean =>
    Array.isArray(list) && list.every((each) => '~standard' in Object(each));
  if (!Number.isSafeInteger(version) || version < 0) return 'version: expected an integer from 0';
  if (Object(actions) !== actions) return 'actions: expected an object';
  const [bad] = Object.entries({ onTimerError, ...actions }).find(([, each]) => !isFunction(each)) ?? [];
  if (bad !== undefined) return `${bad}: expected a function`;
  if (![timeoutMs, deadlineMs].every((ms) => Number.isFinite(ms) && ms > 0 && ms <= MAX_MS))
    return `timeoutMs, deadlineMs: expected a number above 0, at most ${MAX_MS}`;
  return (
    checkNames(args, Object.keys(actions), 'action') ??
    (Object.values(args).every(areSchemas)
      ? null
      : 'args: expected a list of Standard Schemas for each action')
  );
}

function isFunction(value: unknown): boolean {
  return typeof value === 'function';
}

export type * from './common/types.ts';
