import type { SeenRevisions } from '../../../../tab/data/reads/readable-data.ts';
import { isOtherBranch, type HistoryPath, type SeenHistories } from '../../common/seen-histories.ts';

/** Keeps a guest's `SeenHistories` up to date. Its link may lead to another successor at each connection. */
export class GuestRevisions implements SeenRevisions {
  /** Empty until a member admits the guest. */
  #path: HistoryPath = [];

  constructor(private readonly histories: SeenHistories) {}

  /** A room's successors inherit its `origin`, while each restored room has its own. */
  onWelcome(history: string, origin = ''): void {
    this.#path = [origin, history];
  }

  note(revision: number): void {
    this.histories.note(this.#path, revision);
  }

  isAmbiguous(revision: number): boolean {
    return this.histories.sourcesOf(revision).some((path) => isOtherBranch(path, this.#path));
  }
}
