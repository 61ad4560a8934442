import { mixSeed } from '../../../core/common/random.ts';

/**
 * A tab connects to all other tabs if there are at most this many. In a larger cluster, this is also how many
 * connections a tab seeks when it cannot reach a voter.
 */
export const FEW_TABS = 8;
/** How long a tab waits for the voters to dial it, if a signaling server announces it to them. */
const CALLED_WITHIN_MS = 3000;

/** A member, as the node reports it. */
export interface KnownMember {
  readonly id: string;
  readonly kind: 'voter' | 'learner';
  readonly reachable: boolean;
}

/** The fields of the node's status that concern observers. */
export interface ObserverPlace {
  /** True if the cluster has reached its member limit, so that new tabs become observers. */
  readonly isFull: boolean;
  /** The member or observer from which this tab receives the log, or null if this tab is not an observer. */
  readonly parent: string | null;
  /** True if none of the connected pages can act as this tab's parent. */
  readonly isRefused: boolean;
}

const NOT_FULL: ObserverPlace = { isFull: false, parent: null, isRefused: false };

/** How many spare links an observer keeps, in case its parent leaves. */
const SPARE_PARENTS = 2;

/** The information about another page that determines whether to connect to it. */
export interface KnownPage {
  readonly page: string;
  /** The member that the page runs, or null if unknown. */
  readonly memberId: string | null;
  readonly isConnected: boolean;
}

/**
 * Decides which tabs this tab needs connections to (docs/decisions/membership.md). In a large cluster, the voters
 * connect to all members, and the other members wait for those connections. An observer connects to its parent and a
 * few other tabs.
 */
export class Topology {
  #voters: ReadonlySet<string> = new Set();
  #members: ReadonlySet<string> = new Set();
  #unheard: ReadonlySet<string> = new Set();
  #place = NOT_FULL;
  /** The pages that may become the parent of this tab. */
  #candidates: ReadonlySet<string> = new Set();
  /** How many other tabs there are, and how many of them are connected. */
  #others = 0;
  #connected = 0;
  /** When the tab was first left without a connected voter. Null while one is connected. */
  #aloneSince: number | null = null;

  /** If `isSmall` is true, this page connects to all other pages, regardless of their number. */
  constructor(
    private readonly memberId: string,
    private readonly isSmall: boolean,
  ) {}

  /** Updates the member list. Returns true if the voters, the unreachable members or `place` have changed. */
  setMembers(members: readonly KnownMember[], place = NOT_FULL): boolean {
    const { isFull, parent, isRefused } = this.#place;
    const hasMoved = isFull !== place.isFull || parent !== place.parent || isRefused !== place.isRefused;
    this.#place = place;
    this.#members = new Set(members.map(({ id }) => id));
    const voters = new Set(members.filter(({ kind }) => kind === 'voter').map(({ id }) => id));
    const unheard = new Set(members.filter(({ reachable }) => !reachable).map(({ id }) => id));
    if (!hasMoved && areEqual(voters, this.#voters) && areEqual(unheard, this.#unheard)) return false;
    this.#voters = voters;
    this.#unheard = unheard;
    return true;
  }

  /** Whether this tab's node can reach the member. Detecting an unreachable member takes a few seconds. */
  hears(memberId: string | null): boolean {
    return memberId !== null && !this.#unheard.has(memberId);
  }

  /** Updates the list of all other known pages. */
  observe(pages: readonly KnownPage[], now: number): void {
    const connected = pages.filter(({ isConnected }) => isConnected);
    this.#others = pages.length;
    this.#connected = connected.length;
    // A new tab does not know the voters yet, so any connection counts: the connected page introduces it to the voters.
    const isServed = connected.some(({ memberId }) => this.#voters.size === 0 || this.#isVoter(memberId));
    if (isServed) this.#aloneSince = null;
    else this.#aloneSince ??= now;
    this.#candidates = this.#isOutside ? this.#findCandidates(pages) : new Set();
  }

  /** Whether this tab is an observer or was refused when it tried to join. In both cases it needs a parent. */
  get #isOutside(): boolean {
    return this.#place.parent !== null || this.#place.isRefused;
  }

  /**
   * Chooses potential parents. Each tab ranks pages differently, to spread observers evenly. Voters are busy, so they
   * are chosen only if there are no other pages.
   */
  #findCandidates(pages: readonly KnownPage[]): ReadonlySet<string> {
    const seed = mixSeed(1, this.memberId);
    const others = pages.filter(({ memberId }) => !this.#isVoter(memberId));
    const ranked = (others.length > 0 ? others : pages)
      .filter(({ memberId }) => memberId === null || memberId !== this.#place.parent)
      .map(({ page }) => ({ page, rank: mixSeed(seed, page) }))
      .sort((a, b) => a.rank - b.rank);
    const count = this.#place.parent === null ? FEW_TABS : SPARE_PARENTS;
    return new Set(ranked.slice(0, count).map(({ page }) => page));
  }

  /** Whether this tab needs connections to all other tabs (a full mesh). */
  get isFull(): boolean {
    return this.isSmall || this.#others <= FEW_TABS;
  }

  /** The time until this tab starts dialling others itself. Null if it has found a voter or is already dialling. */
  dialDelayMs(now: number): number | null {
    const left = (this.#aloneSince ?? Number.NEGATIVE_INFINITY) + CALLED_WITHIN_MS - now;
    return left > 0 ? left : null;
  }

  /**
   * Whether this tab needs a connection to the page. `isAnnounced` is true if a signaling server announces this tab.
   */
  needs({ page, memberId, isConnected }: KnownPage, isAnnounced: boolean, now: number): boolean {
    // Two tabs that run the same member must connect, so that one of them detects the duplicate and stops running it.
    if (this.isFull || memberId === this.memberId) return true;
    if (this.#isOutside)
      return this.#candidates.has(page) || (memberId !== null && memberId === this.#place.parent);
    // Voters need not dial observers, which maintain their own links to their parents.
    if (this.#isVoter(this.memberId))
      return memberId === null || !this.#place.isFull || this.#members.has(memberId);
    if (this.#isVoter(memberId)) return true;
    if (isConnected && this.#voters.size === 0) return true; // The page may turn out to be a voter.
    if (this.#aloneSince === null || (isAnnounced && this.dialDelayMs(now) !== null)) return false;
    return isConnected || this.#connected < FEW_TABS;
  }

  #isVoter(memberId: string | null): boolean {
    return memberId !== null && this.#voters.has(memberId);
  }
}

function areEqual(one: ReadonlySet<string>, other: ReadonlySet<string>): boolean {
  return one.size === other.size && [...one].every((id) => other.has(id));
}
