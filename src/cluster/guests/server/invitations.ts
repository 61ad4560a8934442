import { checkNames } from '../../../config/option-names.ts';
import type { Instruction } from '../../../core/kv/instruction.ts';
import { boundsOfPrefix } from '../../../core/kv/range.ts';
import { GUEST_KEYS_KEY, GUESTS, HIDES_KEYS, RESERVED } from '../../../core/kv/reserved.ts';
import type { ItemView } from '../../../node/contract/item-view.ts';
import { checkKey, checkValue } from '../../../base/text-checks.ts';
import { MAX_NAME_BYTES } from '../../topics/channels.ts';
import { badInvitation, invalid } from '../../api/cluster-error.ts';
import { check, checkOptions, timeoutOf } from '../../data/calls/call-options.ts';
import type {
  Invitation,
  InvitationTerms,
  InviteOptions,
  ReadOptions,
  RevokeOptions,
} from '../../api/types.ts';
import {
  hasExpired,
  invitationIn,
  INVITATIONS,
  keysOfGrant,
  type StoredInvitation,
} from '../protocol/grants.ts';
import { linkOf, parseGuestLink } from '../../api/guest-link.ts';
import type { GuestKeys } from '../network/network.ts';
import type { GuestServer } from './guest-server.ts';

const MAX_NAMES = 100;
const MAX_LABEL_BYTES = 1000;
/** A new invitation deletes up to this many that have expired. */
const MAX_EXPIRED = 50;

const doorIn = ({ value }: ItemView): GuestKeys => JSON.parse(value) as GuestKeys;
const isInvitation = ({ key }: ItemView): boolean =>
  key.startsWith(INVITATIONS) && !key.includes('/', INVITATIONS.length);

/** `invite`, `invitations` and `revoke`. Their commits do not wait for the claims of transactions. */
export class Invitations<V> {
  constructor(private readonly keeper: GuestServer<V>) {}

  async invite(options: InviteOptions): Promise<string> {
    const { data, network, tab, sharedClock } = this.keeper;
    const terms = parseTerms(options, sharedClock.estimate());
    const timeLeft = this.#timeLeft(options);
    const token = tab.setup.platform.createSecret();
    const id = await network.digest(token);
    const val = JSON.stringify({ terms: { id, ...terms }, token } satisfies StoredInvitation);
    if (checkValue(val, data.deps.config.limits.valueBytes) !== null)
      throw invalid('invite: the rights are too long');
    // Of two first invitations, one creates the door, and the other starts over.
    for (;;) {
      const [stored] = await data.items([GUEST_KEYS_KEY], timeLeft());
      // A browser that is new to the cluster has learned the time meanwhile.
      checkExpiry(terms.expiresAt, sharedClock.estimate());
      const door = stored ? doorIn(stored) : await network.createGuestKeys();
      const instructions: Instruction[] = [
        HIDES_KEYS,
        { op: 'ASSERT_REVISION', key: GUEST_KEYS_KEY, revision: stored?.revision ?? 0 },
        ...(stored ? [] : [{ op: 'SET', key: GUEST_KEYS_KEY, val: JSON.stringify(door) } as const]),
        ...this.#expired().map(({ key }) => ({ op: 'DELETE_PREFIX', key }) as const),
        { op: 'SET', key: INVITATIONS + id, val },
      ];
      const { applied } = await data.commit(instructions, timeLeft().timeoutMs, 'first');
      if (applied) return linkOf({ address: door.address, token });
    }
  }

  async list(options: ReadOptions | undefined): Promise<Invitation[]> {
    const { data, sharedClock, roster } = this.keeper;
    check(checkOptions(options, ['consistency', 'timeoutMs']));
    const all = { ...boundsOfPrefix(GUESTS), limit: Number.MAX_SAFE_INTEGER, isReversed: false };
    const items = await data.items(all, options);
    const door = items.find(({ key }) => key === GUEST_KEYS_KEY);
    if (door === undefined) return [];
    const { address } = doorIn(door);
    const removals = items.filter((item) => item !== door && !isInvitation(item));
    return items
      .filter((item) => isInvitation(item) && !hasExpired(invitationIn(item).terms, sharedClock.estimate()))
      .sort((a, b) => a.revision - b.revision)
      .map((item) => {
        const { terms, token } = invitationIn(item);
        const removed = removals
          .filter(({ key }) => key.startsWith(item.key))
          .map(({ key }) => key.slice(item.key.length + 1));
        const guests = roster.guestsOf(terms.id).filter(({ id }) => !removed.includes(id));
        return { ...terms, link: linkOf({ address, token }), guests, removed };
      });
  }

  async revoke(given: unknown, options: RevokeOptions | undefined): Promise<boolean> {
    check(checkOptions(options, ['guest', 'timeoutMs']));
    const guest: unknown = options?.guest;
    // A `guest` that is undefined by mistake must not revoke the whole invitation.
    if (options && 'guest' in options && !(typeof guest === 'string' && /^guest-[\w-]{22}$/.test(guest)))
      throw invalid('guest: expected the self.id of a guest, which starts with "guest-"');
    if (typeof given !== 'string') throw invalid('revoke: expected a link, or the id of an invitation');
    const timeLeft = this.#timeLeft(options);
    const invitation = /^[\w-]{22}$/.test(given) ? given : await this.#idOf(given, timeLeft());
    const [key, removal] = keysOfGrant({ invitation, guest: String(guest) });
    const change: Instruction =
      guest === undefined ? { op: 'DELETE_PREFIX', key } : { op: 'SET', key: removal, val: '1' };
    const exists: Instruction = { op: 'ASSERT_VERSION', key, version: 1 };
    return (await this.keeper.data.commit([exists, change], timeLeft().timeoutMs, 'first')).applied;
  }

  async #idOf(link: string, options: ReadOptions): Promise<string> {
    const { data, network } = this.keeper;
    const { address, token } = parseGuestLink(link);
    const [door] = await data.items([GUEST_KEYS_KEY], options);
    if (door === undefined || doorIn(door).address !== address)
      throw badInvitation('This link belongs to another cluster.');
    return network.digest(token);
  }

  #expired(): ItemView[] {
    const { items, sharedClock } = this.keeper;
    return [...items.values()]
      .filter((item) => isInvitation(item) && hasExpired(invitationIn(item).terms, sharedClock.estimate()))
      .slice(0, MAX_EXPIRED);
  }

  #timeLeft(options: ReadOptions | undefined): () => { timeoutMs: number } {
    const { config, platform } = this.keeper.data.deps;
    const deadline = platform.clock.now() + timeoutOf(options, config);
    return () => ({ timeoutMs: Math.max(1, Math.round(deadline - platform.clock.now())) });
  }
}

function parseTerms(options: InviteOptions, now: number): Omit<InvitationTerms, 'id'> {
  const names = ['read', 'actions', 'channels', 'presence', 'label', 'expiresAt', 'timeoutMs'];
  check(checkNames(options, names));
  const { label = null, expiresAt = null } = options;
  if (checkValue(label, MAX_LABEL_BYTES) !== null)
    throw invalid(`label: expected a text of at most ${MAX_LABEL_BYTES} bytes`);
  checkExpiry(expiresAt, now);
  return {
    read: parseNames('read', 1024, options.read),
    actions: parseNames('actions', 1024, options.actions),
    channels: parseNames('channels', MAX_NAME_BYTES, options.channels),
    presence: parseNames('presence', MAX_NAME_BYTES, options.presence),
    label,
    expiresAt,
  };
}

function checkExpiry(expiresAt: number | null, now: number): void {
  if (expiresAt !== null && !(Number.isFinite(expiresAt) && expiresAt > now))
    throw invalid('expiresAt: expected a time in the future, in milliseconds, as now() gives it');
}

function parseNames(right: string, maxBytes: number, given: unknown = []): string[] {
  const isName = (name: unknown): name is string =>
    (checkKey(name, maxBytes) === null || (right === 'read' && name === '')) &&
    !`${name as string}/`.startsWith(RESERVED);
  const names: unknown[] | null = Array.isArray(given) ? [...(given as unknown[])] : null;
  if (names?.every(isName) === true && names.length <= MAX_NAMES) return [...new Set(names)];
  const what = right === 'read' ? 'prefixes' : 'names';
  throw invalid(
    `${right}: expected a list of at most ${MAX_NAMES} ${what}, each of at most ${maxBytes} bytes`,
  );
}
