import { createElement, useMemo, type ReactNode, useState, useInsertionEffect, useRef } from 'react';
import type { Actions } from '../../actions/index.ts';
import type { ClusterOptions, CreateOptions, Json, NoSchemas, Schemas } from '../../index.ts';
import { targetOf } from '../../binding.ts';
import { ActionsContext, ClusterContext, type Client, type ClientKind, seamOf } from './context.ts';
import { useOpening } from './opening.ts';
import type { Library, Open, AnyOptions } from './shared-openings.ts';

/** Maps each room to its providers' schemas, in the order in which the providers mounted. */
const rooms = new WeakMap<object, Map<object, Schemas>>();

/**
 * Keeps a room's schemas in sync with its providers, because a hot reload can change them while the room stays open. If
 * two providers define the same prefix, the one that mounted first wins. Insertion effects are used so that the schemas
 * are in place before a child's effect can write.
 */
function useSchemas(client: object | undefined, schemas: Schemas | undefined): void {
  const provider = useRef(null);
  useInsertionEffect(() => {
    if (client === undefined) return;
    return () => void rooms.get(client)?.delete(provider);
  }, [client]);
  useInsertionEffect(() => {
    if (client === undefined || schemas === undefined) return;
    const providers = rooms.get(client) ?? new Map<object, Schemas>();
    rooms.set(client, providers.set(provider, schemas));
    seamOf(client).replaceSchemas?.(
      [...providers.values()].reduce((earlier, next) => ({ ...next, ...earlier })),
    );
  }, [client, schemas]);
}

export interface ProviderSettings {
  /**
   * If true, creates a new cluster instead of opening the one that `options.invitation` names. To prevent a browser
   * without a link from creating one, set `options.create` to false.
   *
   * It ignores `invitation` and `roomId`, and `options.from` restores a backup. It creates one room even under Strict
   * Mode, hot reloads and `<Activity>`, and repeats `onCreate` only when it is remounted. An app's providers that
   * receive `create` within a second share that room. To create another, first replace `create` with the member link or
   * `roomId`, which preserves the children's state.
   */
  readonly create?: boolean;
  /** Called with the member link of the newly created cluster. */
  readonly onCreate?: (invitation: string) => void;
  /** Shown while the cluster opens, and on the server. */
  readonly fallback?: ReactNode;
  /** Shown if the cluster cannot be opened. Absent: the error is thrown to the nearest error boundary. */
  readonly errorFallback?: (error: Error) => ReactNode;
  readonly children?: ReactNode;
}

/** The settings that only one kind of provider has. */
export interface KindSettings {
  readonly member: unknown;
  readonly any: {
    /** Loads the member library: `() => import('tabraft')`. It is required for `create` and for non-guest links. */
    readonly members?: () => Library | Promise<Library>;
  };
}

export type ClusterProviderProps<K extends ClientKind = 'member'> = ProviderSettings &
  KindSettings[K] & {
    /**
     * A function that calls `withActions` and returns its result. `createHooks` sets this prop for you, and infers the
     * hooks' types from the function.
     */
    readonly actions?: (cluster: Client<Json, NoSchemas, K>) => Record<keyof Actions<unknown>, unknown>;
  } & (
    | {
        /**
         * The options of `openCluster`. A different `app`, `signaling`, `invitation` or `roomId` opens another cluster.
         *
         * An `invitation` without a link, such as `#faq` or an empty string, has no effect. New `schemas` make views
         * parse their entries again, so define them outside components. Changes to other options are ignored.
         */
        readonly options: ClusterOptions<unknown, Schemas> & Pick<CreateOptions, 'from'>;
        readonly cluster?: undefined;
      }
    | {
        /** A cluster or a guest that the app has opened, and will close. */
        readonly cluster: Pick<Client, 'status'>;
        readonly options?: undefined;
      }
  );

/** Renders a provider. `open` is a parameter, so that a guest's provider does not import the library. */
export function useProvider(props: ClusterProviderProps, open: Open): ReactNode {
  const {
    options,
    create = false,
    onCreate,
    actions: setUp,
    fallback = null,
    errorFallback,
    children,
  } = props;
  const { cluster = props.cluster, error } = useOpening(open, useLastLink(options, create), create, onCreate);
  useSchemas(options && cluster, options?.schemas);
  // Calling `withActions` during rendering is safe even if React discards the render, because it can be called any
  // number of times.
  const actions = useMemo(
    () => cluster && setUp?.(cluster as Client<Json, NoSchemas, 'member'>),
    [cluster, setUp],
  );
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

interface LastLink {
  readonly app: string;
  readonly invitation: string;
}

/** Reuses the provider's last link if the fragment has none, so that anchors and routes do not change the room. */
function useLastLink(options: AnyOptions | undefined, isNew: boolean): AnyOptions | undefined {
  const [last, setLast] = useState<LastLink | null>(null);
  if (options === undefined || isNew || typeof options.invitation !== 'string') {
    if (last !== null) setLast(null);
    return options;
  }
  const { app, invitation } = options;
  if (targetOf(invitation) === null) return last?.app === app ? { ...options, ...last } : options;
  if (last?.app !== app || last.invitation !== invitation) setLast({ app, invitation });
  return options;
}
