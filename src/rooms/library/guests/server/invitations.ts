import { deadlineOf, timeoutUntil, type Timeout } from '../../../../shared/base/deadline.ts';
import { checkValue } from '../../../../shared/base/text-checks.ts';
import type { Instruction } from '../../../../core/kv/instruction.ts';
import { rangeOfPrefix } from '../../../../core/kv/range.ts';
import { GUESTS } from '../../../../core/kv/reserved.ts';
import { GUEST_ID } from '../../contract/invitation-terms.ts';
import { GUEST_KEYS_KEY, NAMES_PREFIX } from '../../contract/room-keys.ts';
import { byKey, unchangedIn, type ItemView } from '../../../../node/contract/item-view.ts';
import { badInvitation, invalid, type ClusterError } from '../../../../tab/api/cluster-error.ts';
import type { ReadOptions } from '../../../../tab/api/types.ts';
import { linkOf, parseGuestLink } from '../../api/guest-link.ts';
import type { Invitation, InvitationsView, InviteOptions, RevokeOptions } from '../../api/types.ts';
import { check, checkOptions } from '../../../../tab/data/calls/call-options.ts';
import {
  hasExpired,
  invitationIn,
  invitationKeyOf,
  isInvitation,
  removalKeyOf,
  type StoredInvitation,
} from '../protocol/grants.ts';
import { deletionOfExpired, existenceOf, revocationOf, updateOf } from '../protocol/invitation-writes.ts';
import { readSinceAfter } from '../protocol/read-since.ts';
import type { GuestServer } from './guest-server.ts';
import { createInvitationsView, guestKeysIn, invitationsIn } from './invitation-list.ts';
import { checkExpiry, differingTerms, parseTerms, type WantedTerms } from './invite-options.ts';
import { UpdateOrder } from './update-order.ts';

/** The maximum number of expired invitations that are deleted when a new one is created. */
const MAX_EXPIRED = 50;
const INVITATION_ID = /^[\w-]{22}$/;

/**
 * Implements `invite`, `invitations`, `liveInvitations` and `revoke`. Their writes are not delayed by the claims of
 * other transactions.
 */
export class Invitations<V> {
  readonly #order = new UpdateOrder();

  constructor(private readonly server: GuestServer<V>) {}

  async invite(options: InviteOptions): Promise<string> {
    const { data, sharedClock } = this.server;
    const terms = parseTerms(options, sharedClock.estimate());
    const timeLeft = this.#startTimeout(options);
    const invite = (): Promise<string> => this.#invite(terms, options, timeLeft);
    if (options.update !== true || terms.name === null) return invite();
    return this.#order.run(terms.name, data.deps.platform.clock, timeLeft(), invite);
  }

  async #invite(terms: WantedTerms, options: InviteOptions, timeLeft: () => Timeout): Promise<string> {
    const { network, tab, sharedClock } = this.server;
    const token = tab.setup.platform.createSecret();
    const id = await network.digest(token);
    const stored: StoredInvitation = { terms: { id, ...terms }, token };
    this.#checkSize(stored);

    // Retries if a concurrent call has created the guest keys, taken the same name or changed an invitation.
    for (let isRetry = false; ; isRetry = true) {
      const items = await this.#read(terms.name, timeLeft);
      // Check the expiry again, because a browser that has just joined may not have known the cluster time before.
      checkExpiry(terms.expiresAt, sharedClock.estimate());
      const guestKeys = items.get(GUEST_KEYS_KEY);
      const namesake = [...items.values()].find(isInvitation);
      if (guestKeys !== undefined && namesake !== undefined && !this.#hasExpired(namesake)) {
        const found = invitationIn(namesake);
        const link = linkOf({ address: guestKeysIn(guestKeys).address, token: found.token });
        const differing = differingTerms(terms, found.terms);
        if (options.update !== true) {
          if (differing.length > 0) throw nameTaken(terms, differing);
          return link;
        }
        const nameKey = `${NAMES_PREFIX}${terms.name}`;
        const isDone = await (differing.length === 0
          ? this.#confirm(namesake, nameKey, timeLeft())
          : this.#update(namesake, terms, unchangedIn(items, nameKey), timeLeft()));
        if (isDone) return link;
      } else {
        // A retry skips the other expired invitations, because a stale entry of that index may be its cause.
        const others = isRetry ? [] : this.server.expiries.expired(sharedClock.estimate(), MAX_EXPIRED);
        const expired = byKey(namesake === undefined ? others : [...others, namesake]);
        const link = await this.#store(stored, items, expired.values(), timeLeft);
        if (link !== null) return link;
      }
    }
  }

  /** Returns the valid invitations, oldest first. */
  async list(options: ReadOptions | undefined): Promise<Invitation[]> {
    check(checkOptions(options, ['consistency', 'timeoutMs']));
    return invitationsIn(this.server, await this.server.data.items(rangeOfPrefix(GUESTS), options));
  }

  live(): InvitationsView {
    return createInvitationsView(this.server);
  }

  /** Revokes an invitation, or removes one guest from it. Resolves with false if the invitation does not exist. */
  async revoke(given: unknown, options: RevokeOptions | undefined): Promise<boolean> {
    check(checkOptions(options, ['guest', 'timeoutMs']));
    const guest = guestToRemove(options);
    if (typeof given !== 'string') throw invalid('revoke: expected a link, or the id of an invitation');
    const timeLeft = this.#startTimeout(options);
    const invitation = INVITATION_ID.test(given) ? given : await this.#idOfLink(given, timeLeft());
    const key = invitationKeyOf(invitation);
    const revoked = guest === null ? key : removalKeyOf({ invitation, guest });
    const changes: Instruction[] =
      guest === null ? revocationOf(key) : [{ op: 'SET', key: revoked, val: '1' }];
    const { applied, revision } = await this.server.data.commit(
      [existenceOf(key), ...changes],
      timeLeft(),
      'first',
    );
    this.server.channelGate.onRevoked(revision);
    // Remember the revocation now, because the page may close before its mirror shows the change.
    if (applied) await this.server.remember([revoked], []);
    return applied;
  }

  /**
   * Reads the guest keys, the key that maps `name` to an invitation id, and that invitation, all at one revision. The
   * id is first taken from this tab's mirror, and the read is repeated if it turns out to be wrong.
   */
  async #read(name: string | null, timeLeft: () => Timeout): Promise<ReadonlyMap<string, ItemView>> {
    const read = async (...keys: string[]): Promise<Map<string, ItemView>> =>
      byKey(await this.server.data.items([GUEST_KEYS_KEY, ...keys], { timeout: timeLeft() }));
    if (name === null) return read();
    const nameKey = NAMES_PREFIX + name;
    let expectedId = this.server.items.get(nameKey)?.value;
    for (;;) {
      const items = await (expectedId === undefined
        ? read(nameKey)
        : read(nameKey, invitationKeyOf(expectedId)));
      const id = items.get(nameKey)?.value;
      if (id === undefined || id === expectedId) return items;
      expectedId = id;
    }
  }

  /**
   * Completes an update whose terms are already stored. An earlier update may have ended as `unknown` and still be in
   * flight, so this rewrites the name's key, on which that update depends. Rewriting the invitation would disconnect its
   * guests. Returns false if the invitation has changed.
   */
  async #confirm(item: ItemView, nameKey: string, timeout: Timeout): Promise<boolean> {
    const instructions: Instruction[] = [
      { op: 'ASSERT_REVISION', key: item.key, revision: item.revision },
      { op: 'SET', key: nameKey, val: invitationIn(item).terms.id },
    ];
    return (await this.server.data.commit(instructions, timeout, 'first')).applied;
  }

  /** Replaces the terms of an invitation. Returns false if a concurrent call has changed, confirmed or deleted it. */
  async #update(
    item: ItemView,
    wanted: WantedTerms,
    nameCondition: Instruction,
    timeout: Timeout,
  ): Promise<boolean> {
    const { data, sharedClock, channelGate } = this.server;
    const { terms, token, updatedAt: formerTime = 0 } = invitationIn(item);
    const updatedAt = Math.max(Math.round(sharedClock.estimate()), formerTime + 1);
    const updated: StoredInvitation = {
      terms: { id: terms.id, ...wanted },
      token,
      updatedAt,
      readSince: { ...readSinceAfter(item, wanted), updatedAt },
    };
    this.#checkSize(updated);
    const instructions = [nameCondition, ...updateOf(item, updated)];
    const fence = data.checkVersion(instructions);
    const { applied, revision } = await data.commit(instructions, timeout, 'first', { fence });
    channelGate.onRevoked(revision);
    if (applied) await this.server.remember([], [updated]);
    return applied;
  }

  #checkSize(invitation: StoredInvitation): void {
    if (checkValue(JSON.stringify(invitation), this.server.data.deps.config.limits.valueBytes) !== null)
      throw invalid('invite: the rights are too long');
  }

  /**
   * Stores a new invitation and returns its link. Returns null if a concurrent call has changed `items` or `expired`,
   * in which case the caller must retry.
   */
  async #store(
    invitation: StoredInvitation,
    items: ReadonlyMap<string, ItemView>,
    expired: Iterable<ItemView>,
    timeLeft: () => Timeout,
  ): Promise<string | null> {
    const { data, network } = this.server;
    const { terms, token } = invitation;
    const storedKeys = items.get(GUEST_KEYS_KEY);
    const keys = storedKeys === undefined ? await network.createGuestKeys() : guestKeysIn(storedKeys);
    const nameKey = terms.name === null ? null : NAMES_PREFIX + terms.name;
    const instructions: Instruction[] = [unchangedIn(items, GUEST_KEYS_KEY)];
    if (nameKey !== null)
      instructions.push(unchangedIn(items, nameKey), { op: 'SET', key: nameKey, val: terms.id });
    if (storedKeys === undefined)
      instructions.push({ op: 'SET', key: GUEST_KEYS_KEY, val: JSON.stringify(keys) });
    // Delete expired invitations, so that they cannot become valid again if the cluster time moves backwards.
    for (const item of expired) instructions.push(...deletionOfExpired(item));
    instructions.push({ op: 'SET', key: invitationKeyOf(terms.id), val: JSON.stringify(invitation) });
    const fence = data.checkVersion(instructions);
    const { applied } = await data.commit(instructions, timeLeft(), 'first', { fence });
    return applied ? linkOf({ address: keys.address, token }) : null;
  }

  async #idOfLink(link: string, timeout: Timeout): Promise<string> {
    const { data, network } = this.server;
    const { address, token } = parseGuestLink(link);
    const [storedKeys] = await data.items([GUEST_KEYS_KEY], { timeout });
    if (storedKeys === undefined || guestKeysIn(storedKeys).address !== address)
      throw badInvitation('This link belongs to another cluster.');
    return network.digest(token);
  }

  #hasExpired(item: ItemView): boolean {
    return hasExpired(invitationIn(item).terms, this.server.sharedClock.estimate());
  }

  /** Starts a timeout that covers all steps of a call. Returns a function that gives the remaining time. */
  #startTimeout(options: ReadOptions | undefined): () => Timeout {
    const { data } = this.server;
    const { clock } = data.deps.platform;
    const deadline = deadlineOf(data.startTimeout(options), clock.now());
    return () => timeoutUntil(deadline, clock.now());
  }
}

function nameTaken({ name }: WantedTerms, differing: readonly string[]): ClusterError {
  const problem = `the invitation ${JSON.stringify(name)} exists, and differs in ${differing.join(' and ')}`;
  return invalid(
    `invite: ${problem}. Pass update: true to change it, or use another name. To get its link, call invitations().`,
  );
}

/**
 * Returns the id of the guest to remove, or null to revoke the whole invitation. An explicit `guest: undefined` throws,
 * so that a mistake cannot revoke every guest's access.
 */
function guestToRemove(options: RevokeOptions | undefined): string | null {
  if (!options || !('guest' in options)) return null;
  const guest: unknown = options.guest;
  if (typeof guest === 'string' && GUEST_ID.test(guest)) return guest;
  throw invalid('guest: expected the self.id of a guest, which starts with "guest-"');
}
