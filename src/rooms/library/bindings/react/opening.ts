import { useEffect, useInsertionEffect, useRef, useState, version } from 'react';
import type { Cluster } from '../../index.ts';
import type { Client } from './context.ts';
import { useLatest } from './latest.ts';
import { acquire, identityOf, namesOf, type AnyOptions, type Open } from './shared-openings.ts';

interface OpeningState {
  readonly identity?: string | undefined;
  /** The `identityOf` values that refer to this cluster by its link or its id. */
  readonly names?: readonly string[];
  readonly cluster?: Client<unknown>;
  /** Keeps `cluster` open until the returned function is called. */
  readonly hold?: () => () => void;
  readonly error?: Error;
}

const OPENING: OpeningState = {};
/**
 * True for React 19.2 and later, which have `<Activity>`. Earlier versions must not hold a cluster open with an
 * insertion effect, because they do not clean up such effects in a suspended component.
 */
const HAS_ACTIVITY = !/^(18|19\.[01])\./.test(version);

/**
 * Opens the cluster for `options`, or reuses the page's open instance. While it is opening, the result has neither
 * `cluster` nor `error`.
 */
export function useOpening(
  open: Open,
  options: AnyOptions | undefined,
  isNew: boolean,
  onCreate: ((invitation: string) => void) | undefined,
): OpeningState {
  const identity = options && identityOf(options, isNew);
  const [stored, setState] = useState<OpeningState>(OPENING);
  // If the new options refer to the open cluster by link or id, keep it, so that the children keep their state.
  const isNamed =
    identity !== undefined &&
    stored.names?.includes(identity) === true &&
    stored.cluster?.status.phase !== 'closed';
  const state = stored.identity === identity || isNamed ? stored : OPENING;
  // Reset the state when the options change. The previous cluster is about to close, so it must not be reused if the
  // options change back.
  if (state !== stored) setState(OPENING);
  const isShown = useRef(false);
  // If the app closes the cluster while this provider is hidden, reset the state, so that the provider waits for the
  // reopened cluster when it is shown again.
  const forgetClosed = (): void => {
    if (!isShown.current) setState((now) => (now.cluster?.status.phase === 'closed' ? OPENING : now));
  };
  useEffect(() => {
    if (options === undefined) return;
    const [opened, release, hold] = acquire(open, options, isNew);
    let isCurrent = true;
    isShown.current = true;
    opened.then(
      (cluster) => {
        const names = namesOf(options, cluster);
        if (isCurrent) setState({ identity, names, cluster, hold });
      },
      (error: unknown) => isCurrent && setState({ identity, error: error as Error }),
    );
    return () => {
      isCurrent = false;
      isShown.current = false;
      release();
      forgetClosed();
    };
    // Depend on the `identity` string, because inline options are a new object on every render. A change of `create`
    // retries a failed opening, and keeps an open cluster.
  }, [identity, options?.create]);
  // Hold the cluster open with an insertion effect. A hidden `<Activity>` cleans up all other effects, but its children
  // stay mounted and keep using the cluster.
  const { cluster, hold } = state;
  useInsertionEffect(() => {
    if (!HAS_ACTIVITY || cluster === undefined) return;
    const release = hold?.();
    cluster.addEventListener('change', forgetClosed);
    return () => {
      cluster.removeEventListener('change', forgetClosed);
      release?.();
    };
  }, [cluster, hold]);
  useCreated(isNew ? (cluster as Cluster<unknown> | undefined) : undefined, onCreate);
  return state;
}

/** Calls `onCreate` once per cluster, even if StrictMode, hot reload or `<Activity>` reruns the effect. */
function useCreated(cluster: Cluster<unknown> | undefined, onCreate?: (invitation: string) => void): void {
  const listener = useLatest(onCreate);
  const reported = useRef<Cluster<unknown>>(undefined);
  useEffect(() => {
    if (cluster === undefined || reported.current === cluster) return;
    reported.current = cluster;
    listener.current?.(cluster.invitation);
  }, [cluster]);
}
