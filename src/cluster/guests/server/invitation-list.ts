import { GUEST_KEYS_KEY, GUESTS } from '../../../core/kv/reserved.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import { linkOf } from '../../api/guest-link.ts';
import type { Invitation, InvitationsSnapshot, InvitationsView } from '../../api/types.ts';
import { Mirror } from '../../data/reads/mirror.ts';
import { createStore } from '../../data/reads/view-store.ts';
import type { GuestKeys } from '../network/network.ts';
import { hasExpired, invitationIn, isInvitation, removalPrefixOf } from '../protocol/grants.ts';
import type { GuestDirectory } from './guest-directory.ts';
import type { ServingMember } from './session/serving-member.ts';

interface ListingMember<V> extends Pick<ServingMember<V>, 'data' | 'sharedClock'> {
  readonly directory: GuestDirectory;
}

/** An invitation expires, and the guests of a silent member are forgotten, without any event. A view looks this often. */
const LOOK_MS = 1000;

const LOADING: InvitationsSnapshot = Object.freeze({ loaded: false, invitations: [], error: null });

export function guestKeysIn({ value }: ItemView): GuestKeys {
  return JSON.parse(value) as GuestKeys;
}

/** The invitations that hold, the oldest first. `items` has all keys under `GUESTS`. */
export function invitationsIn<V>(server: ListingMember<V>, items: readonly ItemView[]): Invitation[] {
  const storedKeys = items.find(({ key }) => key === GUEST_KEYS_KEY);
  if (storedKeys === undefined) return [];
  const { address } = guestKeysIn(storedKeys);
  const now = server.sharedClock.estimate();
  const otherKeys = items.flatMap((item) => (isInvitation(item) ? [] : item.key)).sort();
  const describe = (item: ItemView): Invitation => {
    const { terms, token } = invitationIn(item);
    const prefix = removalPrefixOf(terms.id);
    const removed = otherKeys.filter((key) => key.startsWith(prefix)).map((key) => key.slice(prefix.length));
    const guests = server.directory.guestsOf(terms.id).filter(({ id }) => !removed.includes(id));
    return { ...structuredClone(terms), link: linkOf({ address, token }), guests, removed };
  };
  return items
    .filter((item) => isInvitation(item) && !hasExpired(invitationIn(item).terms, now))
    .sort((one, other) => one.revision - other.revision)
    .map(describe);
}

/** `liveInvitations()`. */
export function createInvitationsView<V>(server: ListingMember<V>): InvitationsView {
  const { clock } = server.data.deps.platform;
  const { publish, ...store } = createStore(clock, LOADING);
  let cancelLook = (): void => undefined;

  function lookAfter(delayMs: number): void {
    cancelLook();
    cancelLook = clock.after(delayMs, look);
  }

  function look(): undefined {
    if (mirror.scopes.length === 0) return;
    const invitations = invitationsIn(server, [...mirror.items.values()]);
    const last = store.getSnapshot();
    lookAfter(LOOK_MS);
    if (!last.loaded || JSON.stringify(invitations) !== JSON.stringify(last.invitations))
      publish({ loaded: true, invitations: Object.freeze(invitations) });
  }

  function stop(): void {
    cancelLook();
    server.directory.listeners.delete(onGuests);
  }

  // Guests that arrive together cause one snapshot.
  const onGuests = (): void => lookAfter(0);
  server.directory.listeners.add(onGuests);
  const mirror: Mirror = new Mirror(
    server.data,
    { prefix: GUESTS },
    {
      onMessage: (hasChanged) => (hasChanged ? look() : undefined),
      onEnd: (error) => {
        stop();
        if (error !== null) publish({ error });
      },
    },
  );
  return { ...store, close: () => void mirror.watch.return() };
}
