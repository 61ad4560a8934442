import { STORAGE_KEYS, type BrowserKey } from '../../shared/base/storage-keys.ts';
import type { SeenWrite } from '../../node/contract/contract.ts';
import type { RoomStatus, SeenHint } from '../contract/room-contract.ts';
import type { HintStorage } from '../../tab/supervisor/platform.ts';

/**
 * Notes the index and term of the last write that a member has applied, in the synchronous `localStorage`. The node
 * stores its commit index only a moment later. If the tab closes in between, the write looks uncommitted, and a leader
 * in a copied browser (one with a duplicate or an earlier state of a profile) could overwrite it unnoticed. The note
 * tells the member's next node that the write was committed (docs/decisions/copied-replicas.md).
 */
export class SeenWrites {
  /** Null: there is no member yet, or its copy is being deleted. */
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
   * Gives a starting node its member's note. Call it before the node has a peer link, over which a leader could reach
   * it.
   */
  open(member: string): void {
    this.#member = member;
    this.#sendNoteToNode(member);
  }

  /** Called for an applied write, before the app learns of it. */
  note({ index, term }: SeenWrite): void {
    if (this.#member !== null) this.storage.setItem(this.#keyOf(this.#member), `${index} ${term}`);
  }

  /**
   * Called with each status of the node. Drops the notes of deleted members. Gives the node the notes of newly closed
   * ones, whose logs it compares with its own. Returns true only once: when the node first reports that its history
   * lacks the noted write. The caller then reports a fork (two histories with writes of their own). That note is
   * dropped, so that the member's next node does not report it again.
   */
  onStatus({ memberId, voting, hasLostWrite }: RoomStatus): boolean {
    const { stored = [], closed = [] } = voting?.siblings ?? {};
    for (const member of this.#stored) if (!stored.includes(member)) this.#forget(member);
    for (const member of closed) if (!this.#closed.includes(member)) this.#sendNoteToNode(member);
    this.#stored = stored;
    this.#closed = closed;
    if (hasLostWrite !== true || this.#hasReportedLoss) return false;
    this.#hasReportedLoss = true;
    this.#forget(memberId);
    return true;
  }

  /**
   * Drops the notes of the closed members, when the tab joins the other side of a fork. Their data may be replaced too.
   */
  forgetClosed(): void {
    for (const member of this.#closed) this.#forget(member);
  }

  /** Drops this member's note and takes no more, because its data is being deleted or replaced. */
  close(): void {
    if (this.#member !== null) this.#forget(this.#member);
    this.#member = null;
  }

  /** Tells the node that this member's log was committed up to the noted write. Skips a missing or damaged note. */
  #sendNoteToNode(member: string): void {
    const write = readSeenWrite(this.storage, this.clusterId, member);
    if (write !== null) this.tellNode({ type: 'seen', member, ...write });
  }

  #forget(member: string): void {
    this.storage.removeItem(this.#keyOf(member));
  }

  #keyOf(member: string): BrowserKey {
    return STORAGE_KEYS.seenWrite.key(this.clusterId, member);
  }
}

/** The last write that a member has applied. Null: its note is missing or corrupt. */
export function readSeenWrite(
  storage: HintStorage<BrowserKey>,
  clusterId: string,
  member: string,
): SeenWrite | null {
  const note = storage.getItem(STORAGE_KEYS.seenWrite.key(clusterId, member));
  const [, index, term] = /^(\d{1,15}) (\d{1,15})$/.exec(note ?? '') ?? [];
  return term === undefined ? null : { index: Number(index), term: Number(term) };
}
