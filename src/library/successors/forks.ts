import { commonIndex, hasOwnWrites, REVISION_GAP } from '../contract/fingerprint.ts';
import type { ForkKind, MessageOf } from '../common/departure-messages.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import { NO_BASE } from './lineage.ts';
import { OpenSides, survivorOf, type OpenSide } from './open-sides.ts';
import { OwnFingerprint } from './own-fingerprint.ts';
import type { SurvivorDeps } from './surviving-run.ts';

/**
 * The interval at which a cluster that was restored from a backup probes a cluster of another origin. After a contact,
 * the other cluster counts as open for that long, plus `OTHER_ORIGIN_TIMEOUTS` election timeouts.
 */
const OTHER_ORIGIN_MS = 5000;
const OTHER_ORIGIN_TIMEOUTS = 3;
/**
 * How long such a cluster counts as open while this one has no quorum. The election timeout does not reflect the
 * latency then, so this allows for the slowest network.
 */
const OTHER_ORIGIN_IN_OUTAGE_MS = 30_000;
/** The `weight` assumed for a tab whose release sends none. It outranks only a side without a quorum. */
const UNKNOWN_WEIGHT = '1';

/** The other side of a fork, as seen by this tab or a peer. `prevails` is true if this side should join it. */
export type OtherSide = NonNullable<MessageOf<'lineage'>['otherSide']>;

/**
 * Tracks whether a room has forked into two sides that write separately, and which side should move. It reports a fork
 * in the `Lineage`, which the members share and the status shows (docs/decisions/recovery.md). There are three kinds:
 *
 * - `started-anew`: `startAnew()` created a successor, and its predecessor or a second successor is also running. A
 *   cluster with a quorum says so through announcers: its voters' connections to related clusters' signaling rooms.
 * - `copied-browser`: the node has found a conflicting log of its own cluster, at a peer or stored in this browser.
 * - `restored-backup`: a restored cluster runs alongside its original. Each is the "other origin" for the other. An
 *   origin is a random id that a cluster gets when it is restored, not a web origin.
 *
 * A cluster's *secret* names it and lets a tab join it. A successor's *base* describes the data with which it began. A
 * page is *apart* if its node and this tab's exchange no Raft messages, because their stored data conflict.
 */
export class Forks {
  readonly sides = new OpenSides();
  readonly fingerprint: OwnFingerprint;
  /** The latest report from each connected page. */
  readonly #pages = new Map<string, Pick<MessageOf<'lineage'>, 'otherSide' | 'weight'>>();
  /** Non-null while a cluster of another origin counts as open. Cancels the timer that ends that period. */
  #cancelOtherOrigin: (() => void) | null = null;
  /** True if this tab saw a fork at the last `onChange`. */
  #sawFork = false;

  constructor(private readonly deps: SurvivorDeps) {
    this.fingerprint = new OwnFingerprint(deps);
  }

  /**
   * This cluster, as its announcers describe it. Each `startAnew()` skips `REVISION_GAP` indexes, so the last index
   * gives the generation.
   */
  get self(): OpenSide & { readonly secret: string; readonly generation: number } {
    const generation = Math.floor((this.deps.run.status?.lastIndex ?? 0) / REVISION_GAP);
    return { secret: this.deps.secret, base: null, generation, isSuccessor: false };
  }

  /**
   * The other side as this tab or a connected tab of its own side sees it, preferably one that prevails. Null: none
   * sees any. The status advises the user by it, and a tab that moves takes its destination from it.
   */
  get otherSide(): OtherSide | null {
    const told = [...this.#pages].flatMap(([page, { otherSide }]) =>
      otherSide === null || this.deps.run.connections.isApart(page) ? [] : otherSide,
    );
    const { seen } = this;
    // Trust another tab only about a cluster that this tab does not see, because its view may be older.
    const further = told.find(
      ({ prevails, cluster }) => prevails && cluster && cluster.secret !== seen?.cluster?.secret,
    );
    return seen?.prevails === true ? seen : (further ?? seen ?? told[0] ?? null);
  }

  /**
   * The other side that this tab sees itself: a conflicting peer, else the highest-ranking announced cluster, else
   * another origin. `cluster` is the one to join. It is null for a conflicting peer, which is in this same cluster, and
   * if the secret is unknown.
   */
  get seen(): OtherSide | null {
    const { run } = this.deps;
    if (run.status?.copies?.isForked === true) {
      const { weight } = this;
      const prevails = weight !== '' && run.replica.forkedPages.some((page) => this.#weightOf(page) > weight);
      return { kind: 'copied-browser', cluster: null, prevails };
    }
    const prevailing = this.#prevailing;
    const best = prevailing ?? survivorOf(this.sides.all);
    // Report a restored cluster (or its original) while its timer runs. `prevails` is false, because neither side knows
    // the other's secret, so no tab can move.
    if (best === undefined)
      return this.#cancelOtherOrigin && { kind: 'restored-backup', cluster: null, prevails: false };
    const { secret, base } = best;
    const cluster = secret === null ? null : { secret, base };
    // An empty copy does not know its generation. It yields only to a cluster that announces itself as its successor.
    const prevails = run.status?.lastIndex === 0 ? best.isSuccessor : prevailing !== null;
    return { kind: 'started-anew', cluster, prevails };
  }

  /** The open cluster to which this one should move. Null: there is none, or the sides are still being compared. */
  get #prevailing(): OpenSide | null {
    const others = this.sides.all;
    if (others.length === 0) return null;
    const fingerprint = this.fingerprint.current;
    if (fingerprint === 'pending') return null;
    const survivor = survivorOf([{ ...this.self, fingerprint }, ...others]);
    if (survivor === undefined || !others.includes(survivor)) return null;
    // Without a quorum, rank only the other sides, as they do themselves. This side's missing fingerprint could
    // otherwise change the result.
    return this.deps.run.status?.hasQuorum === true ? survivor : (survivorOf(others) ?? null);
  }

  /** Whether the side that stays is chosen without regard to writes, because a tab runs 0.6.0 or older. */
  get ranksByGeneration(): boolean {
    return (
      this.fingerprint.current === undefined ||
      this.sides.all.some(({ fingerprint }) => fingerprint === undefined)
    );
  }

  /**
   * Whether guests should follow the members to the other side. That side must have their invitation, made at
   * `revision`.
   */
  sendsGuestsOn(revision: number): boolean {
    const side = this.#prevailing;
    if (side === null) return false;
    const own = this.fingerprint.current;
    if (typeof own !== 'object' || side.fingerprint === undefined)
      return side.isSuccessor && revision <= (side.base?.lastIndex ?? Infinity);
    if (revision <= commonIndex(own, side.fingerprint)) return true;
    // The fingerprint may be stale, so it covers only invitations created up to its last write.
    return revision <= own.lastWrite && !hasOwnWrites(own, side.fingerprint);
  }

  close(): void {
    this.fingerprint.setWatching(false);
    this.#cancelOtherOrigin?.();
  }

  /**
   * Ranks this side of a `copied-browser` fork: the side with the greater string stays. Sides are compared by quorum
   * and then by their number of open tabs, so each tab that moves widens the winner's lead. The pages' ids break a tie.
   * Empty: this tab sees no such fork, or is still connecting. A tab that has just moved would otherwise miss its own
   * side, and move back.
   */
  get weight(): string {
    const { run, mesh } = this.deps;
    if (run.status?.copies?.isForked !== true) return '';
    if ([run.signaling, ...mesh.peers()].some(({ state }) => state === 'connecting')) return '';
    if (!run.status.hasQuorum && (run.awaitsAnnouncement || run.hearsOfLeader)) return '';
    const own = [mesh.self, ...mesh.connectedPages().filter((page) => !run.connections.isApart(page))].sort();
    // The padding makes the strings compare like the numbers.
    const count = String(own.length).padStart(4, '0');
    return [Number(run.status.hasQuorum), count, own.at(-1), mesh.self].join('.');
  }

  /**
   * Runs when the tab's status or connections change. Reports a fork that is new, or still visible after its report has
   * ended.
   */
  onChange(): void {
    const { run, mesh } = this.deps;
    const { lineage, status } = run;
    const connected = mesh.connectedPages();
    for (const page of this.#pages.keys()) if (!connected.includes(page)) this.#pages.delete(page);
    this.fingerprint.setWatching(run.isRunning && status?.hasQuorum === true && this.sides.all.length > 0);
    if (!run.isRunning || status === null) return;
    // With a quorum, this cluster has outlived any known successor, which is then a fork.
    if (status.hasQuorum) lineage.onQuorum();
    // These are closed members of this browser with writes that this history lacks.
    for (const member of status.forkedSiblings ?? []) lineage.reportClosedCopy(member);
    const kind = this.#seenFork;
    if (kind !== null && !(this.#sawFork && lineage.isForked)) lineage.reportFork(kind);
    this.#sawFork = kind !== null;
  }

  onLineageMessage(page: string, { otherSide, weight }: MessageOf<'lineage'>): void {
    this.#pages.set(page, { otherSide, weight });
  }

  /**
   * Records the cluster of an announcer in this cluster's signaling room. That cluster counts as open while the page
   * stays there without a connection: an announcer hangs up after its message, unlike a member.
   */
  onAnnouncer(page: string, side: OpenSide): void {
    const { mesh } = this.deps;
    this.sides.add(page, side, () => mesh.isPresent(page) && !mesh.connectedPages().includes(page));
  }

  /**
   * Records a twin: another cluster whose announcer has met this tab's in the signaling room of a common predecessor.
   * `isOpen` tells whether that announcer is still there. A twin is not known to be created from this cluster, so it
   * gets `NO_BASE`. The lineage stores it as the fork's other side, which this tab can join and its announcer visits. A
   * predecessor is not stored, because it is visited anyway.
   */
  onTwin(
    page: string,
    { secret, generation, fingerprint }: MessageOf<'successor'>,
    isOpen: () => boolean,
  ): void {
    const { lineage } = this.deps.run;
    this.sides.add(page, { secret, generation, fingerprint, base: NO_BASE, isSuccessor: false }, isOpen);
    if (!lineage.earlierRooms.some((each) => each.secret === secret)) lineage.setTwin(secret);
    this.deps.onChange();
  }

  /**
   * Called when a page enters or leaves a related cluster's signaling room. Another successor may have opened or
   * closed.
   */
  onVisitChange(): void {
    this.deps.onChange();
  }

  /**
   * Called when this tab meets a cluster of another origin that has a quorum, or another tab broadcasts that it has.
   * That cluster counts as open for a while. If this one has no quorum, no fork is reported, but `startAnew()` by
   * default refuses to create a successor meanwhile.
   */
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

  /**
   * Ends the report for all members, when the user dismisses it or the other side's last tab has moved here. A tab that
   * still sees the other side reports it again.
   */
  end(): void {
    this.#cancelOtherOrigin?.();
    this.#cancelOtherOrigin = null;
    this.deps.run.lineage.endFork();
    this.deps.onChange();
  }

  /**
   * The kind of fork to report, or null. Conflicting logs always count. Another cluster counts only while this one has
   * a quorum too, because otherwise only one side can write.
   */
  get #seenFork(): ForkKind | null {
    const kind = this.seen?.kind ?? null;
    return kind === 'copied-browser' || this.deps.run.status?.hasQuorum === true ? kind : null;
  }

  #weightOf(page: string): string {
    return this.deps.mesh.reads(page, 'lineage') ? (this.#pages.get(page)?.weight ?? '') : UNKNOWN_WEIGHT;
  }
}
