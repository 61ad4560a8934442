/** `tabraft/guest/react`: docs/frameworks.md. It has the exports of `tabraft/react`, and takes only types from `tabraft`. */

import type { ReactNode } from 'react';
import { isGuestLink, openGuest, type GuestStatus } from '../cluster/guest.ts';
import type { ClusterStatus } from '../cluster/index.ts';
import { bindHooks, type CreateHooks } from './react/create-hooks.ts';
import { useProvider, type ClusterProviderProps } from './react/provider.ts';
import { commonOf, openMember, type Open } from './react/shared-openings.ts';
import { useStatus as useAnyStatus } from './react/views.ts';

export * from './react/common.ts';

/** Gives its children a guest. With `members`, it gives them a member unless the link is a guest's. */
export function ClusterProvider(props: ClusterProviderProps<'any'>): ReactNode {
  const { members } = props;
  if (members !== undefined && typeof members !== 'function')
    throw new TypeError("ClusterProvider: members: expected a function, as in () => import('tabraft')");
  const open: Open = async (options, isNew) => {
    const { invitation = '' } = options;
    if (members !== undefined && (isNew || !isGuestLink(invitation)))
      return openMember(await members(), options, isNew);
    if (isNew)
      throw new TypeError(
        "ClusterProvider: a guest creates no cluster. Add members: () => import('tabraft')",
      );
    return openGuest({ ...commonOf(options), invitation } as Parameters<typeof openGuest>[0]);
  };
  return useProvider(props, open);
}

/** Returns a provider that knows the app's options and actions, and hooks that have their types. Call it outside components. */
export const createHooks = ((config: unknown) =>
  bindHooks(ClusterProvider, config, ['members'])) as CreateHooks<'any'>;

/** Only the status of a guest has `invitation`. */
export const useStatus: () => GuestStatus | ClusterStatus = useAnyStatus;
