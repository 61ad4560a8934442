import type { NodeStatus } from '../../node/contract/contract.ts';
import { parseLogView } from '../supervisor/departure-messages.ts';
import type { HintStorage } from '../supervisor/platform.ts';
import { compareLogs, logViewOf, type LogView } from '../supervisor/votes.ts';

/**
 * The voters that a member has left behind. `leave` deletes its log, and a tab that was closed meanwhile still asks for that
 * member. So its browser keeps this hint, and tabs without a quorum pass it on. Only the status uses it.
 */
export class LastVoters {
  /** Null: this browser has heard of no member that has left. */
  #log: LogView | null;
  readonly #key: string;

  constructor(
    private readonly storage: HintStorage,
    clusterId: string,
  ) {
    this.#key = `tabraft/${clusterId}/last-voters`;
    this.#log = parseLogView(storage.getItem(this.#key));
  }

  /** The removal of this tab's member is committed, so each electorate with that member is past. */
  onLeft(status: NodeStatus): void {
    const log = logViewOf(status);
    const ballot = log.ballot.filter((voters) => voters.every(({ id }) => id !== status.memberId));
    if (ballot.length > 0) this.learn({ ...log, ballot });
  }

  /** Returns whether the log is news. */
  learn(log: LogView): boolean {
    if (this.#log !== null && compareLogs(log, this.#log) <= 0) return false;
    this.#log = log;
    this.storage.setItem(this.#key, JSON.stringify(log));
    return true;
  }

  /** The hint, unless `known` outdates it. */
  ifNewerThan(known: LogView | null): LogView | null {
    return known !== null && this.#log !== null && compareLogs(this.#log, known) > 0 ? this.#log : null;
  }
}
