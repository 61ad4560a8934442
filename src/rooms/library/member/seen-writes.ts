import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { SeenWrite } from '../../../node/contract/contract.ts';
import type { RoomStatus, SeenHint } from '../contract/room-contract.ts';
import type { HintStorage } from '../../../tab/supervisor/platform.ts';

/**
 * Synchronously records the index and term of a member's last applied write in `localStorage`. This record, the
 * member's *note*, tells the node after a restart that the write was committed.
 *
 * The node persists its commit index only after a delay. If the tab closes first, the write looks uncommitted, and a
 * leader in a copied or reverted browser profile could overwrite it unnoticed (docs/decisions/recovery.md).
 *
 * Treating every overwritten entry as a fork instead would raise alarms after ordinary leader crashes.
 */
export class SeenWrites {
  /** The member whose writes are recorded. Null before `open` and after `close`. */
  #member: string | null = null;
  /** The members that this browser stores, as of the last status. */
  #stored: readonly string[] = [];
  /** The stored members that no tab runs. */
  #closed: readonly string[] = [];
  #hasReportedLoss = false;

  constructor(
    private readonly storage: HintStorage<BrowserKey>,
    private readonly clusterId: string,
    private readonly tellNode: (command: SeenHint) => void,
  ) {}

  /**
   * Starts recording for `member`, and sends its last recorded write to the node. Call this before the node has any
   * peer link, so that no leader can overwrite the write first.
   */
  open(member: string): void {
    this.#member = member;
    this.#sendNoteToNode(member);
  }

  /** Returns the recorded write of each member, if the browser stores more than one. */
  all(): Record<string, SeenWrite> {
    const writes: Record<string, SeenWrite> = {};
    for (const member of this.storage.getItem(this.#membersKey)?.split(' ') ?? []) {
      const write = readSeenWrite(this.storage, this.clusterId, member);
      if (write !== null) writes[member] = write;
    }
    return writes;
  }

  /** Records an applied write. Called before the app can see the write. */
  note({ index, term }: SeenWrite): void {
    if (this.#member !== null) this.storage.setItem(this.#keyOf(this.#member), `${index} ${term}`);
  }

  /**
   * Handles a node status. Deletes the records of deleted members, and sends the records of newly closed members to the
   * node, which compares their logs with its own.
   *
   * Returns true the first time that the node reports that its log lacks the recorded write. The caller then reports a
   * fork. The record is deleted, so that the loss is not reported again after a restart.
   */
  onStatus({ memberId, voting, hasLostWrite }: RoomStatus): boolean {
    const { stored = [], closed = [] } = voting?.siblings ?? {};
    for (const member of this.#stored) if (!stored.includes(member)) this.#forget(member);
    for (const member of closed) if (!this.#closed.includes(member)) this.#sendNoteToNode(member);
    if (stored.join() !== this.#stored.join()) this.#listMembers(stored);
    this.#stored = stored;
    this.#closed = closed;
    if (hasLostWrite !== true || this.#hasReportedLoss) return false;
    this.#hasReportedLoss = true;
    this.#forget(memberId);
    return true;
  }

  /**
   * Deletes the recorded writes of the members that no tab is running. Called when the tab joins the other side of a
   * fork, which may replace those members' data too.
   */
  forgetClosed(): void {
    for (const member of this.#closed) this.#forget(member);
  }

  /** Deletes this member's record and stops recording. Called when its replica is deleted or replaced. */
  close(): void {
    if (this.#member !== null) this.#forget(this.#member);
    this.#member = null;
  }

  /** Tells the node that the member's log is committed up to its recorded write, if a valid record exists. */
  #sendNoteToNode(member: string): void {
    const write = readSeenWrite(this.storage, this.clusterId, member);
    if (write !== null) this.tellNode({ type: 'seen', member, ...write });
  }

  #listMembers(stored: readonly string[]): void {
    if (stored.length > 1) this.storage.setItem(this.#membersKey, stored.join(' '));
    else this.storage.removeItem(this.#membersKey);
  }

  get #membersKey(): BrowserKey {
    return STORAGE_KEYS.storedMembers.key(this.clusterId);
  }

  #forget(member: string): void {
    this.storage.removeItem(this.#keyOf(member));
    this.storage.removeItem(STORAGE_KEYS.watchedRevision.key(this.clusterId, member));
  }

  #keyOf(member: string): BrowserKey {
    return STORAGE_KEYS.seenWrite.key(this.clusterId, member);
  }
}

/** Reads a member's last applied write from storage. Returns null if the record is missing or corrupt. */
export function readSeenWrite(
  storage: HintStorage<BrowserKey>,
  clusterId: string,
  member: string,
): SeenWrite | null {
  const note = storage.getItem(STORAGE_KEYS.seenWrite.key(clusterId, member));
  const [, index, term] = /^(\d{1,15}) (\d{1,15})$/.exec(note ?? '') ?? [];
  return term === undefined ? null : { index: Number(index), term: Number(term) };
}
