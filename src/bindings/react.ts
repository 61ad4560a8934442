/** `tabraft/react`: docs/frameworks.md. */

import {
  createContext,
  createElement,
  useContext,
  useEffect,
  useMemo,
  useState,
  useSyncExternalStore,
  type ReactNode,
} from 'react';
import type {
  Cluster,
  ClusterOptions,
  ClusterStatus,
  Json,
  LiveScope,
  LiveView,
  NoSchemas,
  Schemas,
  Snapshot,
} from '../cluster/index.ts';
import { acquire, identityOf } from './shared-openings.ts';

export type ClusterProviderProps = {
  /** Shown while the cluster opens, and on the server. */
  readonly fallback?: ReactNode;
  /** Shown if the cluster cannot be opened. Absent: the error is thrown to the nearest error boundary. */
  readonly errorFallback?: (error: Error) => ReactNode;
  readonly children?: ReactNode;
} & (
  | {
      /** As for `openCluster`. Another `app`, `signaling` or `invitation` opens another cluster. */
      readonly options: ClusterOptions<unknown, Schemas>;
      readonly cluster?: undefined;
    }
  | {
      /** A cluster that the app has opened, and will close. */
      readonly cluster: Pick<Cluster, 'status' | 'invitation'>;
      readonly options?: undefined;
    }
);

export interface KeyState<V> {
  readonly loaded: boolean;
  /** Undefined: the key does not exist, or is not loaded yet. */
  readonly value: V | undefined;
  readonly error: Snapshot<V>['error'];
}

export interface PresenceState<V> extends Snapshot<V> {
  /** The key of this tab's entry. */
  readonly key: string;
}

const ClusterContext = createContext<unknown>(null);
const LOADING: Snapshot<never> = { loaded: false, revision: 0, entries: [], error: null };

/** Gives its children a cluster. All providers of a page share one opening of each cluster. */
export function ClusterProvider(props: ClusterProviderProps): ReactNode {
  const { options, fallback = null, errorFallback, children } = props;
  const identity = options && identityOf(options);
  const [state, setState] = useState<{ identity?: string | undefined; cluster?: unknown; error?: Error }>({});
  useEffect(() => {
    if (options === undefined) return;
    const [opened, release] = acquire(options);
    let isCurrent = true;
    opened.then(
      (cluster) => isCurrent && setState({ identity, cluster }),
      (error: unknown) => isCurrent && setState({ identity, error: error as Error }),
    );
    return () => {
      isCurrent = false;
      release();
    };
    // Apps write their options inline, so only the identity counts.
  }, [identity]);
  if (options === undefined && (props.cluster as unknown) === undefined)
    throw new TypeError('ClusterProvider: expected the property options or cluster');
  const { cluster = props.cluster, error } = state.identity === identity ? state : {};
  if (error !== undefined && errorFallback === undefined) throw error;
  if (error !== undefined) return errorFallback?.(error);
  return cluster === undefined
    ? fallback
    : createElement(ClusterContext.Provider, { value: cluster }, children);
}

/** The cluster of the nearest provider. The type arguments say what its codec and schemas give. */
export function useCluster<V = Json, S extends Schemas = NoSchemas>(): Cluster<V, S> {
  const cluster = useContext(ClusterContext);
  if (cluster === null) throw new Error('The hooks of tabraft/react need a ClusterProvider above them.');
  return cluster as Cluster<V, S>;
}

export function useStatus(): ClusterStatus {
  const cluster = useCluster();
  const subscribe = useMemo(
    () => (listener: () => void) => {
      cluster.addEventListener('change', listener);
      return () => cluster.removeEventListener('change', listener);
    },
    [cluster],
  );
  const read = (): ClusterStatus => cluster.status;
  return useSyncExternalStore(subscribe, read, read);
}

/** The keys that start with `prefix`. */
export function useEntries<V = Json>(scope: string | LiveScope): Snapshot<V> {
  const cluster = useCluster<V>();
  const live = typeof scope === 'string' ? { prefix: scope } : scope;
  return useView(() => cluster.live(live), true, [cluster, JSON.stringify(live)]);
}

export function useKey<V = Json>(key: string): KeyState<V> {
  const { loaded, entries, error } = useEntries<V>({ key });
  return useMemo(() => ({ loaded, value: entries[0]?.value, error }), [loaded, entries, error]);
}

/** Who is there. With a `value`, this tab is among them while the component is mounted. */
export function usePresence<V = Json>(name: string, value?: V): PresenceState<V> {
  const cluster = useCluster<V>();
  const [, fail] = useState();
  const isPresent = value !== undefined;
  // The cluster keeps one presence for each name, so a render that is discarded leaks nothing more.
  const presence = cluster.presence(name);
  const snapshot = useView(() => presence, false, [presence]);
  const set = (next: V | null): void => {
    presence.set(next).catch((error: unknown) =>
      fail(() => {
        throw error;
      }),
    );
  };
  useEffect(() => (isPresent ? () => set(null) : undefined), [presence, isPresent]);
  // Apps write their value inline, so only its content counts.
  useEffect(() => (isPresent ? set(value) : undefined), [presence, JSON.stringify(value)]);
  const { key } = presence;
  return useMemo(() => ({ ...snapshot, key }), [snapshot, key]);
}

/** Opens the view when React subscribes, never during a render. */
function useView<V>(open: () => LiveView<V>, closes: boolean, dependencies: readonly unknown[]): Snapshot<V> {
  const { subscribe, read } = useMemo(() => {
    let view: LiveView<V> | null = null;
    return {
      subscribe: (listener: () => void) => {
        const opened = open();
        view = opened;
        const unsubscribe = opened.subscribe(listener);
        return () => {
          unsubscribe();
          if (closes) opened.close();
        };
      },
      read: () => view?.getSnapshot() ?? LOADING,
    };
  }, dependencies);
  return useSyncExternalStore(subscribe, read, read);
}
