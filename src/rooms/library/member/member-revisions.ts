import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { SeenRevisions } from '../../../tab/data/reads/readable-data.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';
import type { HintStorage } from '../../../tab/supervisor/platform.ts';
import {
  isOtherBranch,
  SeenHistories,
  type HistoryPath,
  type SeenHistory,
} from '../common/seen-histories.ts';
import { parseAncestors } from '../contract/ancestors.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import { readSeenWrite } from './seen-writes.ts';

/** A room's id in a `HistoryPath`. The record can outlive the room, so it holds only 30 bits of the secret. */
export function historyIdOf({ secret }: { readonly secret: string }): string {
  return secret.slice(0, 5);
}

/** Keeps the browser's `SeenHistories` up to date for one run of a member. */
export class MemberRevisions implements SeenRevisions {
  readonly histories: SeenHistories;
  /** Null until the node has applied some data, which names the room's ancestors. */
  #replica: { readonly member: string; readonly path: HistoryPath } | null = null;
  #hasLostWrite = false;

  /** `isShown` is false for stand-ins and recovery runs, which show no data to the app. */
  constructor(
    private readonly storage: HintStorage<BrowserKey>,
    app: string,
    private readonly keys: ClusterKeys,
    private readonly isShown: boolean,
    onExtended?: (history: SeenHistory) => void,
  ) {
    this.histories = new SeenHistories(storage, STORAGE_KEYS.seenHistories.key(app), onExtended);
  }

  /**
   * Records the node's progress, and the histories that it finds to conflict with the room's. The status reports a
   * conflict before any replica is replaced. Call this before `SeenWrites` deletes the notes of those replicas.
   */
  onStatus(status: RoomStatus): void {
    const { memberId, appliedIndex, forkedSiblings = [], hasLostWrite = false } = status;
    if (appliedIndex === 0) return;
    const path = [...parseAncestors(status.ancestors), this.keys].map(historyIdOf);
    this.#replica = { member: memberId, path };
    this.onApplied(appliedIndex);
    const isReplaced = status.copies?.isOutdated === true || status.newerSibling !== undefined;
    const members = isReplaced ? [memberId, ...(status.voting?.siblings?.stored ?? [])] : [...forkedSiblings];
    if (hasLostWrite && !this.#hasLostWrite) members.push(memberId);
    this.#hasLostWrite = hasLostWrite;
    if (isReplaced) this.histories.abandon(path, appliedIndex);
    for (const member of members) this.histories.abandon(path, this.#lastSeenBy(member));
  }

  onApplied(revision: number): void {
    if (this.isShown && this.#replica !== null) this.histories.note(this.#replica.path, revision);
  }

  note(revision: number): void {
    this.onApplied(revision);
    const member = this.#replica?.member;
    if (member !== undefined && revision > this.#lastSeenBy(member))
      this.storage.setItem(STORAGE_KEYS.watchedRevision.key(this.keys.clusterId, member), String(revision));
  }

  isAmbiguous(revision: number): boolean {
    const own = this.#replica?.path;
    // Until the ancestors are known, any other history may be related.
    return this.histories
      .sourcesOf(revision)
      .some((path) =>
        own === undefined ? path.at(-1) !== historyIdOf(this.keys) : isOtherBranch(path, own),
      );
  }

  #lastSeenBy(member: string): number {
    const { clusterId } = this.keys;
    const watched = Number(this.storage.getItem(STORAGE_KEYS.watchedRevision.key(clusterId, member))) || 0;
    return Math.max(watched, readSeenWrite(this.storage, clusterId, member)?.index ?? 0);
  }
}
