/**
 * The entry point `tabraft/guest/react` (docs/frameworks.md). It has the same exports as `tabraft/react`, but imports
 * only types from `tabraft`.
 */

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
 * Opens the room as a member, or returns null if the tab should open it as a guest. If the tab has opened its guest
 * link before, `roomId` takes precedence over that link.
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
    // Fall back to the guest link if this browser does not store the room. A guest can have a `roomId` because the host
    // appended the guest link to a URL that contained one.
    if ((error as Partial<ClusterError>).code === 'bad-invitation') return null;
    throw error;
  });
}

/**
 * Opens a room as a guest, and provides it to its children. If the `members` prop is set, the room is opened as a
 * member unless the link is a guest link.
 *
 * Hooks from either entry point work with either provider, but importing `tabraft/react` adds the full library to your
 * bundle. With `members`, a `roomId` that this browser stores takes precedence over a guest link that the tab has
 * opened before.
 */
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

/**
 * Returns the status of the provider's guest or member. To tell them apart, check for `invitation`, which only a
 * guest's status has.
 */
export const useStatus: () => GuestStatus | ClusterStatus = useAnyStatus;
