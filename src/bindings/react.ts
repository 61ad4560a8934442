/** `tabraft/react`: docs/frameworks.md. */

import {
  createContext,
  createElement,
  useContext,
  useEffect,
  useInsertionEffect,
  useMemo,
  useRef,
  useState,
  useSyncExternalStore,
  version,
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
  Presence,
  Schemas,
  Snapshot,
} from '../cluster/index.ts';
import { acquire, identityOf, type AnyOptions } from './shared-openings.ts';

export type ClusterProviderProps = {
  /** Shown while the cluster opens, and on the server. */
  readonly fallback?: ReactNode;
  /** Shown if the cluster cannot be opened. Absent: the error is thrown to the nearest error boundary. */
  readonly errorFallback?: (error: Error) => ReactNode;
  readonly children?: ReactNode;
} & (
  | {
      /** The options of `openCluster`. A different `app`, `signaling` or `invitation` opens another cluster. */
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

interface OpeningState {
  readonly identity?: string | undefined;
  readonly cluster?: Cluster<unknown>;
  /** Keeps `cluster` open until the returned function is called. */
  readonly hold?: () => () => void;
  readonly error?: Error;
}

const OPENING: OpeningState = {};
/** Activity exists from React 19.2 on. Earlier versions do not end the insertion effects of a suspended component. */
const HAS_ACTIVITY = !/^(18|19\.[01])\./.test(version);
const ClusterContext = createContext<unknown>(null);
const LOADING: Snapshot<never> = { loaded: false, revision: 0, entries: [], error: null };

/** Gives its children a cluster. All providers of a page share one opening of each cluster. */
export function ClusterProvider(props: ClusterProviderProps): ReactNode {
  const { options, fallback = null, errorFallback, children } = props;
  const { cluster = props.cluster, error } = useOpening(options);
  if (options === undefined && (props.cluster as unknown) === undefined)
    throw new TypeError('ClusterProvider: expected the property options or cluster');
  if (error !== undefined && errorFallback === undefined) throw error;
  if (error !== undefined) return errorFallback?.(error);
  return cluster === undefined
    ? fallback
    : createElement(ClusterContext.Provider, { value: cluster }, children);
}

/** The shared opening for `options`. It has neither a cluster nor an error while it opens. */
function useOpening(options: AnyOptions | undefined): OpeningState {
  const identity = options && identityOf(options);
  const [stored, setState] = useState<OpeningState>(OPENING);
  const state = stored.identity === identity ? stored : OPENING;
  // The cluster of the previous options closes, so a return to those options must not reuse it.
  if (state !== stored) setState(OPENING);
  const isShown = useRef(false);
  // A hidden provider forgets a cluster that the app has closed, and opens it again when it is shown.
  const forgetClosed = (): void => {
    if (!isShown.current) setState((now) => (now.cluster?.status.phase === 'closed' ? OPENING : now));
  };
  useEffect(() => {
    if (options === undefined) return;
    const [opened, release, hold] = acquire(options);
    let isCurrent = true;
    isShown.current = true;
    opened.then(
      (cluster) => isCurrent && setState({ identity, cluster, hold }),
      (error: unknown) => isCurrent && setState({ identity, error: error as Error }),
    );
    return () => {
      isCurrent = false;
      isShown.current = false;
      release();
      forgetClosed();
    };
    // Apps write their options inline, so only the identity counts.
  }, [identity]);
  // A hidden Activity ends all other effects, but keeps the children and their cluster.
  const { cluster, hold } = state;
  useInsertionEffect(() => {
    if (!HAS_ACTIVITY || cluster === undefined) return;
    const release = hold?.();
    cluster.addEventListener('change', forgetClosed);
    return () => {
      cluster.removeEventListener('change', forgetClosed);
      release?.();
    };
  }, [cluster]);
  return state;
}

/** The cluster of the nearest provider. The type arguments describe its codec and schemas. */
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
  return useView(() => cluster.live(live), [cluster, JSON.stringify(live)]);
}

export function useKey<V = Json>(key: string): KeyState<V> {
  const { loaded, entries, error } = useEntries<V>({ key });
  return useMemo(() => ({ loaded, value: entries[0]?.value, error }), [loaded, entries, error]);
}

/** The tabs that are present. With a `value`, this tab is among them while the component is mounted. */
export function usePresence<V = Json>(name: string, value?: V): PresenceState<V> {
  const cluster = useCluster<V>();
  const [, fail] = useState();
  const isPresent = value !== undefined;
  const snapshot = useView(() => cluster.presence(name), [cluster, name]);
  const set = (next: V | null): void => {
    withPresence(cluster, name, (presence) => presence.set(next)).catch((error: unknown) =>
      fail(() => {
        throw error;
      }),
    );
  };
  useEffect(() => (isPresent ? () => set(null) : undefined), [cluster, name, isPresent]);
  // Apps write their value inline, so only its content counts.
  useEffect(() => (isPresent ? set(value) : undefined), [cluster, name, JSON.stringify(value)]);
  const key = withPresence(cluster, name, (presence) => presence.key);
  return useMemo(() => ({ ...snapshot, key }), [snapshot, key]);
}

/** Holds the presence only for the call, so that a render that is discarded leaks nothing. */
function withPresence<V, T>(cluster: Cluster<V>, name: string, use: (presence: Presence<V>) => T): T {
  const presence = cluster.presence(name);
  try {
    return use(presence);
  } finally {
    presence.close();
  }
}

/** Opens the view when React subscribes, never during a render. */
function useView<V>(open: () => LiveView<V>, dependencies: readonly unknown[]): Snapshot<V> {
  const { subscribe, read } = useMemo(() => {
    let view: LiveView<V> | null = null;
    return {
      subscribe: (listener: () => void) => {
        const opened = open();
        view = opened;
        const unsubscribe = opened.subscribe(listener);
        return () => {
          unsubscribe();
          opened.close();
        };
      },
      read: () => view?.getSnapshot() ?? LOADING,
    };
  }, dependencies);
  return useSyncExternalStore(subscribe, read, read);
}
