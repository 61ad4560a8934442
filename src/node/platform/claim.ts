import type { MemberId } from '../../core/common/ids.ts';
import { deleted, ranElsewhere } from '../storage/common/errors.ts';
import type { ClaimOptions } from '../contract/contract.ts';
import type { WorkerPlatform } from './platform.ts';

/** A member that belongs to this worker alone for as long as the worker lives. */
export interface MemberClaim {
  readonly memberId: MemberId;
  readonly isNew: boolean;
  /** The member is new, and the browser has no other. */
  readonly isFirstStored?: boolean;
  release(): void;
}

/**
 * How long to wait for the lock of the preferred member. After a reload, the tab's previous worker may still hold it
 * for a moment. A stand-in releases it when it sees this request.
 */
const PREDECESSOR_TIMEOUT_MS = 3000;

export function memberLock(clusterId: string, memberId: string): string {
  return `tabraft/${clusterId}/${memberId}`;
}

/**
 * A page holds this lock while it runs the member as its own. A duplicated tab inherits the original's preferred
 * member, and this lock tells it not to wait. Unlike its worker, a page releases its locks before a reload starts the
 * next page.
 */
export function openTabLock(clusterId: string, memberId: string): string {
  return `open-tab/${memberLock(clusterId, memberId)}`;
}

/** The name of an extra lock that a stand-in holds, to signal that it releases the member's lock on request. */
const standInLock = (lock: string): string => `stand-in/${lock}`;

/**
 * Claims a member by a Web Lock: the preferred one if it is free, else the last leader, else any free one, else one
 * that a stand-in runs, else a new one. The worker holds the lock, as it holds the database connection, so that two
 * workers never run the same member. Throws if the member must be the same as before and cannot be claimed.
 *
 * `list` names the stored members. It is called again under the lock, because the previous holder may have wiped the
 * member. A voter that starts with empty storage would have forgotten its vote.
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
      return { memberId: memberId as MemberId, isNew: false, release: releaseBoth };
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
  return { memberId, isNew: true, isFirstStored: stored.length === 0, release };
}
