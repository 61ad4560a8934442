import type { MemberId } from '../../core/common/ids.ts';
import { findMember } from '../../core/raft/configuration.ts';
import { configurationInForce } from '../../core/raft/state.ts';
import type { TabPresence } from '../../runtime/departures/roster.ts';
import { memberLock } from '../platform/claim.ts';
import type { StorageKind } from '../contract/contract.ts';
import type { WorkerPlatform } from '../platform/platform.ts';
import type { Replica } from '../replica/replica.ts';

/** The pause between two checks doubles from the first value to one of the others. */
const POLL_MS = { first: 25, withoutLeader: 1000, withLeader: 10_000 };
/** A tab that wants a member back waits longer than this for its lock. */
const CONFIRM_MS = 2000;

export type SiblingList = Pick<TabPresence, 'stored' | 'closed'>;

interface SiblingsDeps extends Pick<Replica, 'raft' | 'driver'> {
  readonly platform: WorkerPlatform;
  readonly clusterId: string;
  readonly storageKind: StorageKind;
  onChange(): void;
}

/** Watches the members that this browser stores, and deletes the copies of those that the cluster has removed. */
export class Siblings {
  /** Null: not known yet. */
  list: SiblingList | null = null;
  #pauseMs = POLL_MS.first;
  #cancel: (() => void) | null = null;
  #isChecking = false;
  #isClosed = false;

  constructor(private readonly deps: SiblingsDeps) {
    void this.#check();
  }

  /**
   * Call this when links or members have changed. A closed tab's worker may keep its lock a little longer, so one check
   * is not enough.
   */
  refresh(): void {
    this.#pauseMs = POLL_MS.first;
    if (!this.#isChecking) this.#plan();
  }

  close(): void {
    this.#isClosed = true;
    this.#cancel?.();
  }

  #plan(): void {
    const { platform, raft } = this.deps;
    this.#cancel?.();
    if (this.#isClosed) return;
    this.#cancel = platform.clock.after(this.#pauseMs, () => void this.#check());
    this.#pauseMs = Math.min(
      2 * this.#pauseMs,
      POLL_MS[raft.leader === null ? 'withoutLeader' : 'withLeader'],
    );
  }

  async #check(): Promise<void> {
    const { raft } = this.deps;
    this.#isChecking = true;
    const pauseMs = this.#pauseMs;
    try {
      const { closed } = await this.#read();
      const former = raft.leader === null ? undefined : closed.find((id) => !this.#isMember(id));
      if (former !== undefined) await this.#delete(former as MemberId);
    } catch {
      // A later check repeats a failed deletion.
      // The node notices by itself if the storage has failed. Until then, its browser counts as having no other members.
      if (this.list === null) this.#set({ stored: [raft.id], closed: [] });
    }
    this.#isChecking = false;
    const areAllLinked = this.list?.stored.every(
      (id) => id === raft.id || raft.membership.linked.includes(id as MemberId),
    );
    if (areAllLinked !== true || this.#pauseMs < pauseMs) this.#plan();
  }

  async #read(): Promise<SiblingList> {
    const { platform, clusterId, storageKind } = this.deps;
    const stored = (await platform.listMembers(clusterId, storageKind)).sort();
    const { held } = await platform.queryLocks();
    return this.#set({ stored, closed: stored.filter((id) => !held.includes(memberLock(clusterId, id))) });
  }

  #set(list: SiblingList): SiblingList {
    if (JSON.stringify(list) === JSON.stringify(this.list)) return list;
    this.list = list;
    this.deps.onChange();
    return list;
  }

  #isMember(member: string): boolean {
    return findMember(configurationInForce(this.deps.raft).configuration, member as MemberId) !== null;
  }

  /**
   * This node's configuration may be old, and the member a voter in a newer one. So a linearizable read confirms the
   * removal, while the lock keeps the member from joining. The read also shows that this browser keeps a current copy.
   */
  async #delete(memberId: MemberId): Promise<void> {
    const { platform, clusterId, driver } = this.deps;
    const release = await platform.acquireLock(memberLock(clusterId, memberId), 0);
    if (release === null) return;
    try {
      const { outcome } = await new Promise<{ outcome: string }>((resolve) =>
        driver.request({ kind: 'read' }, CONFIRM_MS, resolve),
      );
      if (outcome !== 'ok' || this.#isMember(memberId)) return;
      await platform.deleteMember({ clusterId, memberId });
      this.#pauseMs = POLL_MS.first;
    } finally {
      release();
    }
  }
}
