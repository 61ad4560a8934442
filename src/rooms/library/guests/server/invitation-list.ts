import { rangeOfPrefix } from '../../../../core/kv/range.ts';
import { GUESTS } from '../../../../core/kv/reserved.ts';
import { GUEST_KEYS_KEY } from '../../contract/room-keys.ts';
import { byKey, type ItemView } from '../../../../node/contract/item-view.ts';
import { linkOf } from '../../api/guest-link.ts';
import type { Invitation, InvitationsSnapshot, InvitationsView } from '../../api/types.ts';
import { Mirror } from '../../data/views/mirror.ts';
import { SortedList, sortKeyOf } from '../../data/views/sorted-list.ts';
import { createStore } from '../../data/views/view-store.ts';
import type { GuestKeys } from '../network/network.ts';
import {
  hasExpired,
  invitationIn,
  invitationKeyOf,
  invitationOfKey,
  isInvitation,
  removalPrefixOf,
} from '../protocol/grants.ts';
import type { GuestDirectory } from './guest-directory.ts';
import type { ServingMember } from './session/serving-member.ts';

interface ListingMember<V> extends Pick<ServingMember<V>, 'data' | 'sharedClock'> {
  readonly directory: GuestDirectory;
}

/** How often the view polls. Polling is needed because no event fires when an invitation or a guest list expires. */
const LOOK_MS = 1000;

const LOADING: InvitationsSnapshot = Object.freeze({ loaded: false, invitations: [], error: null });

export function guestKeysIn({ value }: ItemView): GuestKeys {
  return JSON.parse(value) as GuestKeys;
}

/** Returns the valid invitations, oldest first. `all` must contain every key under `GUESTS`. */
export function invitationsIn<V>(server: ListingMember<V>, all: readonly ItemView[]): Invitation[] {
  const items = byKey(all);
  const sorted = new SortedList<ItemView>(({ key }) => key);
  sorted.update(items);
  const list = new InvitationList(server, { items, range: (range) => sorted.range(range) });
  list.reviewAll();
  return list.invitations;
}

/** The list of valid invitations. Updates rebuild only the entries that may have changed. */
class InvitationList<V> {
  readonly #byId = new Map<string, Invitation>();
  readonly #sortKeys = new WeakMap<Invitation, string>();
  readonly #sorted = new SortedList<Invitation>((invitation) => this.#sortKeyOf(invitation));
  #guests: ReadonlyMap<string, Invitation['guests']> = new Map();

  constructor(
    private readonly server: ListingMember<V>,
    private readonly stored: Pick<Mirror, 'items' | 'range'>,
  ) {}

  /** The valid invitations, oldest first. */
  get invitations(): Invitation[] {
    return this.#sorted.elements.slice();
  }

  /** Applies expiries and changes in the connected guests. Returns whether the list has changed. */
  reviewAll(): boolean {
    const formerGuests = this.#guests;
    const now = this.server.sharedClock.estimate();
    this.#guests = this.server.directory.guests();
    const isOutdated = (item: ItemView): boolean => {
      const { terms } = invitationIn(item);
      if (hasExpired(terms, now)) return this.#byId.has(terms.id);
      return !this.#byId.has(terms.id) || !isEqual(formerGuests.get(terms.id), this.#guests.get(terms.id));
    };
    const outdated = [...this.stored.items.values()].filter((item) => isInvitation(item) && isOutdated(item));
    return this.review(outdated.map(({ key }) => key));
  }

  /** Rebuilds the invitations to which these keys belong. Returns whether the list has changed. */
  review(keys: readonly string[]): boolean {
    const changes = new Map<string, Invitation | undefined>();
    for (const id of new Set(keys.flatMap((key) => invitationOfKey(key) ?? []))) {
      const former = this.#byId.get(id);
      const invitation = this.#describe(id);
      if (isEqual(former, invitation) && this.#sortKeyOf(former) === this.#sortKeyOf(invitation)) continue;
      this.#byId.delete(id);
      if (former !== undefined) changes.set(this.#sortKeyOf(former), undefined);
      if (invitation === undefined) continue;
      this.#byId.set(id, invitation);
      changes.set(this.#sortKeyOf(invitation), invitation);
    }
    this.#sorted.update(changes);
    return changes.size > 0;
  }

  /** Builds the public `Invitation` object. Returns undefined if the invitation was revoked or has expired. */
  #describe(id: string): Invitation | undefined {
    const { stored } = this;
    const item = stored.items.get(invitationKeyOf(id));
    const storedKeys = stored.items.get(GUEST_KEYS_KEY);
    if (item === undefined || storedKeys === undefined) return undefined;
    const { terms, token } = invitationIn(item);
    if (hasExpired(terms, this.server.sharedClock.estimate())) return undefined;
    const prefix = removalPrefixOf(id);
    const removed = stored.range(rangeOfPrefix(prefix)).map(({ key }) => key.slice(prefix.length));
    const guests = (this.#guests.get(id) ?? []).filter((guest) => !stored.items.has(prefix + guest.id));
    const link = linkOf({ address: guestKeysIn(storedKeys).address, token });
    const invitation = { ...structuredClone(terms), link, guests, removed };
    this.#sortKeys.set(invitation, sortKeyOf(item.createdRevision, id));
    return invitation;
  }

  #sortKeyOf(invitation: Invitation | undefined): string {
    return (invitation && this.#sortKeys.get(invitation)) ?? '';
  }
}

function isEqual(one: unknown, other: unknown): boolean {
  return JSON.stringify(one) === JSON.stringify(other);
}

/** Implements `liveInvitations()`. */
export function createInvitationsView<V>(server: ListingMember<V>): InvitationsView {
  const { clock } = server.data.deps.platform;
  const { publish, getSnapshot, subscribe } = createStore(server.data, LOADING, {
    loaded: false,
    invitations: LOADING.invitations,
  });
  let cancelLook = (): void => undefined;

  function lookAfter(delayMs: number): void {
    cancelLook();
    cancelLook = clock.after(delayMs, look);
  }

  function show(): void {
    publish({ loaded: true, invitations: Object.freeze(list.invitations) });
  }

  function look(): void {
    if (mirror.scopes.length === 0) return;
    lookAfter(LOOK_MS);
    if (list.reviewAll() || !getSnapshot().loaded) show();
  }

  function onChange(): undefined {
    if (!getSnapshot().loaded) look();
    else if (list.review([...mirror.changed.keys()])) show();
  }

  function stop(): void {
    cancelLook();
    server.directory.listeners.delete(onGuests);
  }

  // Defer the update, so that guests that arrive together produce only one snapshot.
  const onGuests = (): void => lookAfter(0);
  server.directory.listeners.add(onGuests);
  const mirror: Mirror = new Mirror(
    server.data,
    { prefix: GUESTS },
    {
      onMessage: (hasChanged) => (hasChanged ? onChange() : undefined),
      onEnd: (error) => {
        stop();
        if (error !== null) publish({ error });
      },
    },
  );
  const list = new InvitationList(server, mirror);
  return { getSnapshot, subscribe, close: () => void mirror.watch.return() };
}
