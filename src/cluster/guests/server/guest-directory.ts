import type { Clock } from '../../../base/clock.ts';
import { Budget } from '../../../base/budget.ts';
import type { Topics } from '../../topics/topics.ts';
import type { Invitation } from '../../api/types.ts';
import type { Grant } from '../protocol/grants.ts';

const TOPIC = 'guests';
/** A message may be lost, so a list is repeated this often. */
const REPEAT_MS = 10_000;
const FORGET_MS = 3.5 * REPEAT_MS;

/** Which guests each member serves. The members tell each other, because a crowd that comes and goes must not fill the log. */
export class GuestDirectory {
  readonly #others = new Map<string, { readonly grants: readonly Grant[]; readonly heardAt: number }>();
  readonly #budget: Budget;
  /** The last message, and the pages that it went to. */
  #told = '';
  #toldAt = -Infinity;

  constructor(
    private readonly clock: Clock,
    private readonly topics: Topics,
    /** One for each tab that this member serves. */
    private readonly own: () => Grant[],
  ) {
    this.#budget = new Budget(clock, 4, 10);
    topics.on(TOPIC, (grants: Grant[], page) => {
      for (const [each, { heardAt }] of this.#others)
        if (clock.now() - heardAt > FORGET_MS) this.#others.delete(each);
      this.#others.set(page, { grants: [...grants], heardAt: clock.now() });
    });
  }

  guestsOf(invitation: string): Invitation['guests'] {
    const heard = this.topics.peers.flatMap(({ page }) => {
      const { grants = [], heardAt = 0 } = this.#others.get(page) ?? {};
      return this.clock.now() - heardAt > FORGET_MS ? [] : grants;
    });
    const tabs = new Map<string, number>();
    for (const grant of [...this.own(), ...heard])
      if (grant.invitation === invitation) tabs.set(grant.guest, (tabs.get(grant.guest) ?? 0) + 1);
    return [...tabs].map(([id, count]) => ({ id, tabs: count })).sort((a, b) => (a.id < b.id ? -1 : 1));
  }

  /** Tells the others what they do not know yet. False: it has to be called again. */
  tell(): boolean {
    const grants = this.own();
    const news =
      grants.length === 0 ? '' : JSON.stringify([grants, this.topics.peers.map(({ page }) => page)]);
    if (news === this.#told && (news === '' || this.clock.now() - this.#toldAt < REPEAT_MS)) return true;
    if (!this.#budget.take()) return false;
    this.#told = news;
    this.#toldAt = this.clock.now();
    this.topics.broadcast(TOPIC, grants);
    return true;
  }
}
