/** The entry point of `tabraft/actions`. See docs/actions.md. */

import { SEAM, SEAM_ADDITIONS, type Seam } from '../addon.ts';
import type { Guest } from '../guest.ts';
import type { Cluster, Schemas } from '../index.ts';
import { reviewVersion, type AnyActionsOptions, type MemberContext } from './context.ts';
import type { ActionsProblem, Unless } from './type-checks.ts';
import type { ActionMap, Actions, ActionsOptions, WithArguments } from './types.ts';
import { GuestRuntime } from './guest-runtime.ts';
import { MemberRuntime } from './member-runtime.ts';
import { problemOf } from './options.ts';

/**
 * The property under which a cluster stores its action runtime. A module variable would be lost when hot reloading
 * evaluates this module again.
 */
const INSTALLED: unique symbol = Symbol.for('tabraft/actions');

interface Installed {
  readonly runtime: MemberRuntime | GuestRuntime;
  readonly actions: Actions<ActionMap, unknown>;
}

/** A cluster or a guest, as the add-on sees it. */
type Opening = MemberContext['cluster'] & { readonly [SEAM]: Seam; [INSTALLED]?: Installed };

/**
 * Adds actions to a cluster or a guest. Call it in every tab, as soon as the cluster is open. A later call replaces the
 * options, and returns the same object. Throws a `TypeError` for invalid options.
 */
export function withActions<V, S extends Schemas, A extends ActionMap<V, S>, const G>(
  this: Unless<ActionsProblem<A, G>>,
  cluster: Cluster<V, S> | Guest<V, S>,
  options: ActionsOptions<A> & { readonly args: G & NoInfer<Record<Exclude<keyof G, keyof A>, never>> },
): Actions<WithArguments<A, G>, V, S>;
/**
 * Adds actions to a cluster or a guest. Without `args`, argument types are inferred from the action functions. `args`
 * may name other actions than `A`, because an object's type omits those that were spread into it from an `ActionMap`.
 */
export function withActions<V, S extends Schemas, A extends ActionMap<V, S>, const G = unknown>(
  this: Unless<ActionsProblem<A, G>>,
  cluster: Cluster<V, S> | Guest<V, S>,
  options: ActionsOptions<A> & { readonly args?: G },
): Actions<A, V, S>;
export function withActions(cluster: unknown, options: AnyActionsOptions): unknown {
  if (!isOpening(cluster)) throw new TypeError('withActions: expected an open cluster of the same release');
  const problem = problemOf(options);
  if (problem !== null) throw new TypeError(`withActions: ${problem}`);
  const installed = cluster[INSTALLED] ?? install(cluster, options);
  installed.runtime.options = options;
  // The next write must already be judged by the new version.
  reviewVersion(installed.runtime);
  return installed.actions;
}

function isOpening(cluster: unknown): cluster is Opening {
  const seam = (Object(cluster) as Partial<Opening>)[SEAM];
  return (seam?.additions ?? 0) >= SEAM_ADDITIONS;
}

function install(cluster: Opening, options: AnyActionsOptions): Installed {
  const seam = cluster[SEAM];
  const runtime =
    seam.kind === 'guest'
      ? new GuestRuntime(cluster, seam, options)
      : new MemberRuntime(cluster, seam, options);
  const actions: Installed['actions'] = {
    run: (name, ...args) => {
      const result = runtime.caller.run(name, args);
      return seam.observeAction?.(name, result) ?? result;
    },
    live: (scope) => runtime.views.open(scope),
  };
  const installed = { runtime, actions };
  cluster[INSTALLED] = installed;
  return installed;
}

export type * from './types.ts';
export type * from './type-checks.ts';
