import { useContext, useEffect, useMemo, useState, useSyncExternalStore } from 'react';
import type { Actions } from '../../actions/index.ts';
import type {
  Cluster,
  InvitationsSnapshot,
  Json,
  LiveOptions,
  LiveRange,
  PredictedSnapshot,
  Presence,
  Range,
  Snapshot,
} from '../../index.ts';
import { ActionsContext, useClient, useCluster, type Client } from './context.ts';
import { useRefusal } from './refusal.ts';
import { onReadGranted, useIsDenied } from './rights.ts';

export interface KeyState<V> {
  readonly loaded: boolean;
  /** True if no majority has confirmed the value yet. A stale value may be available before `loaded` is true. */
  readonly stale: boolean;
  /** Undefined: the key does not exist, or this tab has no copy of it yet. */
  readonly value: V | undefined;
  readonly error: Snapshot<V>['error'];
}

export interface PredictedKeyState<V> extends KeyState<V> {
  /** True if a pending write or action from this tab sets or deletes the key. */
  readonly pending: boolean;
}

export interface PresenceState<V> extends Snapshot<V> {
  /** The key of this tab's entry. */
  readonly key: string;
}

interface View<T> {
  readonly getSnapshot: () => T;
  readonly subscribe: (listener: (snapshot: T) => void) => () => void;
  readonly close: () => void;
}

const LOADING: Snapshot<never> = { loaded: false, stale: false, revision: 0, entries: [], error: null };
const PREDICTING: PredictedSnapshot<never> = { ...LOADING, pending: false };
const NO_INVITATIONS: InvitationsSnapshot = { loaded: false, invitations: [], error: null };

export function useStatus(): Client['status'] {
  const cluster: Pick<Client, 'status'> & EventTarget = useClient();
  const subscribe = useMemo(
    () => (listener: () => void) => {
      cluster.addEventListener('change', listener);
      return () => cluster.removeEventListener('change', listener);
    },
    [cluster],
  );
  const read = (): Client['status'] => cluster.status;
  return useSyncExternalStore(subscribe, read, read);
}

/**
 * Returns a live snapshot of the entries in `scope`. A string is treated as a key prefix.
 *
 * It returns local data with `stale: true` until it is `loaded`. For guests, that needs the `cache` option.
 *
 * When the range of a prefix changes, for example because "Load more" raises `limit`, the hook keeps its entries until
 * the new ones arrive. `loaded` is false meanwhile, so render `entries` regardless. A range that does not overlap the
 * previous one is a different list, and starts empty, or with a guest's cached entries.
 */
export function useEntries<V = Json>(scope: string | LiveRange): Snapshot<V> {
  const cluster: Pick<Cluster<V>, 'live'> = useClient<V>();
  return useRangeView((options) => cluster.live(options), scopeOf(scope), LOADING, [cluster]);
}

export function useKey<V = Json>(key: string): KeyState<V> {
  const { loaded, stale, entries, error } = useEntries<V>({ key });
  return useMemo(() => ({ loaded, stale, value: entries[0]?.value, error }), [loaded, stale, entries, error]);
}

/** Returns a live snapshot of the invitations and their guests. Throws if the provider holds a guest. */
export function useInvitations(): InvitationsSnapshot {
  const cluster = useCluster();
  return useView(() => cluster.liveInvitations(), NO_INVITATIONS, [cluster]);
}

/** Like `useEntries`, with this tab's pending writes and actions. */
export function usePredictedEntries<V = Json>(scope: string | LiveRange): PredictedSnapshot<V> {
  const client: Pick<Cluster<V>, 'live'> = useClient<V>();
  const actions = useContext(ActionsContext) as Actions<unknown, V> | null;
  const open = (range: LiveOptions): View<PredictedSnapshot<V>> => {
    const options = { ...range, predict: true } as const;
    return actions?.live(options) ?? client.live(options);
  };
  return useRangeView(open, scopeOf(scope), PREDICTING, [client, actions]);
}

/** Like `useKey`, with this tab's pending writes and actions. */
export function usePredictedKey<V = Json>(key: string): PredictedKeyState<V> {
  const { loaded, stale, entries, pending, error } = usePredictedEntries<V>({ key });
  return useMemo(
    () => ({ loaded, stale, value: entries[0]?.value, pending, error }),
    [loaded, stale, entries, pending, error],
  );
}

function scopeOf(scope: string | LiveRange): LiveRange {
  return typeof scope === 'string' ? { prefix: scope } : scope;
}

/**
 * The tabs that are present. With a `value`, this tab is among them while the component is mounted.
 *
 * Only one component should pass a value.
 */
export function usePresence<V = Json>(name: string, value?: V): PresenceState<V> {
  const cluster: Pick<Cluster<V>, 'presence'> = useClient<V>();
  const [, fail] = useState();
  const isDenied = useIsDenied(cluster, 'presence', name);
  const [refusal, keep] = useRefusal(cluster, name, isDenied);
  const isPresent = value !== undefined;
  // Components share a presence, so all must close a failed one before any reopens it. A dependency ensures that.
  const snapshot = useView(() => cluster.presence(name), LOADING, [cluster, name, isDenied]);
  const set = (next: V | null): void => {
    withPresence(cluster, name, (presence) => presence.set(next))
      .catch(keep)
      .catch((error: unknown) =>
        fail(() => {
          throw error;
        }),
      );
  };
  useEffect(() => (isPresent ? () => set(null) : undefined), [cluster, name, isPresent]);
  // Depend on the value's JSON, because an inline value is a new object on every render.
  useEffect(() => (isPresent ? set(value) : undefined), [cluster, name, isDenied, JSON.stringify(value)]);
  const key = withPresence(cluster, name, (presence) => presence.key);
  return useMemo(() => ({ ...snapshot, error: snapshot.error ?? refusal, key }), [snapshot, refusal, key]);
}

/** Opens the presence only for the duration of `use`, so that nothing leaks if React discards the render. */
function withPresence<V, T>(
  cluster: Pick<Cluster<V>, 'presence'>,
  name: string,
  use: (presence: Presence<V>) => T,
): T {
  const presence = cluster.presence(name);
  try {
    return use(presence);
  } finally {
    presence.close();
  }
}

/** Like `useView`, but keeps the entries while an overlapping range of the same prefix loads. */
function useRangeView<T extends Snapshot<unknown>>(
  open: (options: LiveOptions) => View<T>,
  range: LiveRange,
  loading: NoInfer<T>,
  dependencies: readonly unknown[],
): T {
  const { key, prefix }: { key?: string; prefix?: string } = { ...range };
  const rangeId = JSON.stringify(range);
  const latest = useMemo((): { view?: View<T>; range?: LiveRange } => ({}), [...dependencies, key, prefix]);
  const findReplaced = (): View<T> | undefined =>
    JSON.stringify(latest.range) !== rangeId && overlaps({ ...latest.range }, { ...range })
      ? latest.view
      : undefined;
  const reopen = (): View<T> => {
    const replaces = findReplaced();
    latest.view = open(replaces === undefined ? range : { ...range, replaces });
    latest.range = { ...range };
    return latest.view;
  };
  const snapshot = useView(reopen, loading, [latest, rangeId]);
  // React renders a new range once before it subscribes.
  const former = snapshot === loading ? findReplaced()?.getSnapshot() : undefined;
  return useMemo(
    () =>
      former
        ? Object.freeze({ ...former, loaded: false, stale: former.loaded || former.stale, error: null })
        : snapshot,
    [former, snapshot],
  );
}

/** Separate bounds, such as two days of a calendar, are different lists. */
function overlaps(one: Range & { key?: string }, other: Range & { key?: string }): boolean {
  const startsBeforeEnd = ({ from = '' }: Range, { to }: Range): boolean => to === undefined || from < to;
  return startsBeforeEnd(one, other) && startsBeforeEnd(other, one);
}

/** Opens the view when React subscribes, never during a render. Reopens a forbidden view if a guest gains rights. */
function useView<T extends Pick<Snapshot<unknown>, 'error'>>(
  open: () => View<T>,
  loading: NoInfer<T>,
  dependencies: readonly unknown[],
): T {
  const client = useClient();
  const { subscribe, read } = useMemo(() => {
    let view: View<T> | null = null;
    return {
      subscribe: (listener: () => void) => {
        let opened = open();
        view = opened;
        let unsubscribe = opened.subscribe(listener);
        const stopRetrying = onReadGranted(client, () => {
          if (opened.getSnapshot().error?.code !== 'forbidden') return;
          unsubscribe();
          opened.close();
          opened = open();
          view = opened;
          unsubscribe = opened.subscribe(listener);
        });
        return () => {
          stopRetrying();
          unsubscribe();
          opened.close();
        };
      },
      read: () => view?.getSnapshot() ?? loading,
    };
  }, dependencies);
  return useSyncExternalStore(subscribe, read, read);
}
