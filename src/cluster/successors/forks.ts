import type { ForkKind, MessageOf } from '../supervisor/departure-messages.ts';
import { electionTimeoutOf } from '../supervisor/votes.ts';
import { NO_BASE, REVISION_GAP } from './lineage.ts';
import { compareSides, OpenSides, type OpenSide } from './open-sides.ts';
import type { SurvivorDeps } from './surviving-run.ts';

/** A restored cluster asks again after five seconds. It counts as open for that long, and for so many election timeouts. */
const OTHER_ORIGIN_MS = 5000;
const OTHER_ORIGIN_TIMEOUTS = 3;
/** Without a quorum, the election timeout does not show how slow the network is. This time fits the slowest one. */
const OTHER_ORIGIN_IN_OUTAGE_MS = 30_000;
/** The weight of a tab that tells none. A side without a quorum moves to it, and one with a quorum stays. */
const UNKNOWN_WEIGHT = '1';

/** What this tab or a connected one sees of the other side of a fork. */
export type OtherSide = NonNullable<MessageOf<'lineage'>['otherSide']>;

/**
 * The one state of a member's forks (docs/decisions/0087). Four detectors feed it: the announcers of other clusters, the
 * comparison of linked copies, that of this browser's closed copies, and the probe of a restored cluster.
 */
export class Forks {
  readonly sides = new OpenSides();
  /** What the connected pages have last told. */
  readonly #pages = new Map<string, Pick<MessageOf<'lineage'>, 'otherSide' | 'weight'>>();
  /** Null: no cluster of another origin has been heard lately. */
  #cancelOtherOrigin: (() => void) | null = null;
  #sawFork = false;

  constructor(private readonly deps: SurvivorDeps) {}

  /** This cluster, as its announcers describe it. */
  get self(): OpenSide & { readonly secret: string; readonly generation: number } {
    const generation = Math.floor((this.deps.run.status?.lastIndex ?? 0) / REVISION_GAP);
    return { secret: this.deps.secret, base: null, generation, isSuccessor: false };
  }

  /** Null: neither this tab nor a connected one sees another side. */
  get otherSide(): OtherSide | null {
    const told = [...this.#pages].flatMap(([page, { otherSide }]) =>
      otherSide === null || this.deps.run.isApart(page) ? [] : otherSide,
    );
    const { seen } = this;
    // Another tab may see a further cluster. Its view of one that this tab sees too may be older.
    const further = told.find(
      ({ prevails, cluster }) => prevails && cluster && cluster.secret !== seen?.cluster?.secret,
    );
    return seen?.prevails === true ? seen : (further ?? seen ?? told[0] ?? null);
  }

  /** The other side that this tab sees itself. */
  get seen(): OtherSide | null {
    const { run } = this.deps;
    if (run.status?.copies?.isForked === true) {
      const prevails = run.forkedPages.some((page) => this.#weightOf(page) > this.weight);
      return { kind: 'copied-browser', cluster: null, prevails };
    }
    const [best] = this.sides.all.sort((one, other) => compareSides(other, one));
    if (best === undefined)
      return this.#cancelOtherOrigin && { kind: 'restored-backup', cluster: null, prevails: false };
    const { secret, base } = best;
    const cluster = secret === null ? null : { secret, base };
    // An empty copy does not know its generation.
    const prevails = run.status?.lastIndex === 0 ? best.isSuccessor : compareSides(best, this.self) > 0;
    return { kind: 'started-anew', cluster, prevails };
  }

  /**
   * Orders the sides of a fork within one cluster. A quorum counts most, and then the number of open tabs, so each tab
   * that moves confirms the order. The pages' ids break a tie. Empty: this tab sees no such fork.
   */
  get weight(): string {
    const { run, mesh } = this.deps;
    if (run.status?.copies?.isForked !== true) return '';
    const own = [mesh.self, ...mesh.connectedPages().filter((page) => !run.isApart(page))].sort();
    const count = String(own.length).padStart(4, '0');
    return [Number(run.status.hasQuorum), count, own.at(-1), mesh.self].join('.');
  }

  onChange(): void {
    const { run, mesh } = this.deps;
    const { lineage, status } = run;
    const connected = mesh.connectedPages();
    for (const page of this.#pages.keys()) if (!connected.includes(page)) this.#pages.delete(page);
    if (!run.isRunning || status === null) return;
    if (status.hasQuorum) lineage.onQuorum();
    for (const member of status.forkedSiblings ?? []) lineage.reportClosedCopy(member);
    const kind = this.#seenFork;
    if (kind !== null && !(this.#sawFork && lineage.isForked)) this.#report(kind);
    this.#sawFork = kind !== null;
  }

  onLineageMessage(page: string, { otherSide, weight }: MessageOf<'lineage'>): void {
    this.#pages.set(page, { otherSide, weight });
  }

  /** An announcer has entered this cluster's signaling room. It hangs up after its message. */
  onAnnouncer(page: string, side: OpenSide): void {
    const { mesh } = this.deps;
    this.sides.add(page, side, () => mesh.isPresent(page) && !mesh.connectedPages().includes(page));
  }

  /** This tab's announcer has met that of another cluster, in the room of a common predecessor. */
  onTwin(page: string, { secret, generation }: MessageOf<'successor'>, isOpen: () => boolean): void {
    const { lineage } = this.deps.run;
    this.sides.add(page, { secret, generation, base: NO_BASE, isSuccessor: false }, isOpen);
    if (!lineage.predecessors.some((each) => each.secret === secret)) lineage.setTwin(secret);
  }

  /** A page has entered or left a room in which this tab's announcer is. */
  onVisitChange(): void {
    this.deps.onChange();
  }

  /** A cluster of another origin accepts the same guests' links, and has a quorum. */
  onOtherOrigin(): void {
    const { clock, run, onChange } = this.deps;
    const openMs =
      run.status?.hasQuorum === true
        ? OTHER_ORIGIN_MS + OTHER_ORIGIN_TIMEOUTS * electionTimeoutOf(run.status)
        : OTHER_ORIGIN_IN_OUTAGE_MS;
    this.#cancelOtherOrigin?.();
    this.#cancelOtherOrigin = clock.after(openMs, () => {
      this.#cancelOtherOrigin = null;
      onChange();
    });
    onChange();
  }

  /** Ends the report for all members. A tab that still sees the other side reports it again. */
  end(): void {
    this.#cancelOtherOrigin?.();
    this.#cancelOtherOrigin = null;
    this.deps.run.lineage.endFork();
    this.deps.onChange();
  }

  /** A fork may outlast the week for which a successor calls its predecessor, so each meeting renews that. */
  #report(kind: ForkKind): void {
    const { lineage } = this.deps.run;
    lineage.reportFork(kind);
    for (const { secret, base } of lineage.predecessors.toReversed())
      if (this.sides.all.some((side) => side.secret === secret)) lineage.renewPredecessor(secret, base);
  }

  /** Two copies are a fork once each has writes of its own. Two clusters are one only while both have a quorum. */
  get #seenFork(): ForkKind | null {
    const kind = this.seen?.kind ?? null;
    return kind === 'copied-browser' || this.deps.run.status?.hasQuorum === true ? kind : null;
  }

  #weightOf(page: string): string {
    return this.deps.mesh.reads(page, 'lineage') ? (this.#pages.get(page)?.weight ?? '') : UNKNOWN_WEIGHT;
  }
}
