import { checkValue } from '../../../base/text-checks.ts';
import type { Instruction } from '../../../core/kv/instruction.ts';
import { boundsOfPrefix } from '../../../core/kv/range.ts';
import { GUEST_KEYS_KEY, GUESTS, HIDES_KEYS } from '../../../core/kv/reserved.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import { badInvitation, invalid } from '../../api/cluster-error.ts';
import { linkOf, parseGuestLink } from '../../api/guest-link.ts';
import type { Invitation, InviteOptions, ReadOptions, RevokeOptions } from '../../api/types.ts';
import { check, checkOptions, timeoutOf } from '../../data/calls/call-options.ts';
import type { GuestKeys } from '../network/network.ts';
import {
  hasExpired,
  invitationIn,
  invitationKeyOf,
  INVITATIONS_PREFIX,
  removalKeyOf,
  removalPrefixOf,
  type StoredInvitation,
} from '../protocol/grants.ts';
import type { GuestServer } from './guest-server.ts';
import { checkExpiry, parseTerms } from './invite-options.ts';

/** A new invitation deletes up to this many that have expired. */
const MAX_EXPIRED = 50;
const INVITATION_ID = /^[\w-]{22}$/;
const GUEST_ID = /^guest-[\w-]{22}$/;

/** `invite`, `invitations` and `revoke`. Their commits do not wait for the claims of transactions. */
export class Invitations<V> {
  constructor(private readonly server: GuestServer<V>) {}

  async invite(options: InviteOptions): Promise<string> {
    const { data, network, tab, sharedClock } = this.server;
    const terms = parseTerms(options, sharedClock.estimate());
    const timeLeftMs = this.#startTimeout(options);
    const token = tab.setup.platform.createSecret();
    const id = await network.digest(token);
    const val = JSON.stringify({ terms: { id, ...terms }, token } satisfies StoredInvitation);
    if (checkValue(val, data.deps.config.limits.valueBytes) !== null)
      throw invalid('invite: the rights are too long');

    // Of two first invitations, one creates the guest keys, and the other starts over.
    for (;;) {
      const [storedKeys] = await data.items([GUEST_KEYS_KEY], { timeoutMs: timeLeftMs() });
      // A browser that is new to the cluster has learned the time meanwhile.
      checkExpiry(terms.expiresAt, sharedClock.estimate());
      const keys = storedKeys === undefined ? await network.createGuestKeys() : guestKeysIn(storedKeys);
      const instructions: Instruction[] = [
        HIDES_KEYS,
        { op: 'ASSERT_REVISION', key: GUEST_KEYS_KEY, revision: storedKeys?.revision ?? 0 },
      ];
      if (storedKeys === undefined)
        instructions.push({ op: 'SET', key: GUEST_KEYS_KEY, val: JSON.stringify(keys) });
      for (const { key } of this.#expired()) instructions.push({ op: 'DELETE_PREFIX', key });
      instructions.push({ op: 'SET', key: invitationKeyOf(id), val });
      const { applied } = await data.commit(instructions, timeLeftMs(), 'first');
      if (applied) return linkOf({ address: keys.address, token });
    }
  }

  /** The oldest is first. */
  async list(options: ReadOptions | undefined): Promise<Invitation[]> {
    check(checkOptions(options, ['consistency', 'timeoutMs']));
    const everything = { ...boundsOfPrefix(GUESTS), limit: Number.MAX_SAFE_INTEGER, isReversed: false };
    const items = await this.server.data.items(everything, options);
    const storedKeys = items.find(({ key }) => key === GUEST_KEYS_KEY);
    if (storedKeys === undefined) return [];
    const { address } = guestKeysIn(storedKeys);
    const removals = items.filter((item) => item !== storedKeys && !isInvitation(item));
    return items
      .filter((item) => isInvitation(item) && !this.#hasExpired(item))
      .sort((one, other) => one.revision - other.revision)
      .map((item) => this.#describe(item, address, removals));
  }

  /** Resolves with false if there is no such invitation. */
  async revoke(given: unknown, options: RevokeOptions | undefined): Promise<boolean> {
    check(checkOptions(options, ['guest', 'timeoutMs']));
    const guest = guestToRemove(options);
    if (typeof given !== 'string') throw invalid('revoke: expected a link, or the id of an invitation');
    const timeLeftMs = this.#startTimeout(options);
    const invitation = INVITATION_ID.test(given) ? given : await this.#idOfLink(given, timeLeftMs());
    const key = invitationKeyOf(invitation);
    const exists: Instruction = { op: 'ASSERT_VERSION', key, version: 1 };
    const change: Instruction =
      guest === null
        ? { op: 'DELETE_PREFIX', key }
        : { op: 'SET', key: removalKeyOf({ invitation, guest }), val: '1' };
    const { applied } = await this.server.data.commit([exists, change], timeLeftMs(), 'first');
    return applied;
  }

  #describe(item: ItemView, address: string, removals: readonly ItemView[]): Invitation {
    const { terms, token } = invitationIn(item);
    const prefix = removalPrefixOf(terms.id);
    const removed = removals
      .filter(({ key }) => key.startsWith(prefix))
      .map(({ key }) => key.slice(prefix.length));
    const guests = this.server.directory.guestsOf(terms.id).filter(({ id }) => !removed.includes(id));
    return { ...terms, link: linkOf({ address, token }), guests, removed };
  }

  async #idOfLink(link: string, timeoutMs: number): Promise<string> {
    const { data, network } = this.server;
    const { address, token } = parseGuestLink(link);
    const [storedKeys] = await data.items([GUEST_KEYS_KEY], { timeoutMs });
    if (storedKeys === undefined || guestKeysIn(storedKeys).address !== address)
      throw badInvitation('This link belongs to another cluster.');
    return network.digest(token);
  }

  #expired(): ItemView[] {
    return [...this.server.items.values()]
      .filter((item) => isInvitation(item) && this.#hasExpired(item))
      .slice(0, MAX_EXPIRED);
  }

  #hasExpired(item: ItemView): boolean {
    return hasExpired(invitationIn(item).terms, this.server.sharedClock.estimate());
  }

  /** A call has one timeout for all its steps. The result says how much of it is left. */
  #startTimeout(options: ReadOptions | undefined): () => number {
    const { config, platform } = this.server.data.deps;
    const deadline = platform.clock.now() + timeoutOf(options, config);
    return () => Math.max(1, Math.round(deadline - platform.clock.now()));
  }
}

function guestKeysIn({ value }: ItemView): GuestKeys {
  return JSON.parse(value) as GuestKeys;
}

/** The removal of a guest is a key further below. */
function isInvitation({ key }: ItemView): boolean {
  return key.startsWith(INVITATIONS_PREFIX) && !key.includes('/', INVITATIONS_PREFIX.length);
}

/** Null: the whole invitation is revoked. A `guest` that is undefined by mistake must not do that, so it throws. */
function guestToRemove(options: RevokeOptions | undefined): string | null {
  if (!options || !('guest' in options)) return null;
  const guest: unknown = options.guest;
  if (typeof guest === 'string' && GUEST_ID.test(guest)) return guest;
  throw invalid('guest: expected the self.id of a guest, which starts with "guest-"');
}
