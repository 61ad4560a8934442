/** `tabraft/guest/react`: docs/frameworks.md. It has the exports of `tabraft/react`, and takes only types from `tabraft`. */

import type { ReactNode } from 'react';
import { isGuestLink, openGuest, type GuestStatus } from '../guest.ts';
import type { Cluster, ClusterError, ClusterStatus } from '../index.ts';
import { hintStorage, linkUseOf } from '../binding.ts';
import { bindHooks, type CreateHooks } from './react/create-hooks.ts';
import { useProvider, type ClusterProviderProps } from './react/provider.ts';
import { commonOf, openMember, type AnyOptions, type Library, type Open } from './react/shared-openings.ts';
import { useStatus as useAnyStatus } from './react/views.ts';

export * from './react/common.ts';

/**
 * Returns null if the tab should open as a guest. As with a member's link, `roomId` takes precedence over a guest's
 * link that the tab has already opened.
 */
async function openIfMember(
  members: () => Library | Promise<Library>,
  options: AnyOptions,
  isNew: boolean,
): Promise<Cluster<unknown> | null> {
  const open = async (): Promise<Cluster<unknown>> => openMember(await members(), options, isNew);
  if (isNew || !isGuestLink(options.invitation ?? '')) return open();
  const tabStorage = hintStorage('sessionStorage', () => undefined);
  const use = linkUseOf(tabStorage, options);
  if (use === 'other-app') return open();
  if (use === 'new' || !options.roomId) return null;
  return open().catch((error: unknown) => {
    // This browser does not have the room. The `roomId` may come from a guest link that was built from the host's URL.
    if ((error as Partial<ClusterError>).code === 'bad-invitation') return null;
    throw error;
  });
}

/** Gives its children a guest. With `members`, it gives them a member unless the link is a guest's. */
export function ClusterProvider(props: ClusterProviderProps<'any'>): ReactNode {
  const { members } = props;
  if (members !== undefined && typeof members !== 'function')
    throw new TypeError("ClusterProvider: members: expected a function, as in () => import('tabraft')");
  const open: Open = async (options, isNew) => {
    const { invitation = '' } = options;
    const member = members === undefined ? null : await openIfMember(members, options, isNew);
    if (member !== null) return member;
    if (isNew)
      throw new TypeError(
        "ClusterProvider: a guest cannot create a cluster. Add members: () => import('tabraft')",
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
