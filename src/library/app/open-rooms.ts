import type { Clock } from '../../shared/base/clock.ts';
import type { ClusterKeys } from '../../tab/net/secret.ts';

/** One opening of a room. Its keys change when it moves to a successor. */
interface Opening {
  readonly keys: ClusterKeys;
}

/** Simulated pages share this module, so a page is identified by its clock. */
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

  /** Returns the room that replaces this one as the latest. Null: it was not the latest, or no other room is open. */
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
