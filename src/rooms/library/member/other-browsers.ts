import type { Catalog } from '../../../tab/supervisor/platform.ts';
import type { RoomStatus } from '../contract/room-contract.ts';

/**
 * Honours `othersAwayIndex`, with which release 2.0.0 recorded that the other browsers' members were away. It does not
 * say which they were, so it holds until a member of any other browser is reachable. Later releases list the absent
 * members in the room's state (`absences.ts`).
 */
export class OtherBrowsers {
  /** Whether the catalog has the record. Call `load` first. */
  wereAway = false;
  #isOtherReachable = false;
  #clearing: Promise<void> = Promise.resolve();

  constructor(
    private readonly catalog: Catalog,
    private readonly secret: string,
  ) {}

  async load(): Promise<void> {
    await this.#clearing;
    const entry = (await this.catalog.list()).find(({ secret }) => secret === this.secret);
    this.wereAway = entry?.othersAwayIndex !== undefined;
  }

  onStatus(status: RoomStatus): void {
    const stored = status.voting?.siblings?.stored;
    const wasReachable = this.#isOtherReachable;
    this.#isOtherReachable =
      stored !== undefined && othersOf(status, stored).some(({ reachable }) => reachable);
    if (wasReachable || !this.#isOtherReachable) return;
    // A failure leaves the record, which only keeps the room.
    this.#clearing = this.catalog.setOthersAway(this.secret, false, status.lastIndex).catch(() => undefined);
    this.wereAway = false;
  }
}

/** The members that the browser, which stores the members `stored`, does not hold. */
export function othersOf({ members }: RoomStatus, stored: readonly string[]): RoomStatus['members'] {
  return members.filter(({ id }) => !stored.includes(id));
}
