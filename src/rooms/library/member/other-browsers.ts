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
  #storing: Promise<void> = Promise.resolve();

  constructor(
    private readonly catalog: Catalog,
    private readonly secret: string,
  ) {}

  /** Reads what all of the browser's pages have recorded. */
  async load(): Promise<void> {
    await this.#storing;
    const entry = (await this.catalog.list()).find(({ secret }) => secret === this.secret);
    if (entry !== undefined) this.wereAway = entry.othersAwayIndex !== undefined;
  }

  onStatus(status: RoomStatus): void {
    const before = this.#view;
    const view = viewOf(status);
    if (view === before) return;
    this.#view = view;
    // The leader records its last view again with the index of the removal, which no lagging tab can overrule.
    const seen = view === 'none' && status.role === 'leader' ? before : view;
    if (seen !== 'present' && seen !== 'away') return;
    this.wereAway = seen === 'away';
    const store = (): Promise<void> =>
      this.catalog.setOthersAway(this.secret, seen === 'away', status.lastIndex);
    // A full disk can reject this. The node reports that problem.
    this.#storing = this.#storing.then(store).catch(() => undefined);
  }
}

function viewOf({ role, members, voting }: RoomStatus): View {
  const stored = voting?.siblings?.stored;
  if (stored === undefined) return 'unknown';
  const others = members.filter(({ id }) => !stored.includes(id));
  if (others.length === 0) return 'none';
  if (others.some(({ reachable }) => reachable)) return 'present';
  return role === 'leader' ? 'away' : 'unknown';
}
