import type { Clock } from '../../../shared/base/clock.ts';
import type { Remote } from '../remote/remote.ts';
import { SpareLinks } from './spare-links.ts';
import { Topology, type KnownMember, type ObserverPlace } from './topology.ts';

/** The minimum delay of a scheduled `review`. It matches the one-second timer throttling of hidden pages. */
const MIN_REVIEW_MS = 1000;

/** The part of `Remote` that the neighbourhood uses. */
export type Neighbour = Pick<
  Remote,
  'page' | 'isConnected' | 'isIdle' | 'reach' | 'memberId' | 'send' | 'hangUp'
>;

export interface NeighbourhoodDeps {
  readonly clock: Clock;
  /** All other pages that are known. */
  remotes(): Iterable<Neighbour>;
  /** Returns the id of the member that a page runs, or null if it is not known yet. */
  memberOf(page: string): string | null;
  /** Whether the signaling server announces this page to others. */
  isAnnounced(): boolean;
}

/** Connects this page to those that it needs, and ends connections that neither side needs. */
export class Neighbourhood {
  readonly #topology: Topology;
  readonly #spare = new SpareLinks();
  #cancelTimer: (() => void) | undefined;
  #isClosed = false;

  /** If `isSmall` is true, this page connects to all other pages, regardless of their number. */
  constructor(
    private readonly self: string,
    options: { readonly memberId: string; readonly isSmall: boolean },
    private readonly deps: NeighbourhoodDeps,
  ) {
    this.#topology = new Topology(options.memberId, options.isSmall);
  }

  close(): void {
    this.#isClosed = true;
    this.#cancelTimer?.();
  }

  /** Updates the member list. Returns true if the voters, the unreachable members or `place` have changed. */
  setMembers(members: readonly KnownMember[], place?: ObserverPlace): boolean {
    const isNews = this.#topology.setMembers(members, place);
    if (isNews) this.review();
    return isNews;
  }

  /** Whether this tab's node can reach the member. */
  hears(memberId: string | null): boolean {
    return this.#topology.hears(memberId);
  }

  needs(page: string, isConnected: boolean): boolean {
    const memberId = this.deps.memberOf(page);
    return this.#topology.needs(
      { page, memberId, isConnected },
      this.deps.isAnnounced(),
      this.deps.clock.now(),
    );
  }

  /** Connects to a page that has appeared or reappeared, if the connection is needed. */
  reach(remote: Neighbour, delayMs = 0): void {
    this.#observe();
    if (this.needs(remote.page, remote.isConnected)) remote.reach(delayMs, !this.#topology.isFull);
    else this.#plan(this.deps.clock.now());
  }

  /**
   * Opens the connections that are needed, and closes those that neither side has needed for a while. Call this when
   * the members or the known pages may have changed.
   */
  review(): void {
    if (this.#isClosed) return;
    this.#observe();
    const now = this.deps.clock.now();
    for (const remote of this.deps.remotes()) {
      const { page, isConnected } = remote;
      const isNeeded = this.needs(page, isConnected);
      if (isNeeded && remote.isIdle) remote.reach(0, !this.#topology.isFull);
      if (isConnected && remote.memberId !== null && this.#spare.setOwn(page, !isNeeded, now))
        remote.send({ type: 'spare', isSpare: !isNeeded });
    }
    const due = this.#spare.takeDue(now);
    for (const remote of [...this.deps.remotes()])
      if (due.includes(remote.page) && this.self > remote.page) remote.hangUp();
    this.#plan(now);
  }

  /** Records whether the other page considers its connection to this one spare (no longer needed). */
  onSpare(page: string, isSpare: boolean): void {
    const now = this.deps.clock.now();
    this.#spare.onSpare(page, isSpare, now);
    this.#plan(now);
  }

  /** Forgets whether the connection to `page` was needed. Call this when it has closed or was replaced. */
  forget(page: string): void {
    this.#spare.forget(page);
  }

  #observe(): void {
    const pages = [...this.deps.remotes()].map((remote) => {
      const { page, isConnected } = remote;
      const memberId = this.deps.memberOf(page);
      return { page, memberId, isConnected };
    });
    this.#topology.observe(pages, this.deps.clock.now());
  }

  #plan(now: number): void {
    this.#cancelTimer?.();
    const waits = [this.#topology.dialDelayMs(now), this.#spare.nextMs(now)].filter((ms) => ms !== null);
    if (waits.length === 0 || this.#isClosed) return;
    const delayMs = Math.max(MIN_REVIEW_MS, Math.min(...waits));
    this.#cancelTimer = this.deps.clock.after(delayMs, () => this.review());
  }
}
