/**
 * The entry point `tabraft/react` (docs/frameworks.md). It imports only types from `tabraft/actions`, so that the
 * add-on is bundled only if the app imports it.
 *
 * The optional peer dependency accepts any React version, so that apps on React 17 or earlier can use the other entry
 * points.
 */

import type { ReactNode } from 'react';
import { createCluster, openCluster, type ClusterStatus } from '../index.ts';
import { bindHooks, type CreateHooks } from './react/create-hooks.ts';
import { useProvider, type ClusterProviderProps } from './react/provider.ts';
import { openMember } from './react/shared-openings.ts';
import { useStatus as useAnyStatus } from './react/views.ts';

export * from './react/common.ts';

/**
 * Provides a cluster to its children. Providers on the same page share one instance of each cluster.
 *
 * The instance stays open through Strict Mode and hot reloads. It closes one second after the last provider unmounts,
 * or up to a minute later if writes are pending.
 *
 * A provider in a hidden `<Activity>` is still a member and runs actions. Hiding it only ends its hooks' views,
 * channels, timeouts and presence. If the app closes or leaves the room, the provider reopens it when the Activity is
 * next shown.
 */
export function ClusterProvider(props: ClusterProviderProps): ReactNode {
  return useProvider(props, (options, isNew) => openMember({ createCluster, openCluster }, options, isNew));
}

/** Returns a provider that knows the app's options and actions, and hooks that have their types. Call it outside components. */
export const createHooks = ((config: unknown) => bindHooks(ClusterProvider, config)) as CreateHooks;

/**
 * Returns the cluster's status. If the provider may hold a guest, import this hook from `tabraft/guest/react` instead,
 * where the return type includes `GuestStatus`.
 */
export const useStatus = useAnyStatus as () => ClusterStatus;
