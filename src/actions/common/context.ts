import type { CallerSeam, ItemView, Mirror, Seam, Write } from '../../cluster/extend.ts';
import type { Cluster } from '../../cluster/index.ts';
import { EXECUTOR_KEY, VERSION_KEY, type ExecutorRecord } from './protocol.ts';
import type { ActionMap, ActionsOptions } from './types.ts';

/** What the parts of one opening's actions share. */
export interface CallerContext {
  readonly cluster: Pick<Cluster, 'self'> & {
    readonly status: Pick<Cluster['status'], 'hasQuorum' | 'message'>;
  };
  readonly seam: CallerSeam<unknown>;
  /** The keys of `protocol.ts`, of the views, and those that predictions read. */
  readonly mirror: Mirror;
  options: ActionsOptions<ActionMap<unknown>>;
}

/** The context in a member, which can also execute. */
export interface Context extends CallerContext {
  readonly cluster: Pick<Cluster, 'status' | 'self'>;
  readonly seam: Seam<unknown>;
}

const parsed = new WeakMap<ItemView, unknown>();

/** The value of one of the add-on's keys. Callers must not change it. */
export function valueOf(item: ItemView | undefined): unknown {
  if (item !== undefined && !parsed.has(item)) parsed.set(item, JSON.parse(item.value));
  return item && parsed.get(item);
}

export function itemsUnder({ mirror }: Context, prefix: string): ItemView[] {
  const found: ItemView[] = [];
  for (const item of mirror.items.values()) if (item.key.startsWith(prefix)) found.push(item);
  return found;
}

export function executorOf({ mirror }: CallerContext): ExecutorRecord | undefined {
  return valueOf(mirror.items.get(EXECUTOR_KEY)) as ExecutorRecord | undefined;
}

/** Above 0: this tab runs a later version than the cluster has had. Below 0: it is outdated. */
export function versionLead({ mirror, options }: CallerContext): number {
  return options.version - Number(valueOf(mirror.items.get(VERSION_KEY)) ?? -1);
}

export function isExecutor(context: Context): boolean {
  return executorOf(context)?.page === context.seam.topics.page && versionLead(context) === 0;
}

/** The cluster's time, as actions get it. 0: this tab does not know it yet. */
export function timeOf({ seam }: CallerContext): number {
  return Math.floor(seam.sharedClock.estimate());
}

/** Null deletes the key. */
export function setting(key: string, value: unknown): Write {
  return { op: 'SET', key, val: value === null ? null : JSON.stringify(value) };
}
