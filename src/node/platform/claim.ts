import type { MemberId } from '../../core/common/ids.ts';
import { deleted, ranElsewhere } from '../storage/errors.ts';
import type { ClaimOptions } from '../contract/contract.ts';
import type { WorkerPlatform } from './platform.ts';

/** A member that belongs to this worker alone for as long as the worker lives. */
export interface MemberClaim {
  readonly memberId: MemberId;
  readonly isNew: boolean;
  /** True if the member is new, and this browser had stored no other member of the cluster. */
  readonly isFirstStored?: boolean;
  /** The other members that this browser stored when the claim began. */
  readonly others: readonly OtherMember[];
  release(): void;
}

export interface OtherMember {
  readonly memberId: MemberId;
  /** The kind of worker that held the member's lock, or null if the lock was free. */
  readonly runBy: 'tab' | 'stand-in' | null;
}

/**
 * How long to wait for a member's lock. After a reload, the tab's previous worker may hold the lock a moment longer. A
 * stand-in also needs time to notice the request and release the lock.
 */
export const PREDECESSOR_TIMEOUT_MS = 3000;

export function memberLock(clusterId: string, memberId: string): string {
  return `tabraft/${clusterId}/${memberId}`;
}

/**
 * The name of the lock that a page holds while its tab runs the member. It distinguishes a duplicated tab from a
 * reloaded one, which both inherit a preferred member. If the lock is held, the original tab is still open, so there is
 * no point in waiting for its member. After a reload it is free, because a page, unlike its worker, releases its locks
 * before the next page starts. Unlike a message to the original tab, the lock also works while a dialog blocks that
 * tab.
 */
export function openTabLock(clusterId: string, memberId: string): string {
  return `open-tab/${memberLock(clusterId, memberId)}`;
}

/** The name of an extra lock that a stand-in holds, to signal that it releases the member's lock on request. */
const standInLock = (lock: string): string => `stand-in/${lock}`;

/**
 * Claims a member by taking its Web Lock. The order of preference is: the preferred member, the last leader, any free
 * member, a member run by a stand-in, and a new member. The lock is held by the worker, which also holds the database
 * connection, so that two workers never run the same member. Throws if only the preferred member is allowed and it
 * cannot be claimed.
 *
 * `list` returns the stored members. It is called again once the lock is held, because the previous holder may have
 * wiped the member. Restarting a wiped voter would be unsafe, because it has forgotten its vote.
 */
export async function claimMember(
  platform: Pick<WorkerPlatform, 'acquireLock' | 'queryLocks' | 'createId'>,
  clusterId: string,
  wanted: Omit<ClaimOptions, 'clusterId' | 'storage'>,
  list: () => Promise<readonly string[]>,
): Promise<MemberClaim> {
  const { preferredMember: preferred, lastLeader, isStandIn = false, isReplaceable = false } = wanted;
  const acquire = (memberId: string, timeoutMs: number): Promise<(() => void) | null> =>
    platform.acquireLock(memberLock(clusterId, memberId), timeoutMs);
  const [stored, locks] = await Promise.all([list(), platform.queryLocks()]);
  const isSameMember = isStandIn || (wanted.isSameMember && !isReplaceable);
  const existing = isSameMember ? stored.filter((memberId) => memberId === preferred) : stored;
  if (isSameMember && existing.length === 0) throw deleted();
  const rank = (memberId: string): number => (memberId === preferred ? 2 : memberId === lastLeader ? 1 : 0);
  const candidates = existing
    .filter((memberId) => wanted.removedMembers?.includes(memberId) !== true)
    .sort((a, b) => rank(b) - rank(a));
  const othersOf = (claimed: string): OtherMember[] =>
    stored
      .filter((memberId) => memberId !== claimed)
      .map((memberId) => ({
        memberId: memberId as MemberId,
        runBy: holderOf(memberLock(clusterId, memberId), locks.held),
      }));
  const claim = async (memberId: string, timeoutMs: number): Promise<MemberClaim | null> => {
    const release = await acquire(memberId, timeoutMs);
    if (release === null) return null;
    const releaseStandIn = isStandIn
      ? await platform.acquireLock(standInLock(memberLock(clusterId, memberId)), 0)
      : null;
    const releaseBoth = (): void => {
      releaseStandIn?.();
      release();
    };
    if ((await list()).includes(memberId))
      return {
        memberId: memberId as MemberId,
        isNew: false,
        others: othersOf(memberId),
        release: releaseBoth,
      };
    releaseBoth();
    return null;
  };
  for (const memberId of candidates) {
    const isInOpenTab = locks.held.includes(openTabLock(clusterId, memberId));
    const shouldWait = memberId === preferred && !isStandIn && !isInOpenTab;
    const claimed = await claim(memberId, shouldWait ? PREDECESSOR_TIMEOUT_MS : 0);
    if (claimed !== null) return claimed;
  }
  for (const memberId of isSameMember ? [] : candidates) {
    const { held, pending } = await platform.queryLocks();
    const lock = memberLock(clusterId, memberId);
    const isOffered = held.includes(standInLock(lock)) && !pending.includes(lock);
    const claimed = isOffered ? await claim(memberId, PREDECESSOR_TIMEOUT_MS) : null;
    if (claimed !== null) return claimed;
  }
  if (isSameMember) throw ranElsewhere();
  // If all members are gone, the user has cleared the site's data. Fail instead of storing the data again as a new
  // member.
  if (wanted.isSameMember && (await list()).length === 0) throw deleted();
  const memberId = platform.createId() as MemberId;
  const release = await acquire(memberId, 0);
  if (release === null) throw new Error('A lock with a random name is taken: this should be impossible.');
  return { memberId, isNew: true, isFirstStored: stored.length === 0, others: othersOf(memberId), release };
}

function holderOf(lock: string, held: readonly string[]): OtherMember['runBy'] {
  if (held.includes(standInLock(lock))) return 'stand-in';
  return held.includes(lock) ? 'tab' : null;
}
