import { createElement, useMemo, type ReactNode } from 'react';
import type { Actions } from '../../actions/index.ts';
import type { Cluster, ClusterOptions, CreateOptions, Json, Schemas } from '../../cluster/index.ts';
import { ActionsContext, ClusterContext } from './context.ts';
import { useOpening } from './opening.ts';

export interface ProviderSettings {
  /** Founds a new cluster in place of the one that `options.invitation` names. */
  readonly create?: boolean;
  /** Gets the invitation of the new cluster. */
  readonly onCreate?: (invitation: string) => void;
  /** Shown while the cluster opens, and on the server. */
  readonly fallback?: ReactNode;
  /** Shown if the cluster cannot be opened. Absent: the error is thrown to the nearest error boundary. */
  readonly errorFallback?: (error: Error) => ReactNode;
  readonly children?: ReactNode;
}

export type ClusterProviderProps = ProviderSettings & {
  /** Calls `withActions`, and returns its result. `createHooks` passes it, and also gives the hooks its types. */
  readonly actions?: (cluster: Cluster<Json>) => Record<keyof Actions<unknown>, unknown>;
} & (
    | {
        /** The options of `openCluster`. A different `app`, `signaling` or `invitation` opens another cluster. */
        readonly options: ClusterOptions<unknown, Schemas> & Pick<CreateOptions, 'from'>;
        readonly cluster?: undefined;
      }
    | {
        /** A cluster that the app has opened, and will close. */
        readonly cluster: Pick<Cluster, 'status'>;
        readonly options?: undefined;
      }
  );

/** Gives its children a cluster. All providers of a page share one opening of each cluster. */
export function ClusterProvider(props: ClusterProviderProps): ReactNode {
  const {
    options,
    create = false,
    onCreate,
    actions: setUp,
    fallback = null,
    errorFallback,
    children,
  } = props;
  const { cluster = props.cluster, error } = useOpening(options, create, onCreate);
  // `withActions` may be called any number of times, so a render that is discarded does no harm.
  const actions = useMemo(() => cluster && setUp?.(cluster as Cluster<Json>), [cluster, setUp]);
  if (options === undefined && (props.cluster as unknown) === undefined)
    throw new TypeError('ClusterProvider: expected the property options or cluster');
  if (options === undefined && create)
    throw new TypeError('ClusterProvider: create needs options, not a cluster');
  if (error !== undefined && errorFallback === undefined) throw error;
  if (error !== undefined) return errorFallback?.(error);
  if (cluster === undefined) return fallback;
  if (setUp !== undefined && typeof actions?.run !== 'function')
    throw new TypeError('ClusterProvider: actions must return the result of withActions');
  return createElement(
    ClusterContext.Provider,
    { value: cluster },
    createElement(ActionsContext.Provider, { value: actions ?? null }, children),
  );
}
