import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import { parseLogView } from '../common/departure-messages.ts';
import type { HintStorage } from '../../../tab/supervisor/platform.ts';
import { compareLogs, logViewOf, type LogView } from '../common/votes.ts';

/**
 * Remembers the voters that remained after a member left, so that the status names the right tabs during an outage. A
 * tab that was closed at the time still lists that member as a voter, and `leave` deletes the member's newer log. The
 * leaving browser therefore stores that log's last position and voters, and tabs without a quorum forward this record
 * to each other. Elections never use it.
 */
export class LastVoters {
  /** The last log position and voters of the member that left most recently, or null if none is known. */
  #log: LogView | null;
  readonly #key: BrowserKey;

  constructor(
    private readonly storage: HintStorage<BrowserKey>,
    clusterId: string,
  ) {
    this.#key = STORAGE_KEYS.lastVoters.key(clusterId);
    this.#log = parseLogView(storage.getItem(this.#key));
  }

  /**
   * Records the remaining voters once this member's removal is committed. During a joint configuration, `ballot` has
   * two voter sets. A set that still includes this member is obsolete, and is omitted.
   */
  onLeft(status: RoomStatus): void {
    const log = logViewOf(status);
    const ballot = log.ballot.filter((voters) => voters.every(({ id }) => id !== status.memberId));
    if (ballot.length > 0) this.learn({ ...log, ballot });
  }

  /** Stores `log` if it is newer than the current record. Returns true if it was stored. */
  learn(log: LogView): boolean {
    if (this.#log !== null && compareLogs(log, this.#log) <= 0) return false;
    this.#log = log;
    this.storage.setItem(this.#key, JSON.stringify(log));
    return true;
  }

  /** Returns the stored record if it is newer than `known`. Returns null otherwise, or if `known` is null. */
  ifNewerThan(known: LogView | null): LogView | null {
    return known !== null && this.#log !== null && compareLogs(this.#log, known) > 0 ? this.#log : null;
  }
}
