/** The exports shared by `tabraft/react` and `tabraft/guest/react`. */

export { useAction, useActions, type ActionState } from './actions.ts';
export { useChannel, type Send } from './channel.ts';
export { useCountdown, useNow } from './clock.ts';
export { useClient, useCluster, type Client, type ClientKind } from './context.ts';
export type { BoundProviderProps, ChannelValue, CreateHooks, Hooks, HooksConfig } from './create-hooks.ts';
export type { SaveText } from './drafts.ts';
export { useField, type FieldEvent, type FieldOptions, type FieldState } from './field.ts';
export type { TextPath } from './text-path.ts';
export type { ClusterProviderProps, KindSettings, ProviderSettings } from './provider.ts';
export type { Library } from './shared-openings.ts';
export {
  useEntries,
  useInvitations,
  useKey,
  usePredictedEntries,
  usePredictedKey,
  usePresence,
  type KeyState,
  type PredictedKeyState,
  type PresenceState,
} from './views.ts';
