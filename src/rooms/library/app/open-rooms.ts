import type { Clock } from '../../../shared/base/clock.ts';
import type { ClusterKeys } from '../../../tab/net/secret.ts';

/** One opening of a room. Its keys change when it moves to a successor. */
interface Opening {
  readonly keys: ClusterKeys;
}

/**
 * Maps each page to its open rooms and their app names. A page is identified by its clock, because simulated pages
 * share one instance of this module.
 */
const PAGES = new WeakMap<Clock, Map<Opening, string>>();

/** The rooms of one app that a page has open, in the order of their opening. */
export class OpenRooms {
  readonly #apps: Map<Opening, string>;

  constructor(
    pageClock: Clock,
    private readonly app: string,
  ) {
    this.#apps = PAGES.get(pageClock) ?? new Map<Opening, string>();
    PAGES.set(pageClock, this.#apps);
  }

  add(opening: Opening): void {
    this.#apps.set(opening, this.app);
  }

  /**
   * Removes an opening. If it was the most recent one, returns the keys of the room that is now the most recent.
   * Returns null if the most recent room is unchanged, or no room remains open.
   */
  remove(opening: Opening): ClusterKeys | null {
    const wasLatest = this.#latest === opening;
    this.#apps.delete(opening);
    const next = this.#latest?.keys ?? null;
    return wasLatest && next?.secret !== opening.keys.secret ? next : null;
  }

  get #latest(): Opening | undefined {
    return [...this.#apps].findLast(([, app]) => app === this.app)?.[0];
  }
}
