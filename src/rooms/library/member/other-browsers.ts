import type { Catalog } from '../../../tab/supervisor/platform.ts';
import type { RoomStatus } from '../contract/room-contract.ts';

/** What a run sees of the other browsers' members. Only a leader is linked to all of them, so only it knows that they are away. */
type View = 'present' | 'away' | 'unknown' | 'none';

/**
 * Remembers how the room lost its last member in another browser. One that leaves is reachable until its removal. One
 * that is removed for its absence is not, and expects to rejoin, so the room is not this browser's to erase. Only a
 * leader in this browser can make that removal, so one of its pages has seen the absence.
 *
 * The record is in the catalog, because many apps clear `localStorage` when they sign out.
 */
export class OtherBrowsers {
  /** Whether the other browsers' members were all unreachable when the room last had any. Call `load` first. */
  wereAway = false;
  #view: View = 'unknown';
  /** The newest record, until the catalog has it. */
  #unstored: { readonly areAway: boolean; readonly index: number } | null = null;
  #storing: Promise<void> = Promise.resolve();

  constructor(
    private readonly catalog: Catalog,
    private readonly secret: string,
  ) {}

  /** Reads what all of the browser's pages have recorded. */
  async load(): Promise<void> {
    await this.#store();
    const entry = (await this.catalog.list()).find(({ secret }) => secret === this.secret);
    if (entry !== undefined && this.#unstored === null) this.wereAway = entry.othersAwayIndex !== undefined;
  }

  onStatus(status: RoomStatus): void {
    const before = this.#view;
    const view = viewOf(status);
    this.#view = view;
    // The leader records its last view again with the index of the removal, which no lagging tab can overrule.
    const seen = view === 'none' && status.role === 'leader' ? before : view;
    if (view !== before && (seen === 'present' || seen === 'away')) {
      this.wereAway = seen === 'away';
      this.#unstored = { areAway: this.wereAway, index: status.lastIndex };
    }
    if (this.#unstored !== null) void this.#store();
  }

  /** A full disk can reject the record. The node reports that problem, and each later status is another attempt. */
  #store(): Promise<void> {
    const attempt = async (): Promise<void> => {
      const record = this.#unstored;
      if (record === null) return;
      await this.catalog.setOthersAway(this.secret, record.areAway, record.index);
      if (this.#unstored === record) this.#unstored = null;
    };
    this.#storing = this.#storing.then(attempt).catch(() => undefined);
    return this.#storing;
  }
}

/** The members that the browser, which stores the members `stored`, does not hold. */
export function othersOf({ members }: RoomStatus, stored: readonly string[]): RoomStatus['members'] {
  return members.filter(({ id }) => !stored.includes(id));
}

function viewOf(status: RoomStatus): View {
  const stored = status.voting?.siblings?.stored;
  if (stored === undefined) return 'unknown';
  const others = othersOf(status, stored);
  if (others.length === 0) return 'none';
  if (others.some(({ reachable }) => reachable)) return 'present';
  return status.role === 'leader' ? 'away' : 'unknown';
}
