import { STORAGE_KEYS, type BrowserKey } from '../../shared/base/storage-keys.ts';
import type { RoomStatus } from '../contract/room-contract.ts';
import { parseLogView } from '../common/departure-messages.ts';
import type { HintStorage } from '../../tab/supervisor/platform.ts';
import { compareLogs, logViewOf, type LogView } from '../common/votes.ts';

/**
 * Remembers who the voters were after a member left, so that the status asks the user for the right tabs. A tab that
 * was closed at that time still counts the member as a voter, and `leave` has deleted the log that says otherwise. So
 * the leaver's browser stores a hint: the end of that log, and its voters. Tabs without a quorum pass the hint on.
 * Elections never use it.
 */
export class LastVoters {
  /** Null: this browser has heard of no member that has left. */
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
   * Stores the hint once the removal of this tab's member is committed. `ballot` has two sets of voters during a joint
   * configuration. Any set that still includes this member is obsolete, and is omitted.
   */
  onLeft(status: RoomStatus): void {
    const log = logViewOf(status);
    const ballot = log.ballot.filter((voters) => voters.every(({ id }) => id !== status.memberId));
    if (ballot.length > 0) this.learn({ ...log, ballot });
  }

  /** Stores `log` as the hint if it is newer than the present one. Returns whether it was. */
  learn(log: LogView): boolean {
    if (this.#log !== null && compareLogs(log, this.#log) <= 0) return false;
    this.#log = log;
    this.storage.setItem(this.#key, JSON.stringify(log));
    return true;
  }

  /** Returns the hint if its log is newer than `known`. Null: it is not, or either is missing. */
  ifNewerThan(known: LogView | null): LogView | null {
    return known !== null && this.#log !== null && compareLogs(this.#log, known) > 0 ? this.#log : null;
  }
}
