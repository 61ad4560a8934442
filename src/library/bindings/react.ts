/** `tabraft/react`: docs/frameworks.md. It takes only types from `tabraft/actions`, so that an app ships no add-on that it does not import. */

import type { ReactNode } from 'react';
import { createCluster, openCluster, type ClusterStatus } from '../index.ts';
import { bindHooks, type CreateHooks } from './react/create-hooks.ts';
import { useProvider, type ClusterProviderProps } from './react/provider.ts';
import { openMember } from './react/shared-openings.ts';
import { useStatus as useAnyStatus } from './react/views.ts';

export * from './react/common.ts';

/** Gives its children a cluster. All providers of a page share one opening of each cluster. */
export function ClusterProvider(props: ClusterProviderProps): ReactNode {
  return useProvider(props, (options, isNew) => openMember({ createCluster, openCluster }, options, isNew));
}

/** Returns a provider that knows the app's options and actions, and hooks that have their types. Call it outside components. */
export const createHooks = ((config: unknown) => bindHooks(ClusterProvider, config)) as CreateHooks;

/** If the provider has a guest, this returns a guest's status. Import it from `tabraft/guest/react` for that type. */
export const useStatus = useAnyStatus as () => ClusterStatus;
