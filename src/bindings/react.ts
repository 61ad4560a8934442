/** `tabraft/react`: docs/frameworks.md. It takes only types from `tabraft/actions`, so that an app ships no add-on that it does not import. */

export { useAction, useActions, type ActionState } from './react/actions.ts';
export { useChannel } from './react/channel.ts';
export { useCountdown, useNow } from './react/clock.ts';
export { useCluster } from './react/context.ts';
export {
  createHooks,
  type BoundProviderProps,
  type ChannelValue,
  type Hooks,
  type HooksConfig,
} from './react/create-hooks.ts';
export { ClusterProvider, type ClusterProviderProps, type ProviderSettings } from './react/provider.ts';
export {
  useEntries,
  useKey,
  usePredictedEntries,
  usePredictedKey,
  usePresence,
  useStatus,
  type KeyState,
  type PredictedKeyState,
  type PresenceState,
} from './react/views.ts';
