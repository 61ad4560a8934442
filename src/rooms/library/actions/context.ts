import {
  EXECUTOR_KEY,
  rangeOfPrefix,
  VERSION_KEY,
  type ItemView,
  type MemberSeam,
  type Mirror,
  type Seam,
} from '../addon.ts';
import type { Cluster } from '../index.ts';
import { executorIn, versionIn, type ExecutorRecord } from './stored-state.ts';
import type { TimerIndex } from './timers.ts';
import type { ActionMap, ActionsOptions } from './types.ts';

/** How often a waiting tab polls the executor. */
export const TICK_MS = 1000;

export type AnyActionsOptions = ActionsOptions<ActionMap<unknown>>;

/** The state shared by the components of the actions add-on, for one open cluster or guest. */
export interface ActionContext {
  readonly cluster: Pick<Cluster, 'self'> & {
    readonly status: Pick<Cluster['status'], 'hasQuorum' | 'message'>;
  };
  readonly seam: Seam;
  /**
   * An in-page copy of the add-on's reserved keys, the keys of open views, and the keys that predictions read. All keys
   * are at the same revision.
   */
  readonly mirror: Mirror;
  /** The options from the latest call of `withActions`. */
  options: AnyActionsOptions;
}

/** The context of a member, which unlike a guest can become the executor. */
export interface MemberContext extends ActionContext {
  readonly cluster: Pick<Cluster, 'status' | 'self'>;
  readonly seam: MemberSeam;
  /** The scheduled timers. The mirror stores them in this index instead of in `mirror.items`. */
  readonly timers: TimerIndex;
}

/** How this tab's app version compares with the highest version that any executor has had. */
export type VersionStanding = 'outdated' | 'current' | 'newer';

export function standingOf({ mirror, options }: ActionContext): VersionStanding {
  const executed = versionIn(mirror.items.get(VERSION_KEY));
  if (options.version === executed) return 'current';
  return options.version < executed ? 'outdated' : 'newer';
}

/**
 * Identifies the period since the room's last reset, within which its version never decreases. A request is valid only
 * in its own epoch, so a reset cannot revive a call that has failed as `outdated`.
 */
export function epochOf({ mirror }: ActionContext): number {
  return mirror.items.get(VERSION_KEY)?.createdRevision ?? 0;
}

/** Returns the error message for an outdated tab, or null. Also reports the version to the status and the writes. */
export function reviewVersion(context: ActionContext): string | null {
  const highest = versionIn(context.mirror.items.get(VERSION_KEY));
  if (context.seam.kind === 'member') context.seam.fenceWrites(context.options.version, highest);
  const remedy = context.seam.noteVersion(highest, standingOf(context) === 'outdated');
  return remedy && `This page runs an older version of the app. ${remedy}`;
}

export function describeOlderMembers({ seam }: ActionContext): string {
  return `The members run an older version of the app. ${seam.remedyForMembers()}`;
}

/** Returns the current executor's record, or null if there has been no executor or the mirror has not loaded. */
export function executorOf({ mirror }: ActionContext): ExecutorRecord | null {
  return executorIn(mirror.items.get(EXECUTOR_KEY));
}

export function isExecutor(context: MemberContext): boolean {
  return executorOf(context)?.page === context.seam.page() && standingOf(context) === 'current';
}

export function isTimerDue(context: MemberContext): boolean {
  return (context.timers.inOrder[0]?.at ?? Infinity) <= timeOf(context);
}

export function itemsUnder({ mirror }: MemberContext, prefix: string): ItemView[] {
  return mirror.range(rangeOfPrefix(prefix));
}

/** Returns the cluster time in whole milliseconds, or 0 if this tab does not know it yet. */
export function timeOf({ seam }: ActionContext): number {
  return Math.floor(seam.clusterTime());
}
