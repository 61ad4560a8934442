import { Budget } from '../../../../shared/base/budget.ts';
import type { Clock } from '../../../../shared/base/clock.ts';
import type { Invitation } from '../../api/types.ts';
import type { Topics } from '../../../../tab/supervisor/topics.ts';
import type { Grant } from '../protocol/grants.ts';

const TOPIC = 'guests';
/** The interval at which a member resends its guest list, in case a message was lost. */
const REPEAT_MS = 10_000;
const FORGET_MS = 3.5 * REPEAT_MS;
/** Limits the rate of announcements when many guests join at once. */
const LISTS = { perSecond: 4, burst: 10 };

/** A guest's connection. */
interface ListedGrant extends Grant {
  readonly tab: string;
}

interface GuestList {
  readonly grants: readonly ListedGrant[];
  readonly heardAt: number;
}

/** Tracks which guests each member serves. Members exchange this directly, to keep guest churn out of the log. */
export class GuestDirectory {
  /** The listeners to call when the set of connected guests may have changed. */
  readonly listeners = new Set<() => void>();
  /** The other members' guest lists, keyed by page id. */
  readonly #lists = new Map<string, GuestList>();
  readonly #budget: Budget;
  /** The last announced guest list and its recipients, as JSON. Null if the list was empty or none was sent. */
  #announced: { readonly text: string; readonly at: number } | null = null;
  #hasAnnounced = false;

  constructor(
    private readonly clock: Clock,
    private readonly topics: Topics,
    /** Returns one grant for each guest tab that this member serves. */
    private readonly ownGrants: () => ListedGrant[],
  ) {
    this.#budget = new Budget(clock, LISTS.perSecond, LISTS.burst);
    topics.on(TOPIC, (grants: ListedGrant[], page) => this.#onList(grants, page));
    // Resend the list over each new path, because it may have been lost on the old one.
    topics.greetingListeners.add((page) => {
      if (this.#hasAnnounced) topics.send(page, TOPIC, ownGrants());
    });
  }

  get hasOwnGuests(): boolean {
    return this.ownGrants().length > 0;
  }

  /** Returns the guests of this member and all reachable members, grouped by invitation id and sorted by guest id. */
  guests(): Map<string, Invitation['guests']> {
    const othersGrants = this.topics.peers.flatMap(({ page }) => {
      const list = this.#lists.get(page);
      return list === undefined || this.#isOld(list) ? [] : list.grants;
    });
    const grants = [...this.ownGrants(), ...othersGrants].sort((one, other) =>
      one.guest < other.guest ? -1 : 1,
    );
    const byInvitation = new Map<string, { id: string; tabs: number }[]>();
    const counted = new Set<string>();
    for (const { invitation, guest, tab } of grants) {
      // Two members list a tab while it moves from one to the other.
      if (counted.has(tab)) continue;
      counted.add(tab);
      const guests = byInvitation.get(invitation) ?? [];
      const last = guests.at(-1);
      if (last?.id === guest) last.tabs += 1;
      else guests.push({ id: guest, tabs: 1 });
      byInvitation.set(invitation, guests);
    }
    return byInvitation;
  }

  /** Called when one of this member's guests joins or leaves. */
  onOwnChange(): void {
    this.announce();
    this.#notify();
  }

  /** Broadcasts the guest list if needed. Returns `postponed` if it is rate-limited; the caller must then retry. */
  announce(): 'done' | 'postponed' {
    const grants = this.ownGrants();
    const pages = this.topics.peers.map(({ page }) => page);
    const text = grants.length === 0 ? null : JSON.stringify([grants, pages]);
    if (this.#isKnown(text)) return 'done';
    if (!this.#budget.take()) return 'postponed';
    this.#announced = text === null ? null : { text, at: this.clock.now() };
    this.#hasAnnounced = true;
    this.topics.broadcast(TOPIC, grants);
    return 'done';
  }

  /**
   * Whether the other members already have this list. An empty list is never repeated: if it is lost, the previous list
   * expires after `FORGET_MS`.
   */
  #isKnown(text: string | null): boolean {
    const last = this.#announced;
    if (last === null) return text === null;
    return text === last.text && this.clock.now() - last.at < REPEAT_MS;
  }

  #onList(grants: readonly ListedGrant[], page: string): void {
    for (const [other, list] of this.#lists) if (this.#isOld(list)) this.#lists.delete(other);
    // The spread throws for a malformed message, which is then rejected.
    this.#lists.set(page, { grants: [...grants], heardAt: this.clock.now() });
    this.#notify();
  }

  #notify(): void {
    for (const listener of this.listeners) listener();
  }

  #isOld({ heardAt }: GuestList): boolean {
    return this.clock.now() - heardAt > FORGET_MS;
  }
}
