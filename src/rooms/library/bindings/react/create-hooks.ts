import { createElement, type ReactNode } from 'react';
import type { Actions, ActionSnapshot, ArgumentsOf, ResultOf } from '../../actions/index.ts';
import type {
  Cluster,
  ClusterOptions,
  Codec,
  CreateOptions,
  EntryKey,
  Json,
  NoSchemas,
  Schemas,
  SchemaValue,
  ValueAt,
  ValueUnder,
  Writable,
  ChannelMessage,
  LiveRange,
  Snapshot,
} from '../../index.ts';
import { useAction, useActions, type ActionState } from './actions.ts';
import { useCheckedChannel, type Send } from './channel.ts';
import { useCountdown, useNow } from './clock.ts';
import { useClient, useCluster, type Client, type ClientKind } from './context.ts';
import type { SaveText } from './drafts.ts';
import { useField, type FieldOptions, type FieldState } from './field.ts';
import type { TextPath } from './text-path.ts';
import type { ClusterProviderProps, KindSettings, ProviderSettings } from './provider.ts';
import {
  useEntries,
  useInvitations,
  useKey,
  usePredictedEntries,
  usePredictedKey,
  usePresence,
  useStatus,
  type KeyState,
  type PredictedKeyState,
  type PresenceState,
} from './views.ts';

export interface HooksConfig<V, S extends Schemas, A, C extends Schemas, K extends ClientKind = 'member'> {
  /** The options of `openCluster`. Their codec and schemas type the hooks. */
  readonly options: ClusterOptions<V, S>;
  /**
   * Calls `withActions`, and returns its result.
   *
   * It is called when the room opens, and after each hot reload.
   */
  readonly actions?: (cluster: Client<NoInfer<V>, NoInfer<S>, K>) => Actions<A, NoInfer<V>, NoInfer<S>>;
  /**
   * Maps channel names to the Standard Schemas that validate their values.
   *
   * Schemas must be synchronous. `send` throws a `TypeError` for an invalid value, and listeners receive only valid,
   * parsed values.
   */
  readonly channels?: C;
}

export interface BoundProviderProps extends ProviderSettings {
  /** Added to the options of `createHooks`, as in `{ invitation }`. */
  readonly options?: Partial<Omit<ClusterOptions & CreateOptions, 'codec' | 'schemas'>>;
  /**
   * A cluster or a guest that the app has opened with the options of `createHooks`, and will close.
   *
   * With this prop, the provider ignores both its own `options` and those of `createHooks`.
   */
  readonly cluster?: Pick<Client, 'status'>;
}

export type ChannelValue<C extends Schemas, N extends string> = N extends keyof C ? SchemaValue<C, N> : Json;

/** The exports of `tabraft/react`, with the types of one app. */
export interface Hooks<V, S extends Schemas, A, C extends Schemas, Kind extends ClientKind = 'member'> {
  readonly ClusterProvider: (props: BoundProviderProps) => ReactNode;
  readonly useCluster: () => Cluster<V, S>;
  readonly useClient: () => Client<V, S, Kind>;
  readonly useStatus: () => Client<V, S, Kind>['status'];
  readonly useEntries: <P extends string>(
    scope: P | LiveRange<P>,
  ) => Snapshot<ValueUnder<V, S, P>, EntryKey<S, P>>;
  readonly useKey: <K extends string>(key: K) => KeyState<ValueAt<V, S, K>>;
  readonly usePresence: <N extends string>(
    name: N,
    value?: Writable<ValueUnder<V, S, `${N}/`>>,
  ) => PresenceState<ValueUnder<V, S, `${N}/`>>;
  readonly useInvitations: typeof useInvitations;
  readonly useActions: () => Actions<A, V, S>;
  readonly useAction: <N extends keyof A & string>(name: N) => ActionState<ArgumentsOf<A[N]>, ResultOf<A[N]>>;
  readonly usePredictedEntries: <P extends string>(
    scope: P | LiveRange<P>,
  ) => ActionSnapshot<ValueUnder<V, S, P>, EntryKey<S, P>>;
  readonly usePredictedKey: <K extends string>(key: K) => PredictedKeyState<ValueAt<V, S, K>>;
  readonly useField: <K extends string>(
    key: K,
    options?: SaveText | FieldOptions<TextPath<ValueAt<V, S, K>>>,
  ) => FieldState;
  readonly useChannel: <N extends string>(
    name: N,
    listener?: (message: ChannelMessage<ChannelValue<C, N>>) => void,
  ) => Send<ChannelValue<C, N>>;
  readonly useNow: typeof useNow;
  readonly useCountdown: typeof useCountdown;
}

/** The signatures of `createHooks`. */
export interface CreateHooks<K extends ClientKind = 'member'> {
  <S extends Schemas = NoSchemas, A = unknown, C extends Schemas = NoSchemas>(
    config: HooksConfig<string, S, A, C, K> &
      KindSettings[K] & { readonly options: { readonly codec?: undefined } },
  ): Hooks<string, S, A, C, K>;
  <S extends Schemas = NoSchemas, A = unknown, C extends Schemas = NoSchemas>(
    config: HooksConfig<Uint8Array, S, A, C, K> &
      KindSettings[K] & { readonly options: { readonly codec: 'bytes' } },
  ): Hooks<Uint8Array, S, A, C, K>;
  <V = Json, S extends Schemas = NoSchemas, A = unknown, C extends Schemas = NoSchemas>(
    config: HooksConfig<V, S, A, C, K> &
      KindSettings[K] & { readonly options: { readonly codec: 'json' | Codec<V> } },
  ): Hooks<V, S, A, C, K>;
}

/** `passed` lists additional configuration properties, which are forwarded to the provider unchanged. */
export function bindHooks(
  Provider: (props: ClusterProviderProps<'any'>) => ReactNode,
  config: unknown,
  passed: readonly string[] = [],
): Record<keyof Hooks<Json, Schemas, unknown, Schemas>, unknown> {
  const problem = problemOf(Object(config) as Record<string, unknown>, passed);
  if (problem !== null) throw new TypeError(`createHooks: ${problem}`);
  const {
    options,
    actions,
    channels = {},
    ...settings
  } = config as HooksConfig<Json, Schemas, unknown, Schemas>;
  const schemas = new Map(Object.entries(channels));
  return {
    ClusterProvider: function BoundProvider(props: BoundProviderProps): ReactNode {
      const source = props.cluster === undefined ? { ...options, ...props.options } : undefined;
      return createElement(Provider, {
        ...settings,
        ...props,
        options: source,
        actions,
      } as ClusterProviderProps<'any'>);
    },
    useCluster,
    useClient,
    useStatus,
    useEntries,
    useKey,
    usePresence,
    useInvitations,
    useActions,
    useAction,
    usePredictedEntries,
    usePredictedKey,
    useField,
    useChannel: (name: string, listener?: (message: ChannelMessage<unknown>) => void) =>
      useCheckedChannel(name, schemas.get(name), listener),
    useNow,
    useCountdown,
  };
}

function problemOf(
  { options, actions, channels = {}, ...rest }: Record<string, unknown>,
  passed: readonly string[],
): string | null {
  const unknown = Object.keys(rest).find((name) => !passed.includes(name));
  if (unknown !== undefined)
    return `expected ${[...passed, 'options'].join(', ')}, actions and channels, received ${unknown}`;
  if (Object(options) !== options) return 'options: expected the options of openCluster';
  if (actions !== undefined && typeof actions !== 'function')
    return 'actions: expected a function, as in (cluster) => withActions(cluster, …)';
  if (
    Object(channels) !== channels ||
    !Object.values(channels as object).every((each) => '~standard' in Object(each))
  )
    return 'channels: expected a Standard Schema for each name';
  return null;
}
