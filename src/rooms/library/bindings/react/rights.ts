/** Tracks a guest's permissions, which an update of its invitation can change while a component is mounted. */

import { useCallback, useSyncExternalStore } from 'react';
import type { Guest } from '../../guest.ts';
import { isGuest } from './context.ts';

/** Whether the client is a guest that knows that its invitation omits this channel or presence. */
export function useIsDenied(client: object, list: 'channels' | 'presence', name: string): boolean {
  const subscribe = useCallback((listener: () => void) => onGuestChange(client, listener), [client]);
  const read = (): boolean => invitationOf(client)?.[list].includes(name) === false;
  return useSyncExternalStore(subscribe, read, read);
}

/** Calls `listener` whenever a guest gains a permission to read keys. Returns an unsubscribe function. */
export function onReadGranted(client: object, listener: () => void): () => void {
  let known = invitationOf(client);
  return onGuestChange(client, () => {
    const former = known;
    const current = invitationOf(client);
    known = current;
    if (former === null || current === null) return;
    const lists = ['read', 'readOwn', 'presence'] as const;
    if (lists.some((list) => current[list].some((name) => !former[list].includes(name)))) listener();
  });
}

function invitationOf(client: object): Guest['status']['invitation'] {
  return isGuest(client) ? client.status.invitation : null;
}

function onGuestChange(client: Partial<EventTarget>, listener: () => void): () => void {
  // A mock in an app's test may lack these methods.
  if (isGuest(client)) client.addEventListener?.('change', listener);
  return () => client.removeEventListener?.('change', listener);
}
