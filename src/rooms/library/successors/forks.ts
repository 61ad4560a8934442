import { commonIndex, hasOwnWrites, REVISION_GAP } from '../contract/fingerprint.ts';
import type { ForkKind, MessageOf } from '../common/departure-messages.ts';
import { electionTimeoutOf } from '../common/votes.ts';
import { NO_BASE } from './lineage.ts';
import { OpenSides, survivorOf, type OpenSide } from './open-sides.ts';
import { OwnFingerprint } from './own-fingerprint.ts';
import type { SurvivorDeps } from './surviving-run.ts';

/**
 * The interval at which a cluster restored from a backup probes for its original, or for another restored copy (an
 * "other origin"). After each contact, the other cluster counts as open for this long, plus `OTHER_ORIGIN_TIMEOUTS`
 * election timeouts.
 */
const OTHER_ORIGIN_MS = 5000;
const OTHER_ORIGIN_TIMEOUTS = 3;
/**
 * How long the other side of a `restored-backup` fork counts as open after a contact, if this side has no quorum.
 * Without a quorum, the election timeout does not reflect latency, so this fixed value allows for the slowest network.
 */
const OTHER_ORIGIN_IN_OUTAGE_MS = 30_000;

/** The other side of a fork, as seen by this tab or a peer. `prevails` is true if this side should join it. */
export type OtherSide = NonNullable<MessageOf<'lineage'>['otherSide']>;

/**
 * Detects whether a room has forked into two sides that write independently, and decides which side should join the
 * other. A fork is recorded in the `Lineage`, which members share and the status shows (docs/decisions/recovery.md).
 * There are three kinds:
 *
 * - `started-anew`: a successor is running at the same time as its predecessor or a second successor. They find each
 *   other through *announcers*: connections that voters with a quorum open to related clusters' signaling rooms.
 *   If they are open only in turns, a guest's *sighting* of one reveals it to the other.
 * - `copied-browser`: the node has found a conflicting log of its own cluster, at a peer or stored in this browser.
 * - `restored-backup`: a restored cluster is running at the same time as its original. The two have different
 *   *origins*. An origin is a random id assigned on restore, and is unrelated to web origins.
 *
 * A cluster's *secret* identifies it and lets a tab join it. A successor's *base* identifies the replica from which it
 * was created. A page is *apart* if its replica conflicts with this tab's, so that their nodes exchange no Raft
 * messages.
 */
export class Forks {
  readonly sides = new OpenSides();
  readonly fingerprint: OwnFingerprint;
  /** The latest report from each connected page. */
  readonly #pages = new Map<string, Pick<MessageOf<'lineage'>, 'otherSide' | 'weight'>>();
  /**
   * Cancels the timer during which the other side of a `restored-backup` fork counts as open. Null if no such side is
   * open.
   */
  #cancelOtherOrigin: (() => void) | null = null;
  /** True if this tab saw a fork at the last `onChange`. */
  #sawFork = false;

  constructor(private readonly deps: SurvivorDeps) {
    this.fingerprint = new OwnFingerprint(deps);
  }

  /**
   * The description of this cluster that is announced to related clusters. `generation` is the number of `startAnew()`
   * calls that led to it. It can be derived from the last log index, because each call skips `REVISION_GAP` indexes.
   */
  get self(): OpenSide {
    const generation = Math.floor((this.deps.run.status?.lastIndex ?? 0) / REVISION_GAP);
    return { secret: this.deps.secret, base: null, generation, isSuccessor: false };
  }

  /**
   * The other side of the fork, as seen by this tab or reported by a peer on this side. If there are several, one that
   * this side should join (`prevails`) is preferred. Null if no tab sees another side. This determines the status
   * advice, and the cluster that a recovery call joins.
   */
  get otherSide(): OtherSide | null {
    const told = [...this.#pages].flatMap(([page, { otherSide }]) =>
      otherSide === null || this.deps.run.connections.isApart(page) ? [] : otherSide,
    );
    const { seen } = this;
    // Use a peer's report only if it concerns a different cluster than the one this tab sees, because the report may be
    // stale.
    const further = told.find(
      ({ prevails, cluster }) => prevails && cluster && cluster.secret !== seen?.cluster?.secret,
    );
    return seen?.prevails === true ? seen : (further ?? seen ?? told[0] ?? null);
  }

  /**
   * The other side of a fork that this tab observes directly. In order of precedence, that is a peer with a conflicting
   * log, the highest-ranking cluster that has announced itself, or a cluster related through a backup. `cluster`
   * identifies the cluster to join. It is null if the other side is in this same cluster, or its secret is unknown.
   */
  get seen(): OtherSide | null {
    const { run } = this.deps;
    if (run.status?.copies?.isForked === true) {
      const { weight } = this;
      const prevails =
        weight !== '' &&
        run.replica.forkedPages.some((page) => (this.#pages.get(page)?.weight ?? '') > weight);
      return { kind: 'copied-browser', cluster: null, prevails };
    }
    const prevailing = this.#prevailing;
    const best = prevailing ?? survivorOf(this.sides.all);
    // No cluster has announced itself, so report a `restored-backup` fork if one was seen recently. `prevails` is
    // false, because neither side knows the other's secret, so no tab can move.
    if (best === undefined)
      return this.#cancelOtherOrigin && { kind: 'restored-backup', cluster: null, prevails: false };
    const { secret, base } = best;
    // An empty replica cannot be ranked, because its generation is derived from its log. It should join the other
    // cluster only if that cluster announces itself as this one's successor.
    const prevails = run.status?.lastIndex === 0 ? best.isSuccessor : prevailing !== null;
    return { kind: 'started-anew', cluster: { secret, base }, prevails };
  }

  /** The open cluster to which this one should move. Null: there is none, or the sides are still being compared. */
  get #prevailing(): OpenSide | null {
    const others = this.sides.all;
    if (others.length === 0) return null;
    const fingerprint = this.fingerprint.current;
    if (fingerprint === 'pending') return null;
    const survivor = survivorOf([{ ...this.self, fingerprint }, ...others]);
    if (survivor === undefined || !others.includes(survivor)) return null;
    // If this side has no quorum, rank the other sides again without it, to get the same winner as they do. This side
    // has no fingerprint then, which makes `survivorOf` use a different ranking.
    return this.deps.run.status?.hasQuorum === true ? survivor : (survivorOf(others) ?? null);
  }

  /**
   * True if some side of the fork has no fingerprint (data summary). The winning side is then chosen by generation,
   * regardless of which side has new writes.
   */
  get ranksByGeneration(): boolean {
    return (
      this.fingerprint.current === undefined ||
      this.sides.all.some(({ fingerprint }) => fingerprint === undefined)
    );
  }

  /**
   * Whether guests should move to the winning side of a fork. This is true only if that side has their invitation,
   * which was created at `revision`.
   */
  sendsGuestsOn(revision: number): boolean {
    const side = this.#prevailing;
    if (side === null) return false;
    const own = this.fingerprint.current;
    if (typeof own !== 'object' || side.fingerprint === undefined)
      return side.isSuccessor && revision <= (side.base?.lastIndex ?? Infinity);
    if (revision <= commonIndex(own, side.fingerprint)) return true;
    // The other side also has the invitation if it has all of this side's writes. The fingerprint `own` may be stale,
    // so it proves this only for invitations created up to `own.lastWrite`.
    return revision <= own.lastWrite && !hasOwnWrites(own, side.fingerprint);
  }

  close(): void {
    this.fingerprint.setWatching(false);
    this.#cancelOtherOrigin?.();
  }

  /**
   * This side's rank in a `copied-browser` fork. The side with the lesser string joins the other. Sides are compared by
   * whether they have a quorum, then by their number of open tabs, and then by page ids. Each tab that moves therefore
   * widens the winner's lead.
   *
   * The string is empty if there is no such fork, or while this tab is still connecting. Otherwise a tab that has just
   * moved would undercount its new side, and be told to move back.
   */
  get weight(): string {
    const { run, mesh } = this.deps;
    if (run.status?.copies?.isForked !== true) return '';
    if ([run.signaling, ...mesh.peers()].some(({ state }) => state === 'connecting')) return '';
    if (!run.status.hasQuorum && (run.awaitsAnnouncement || run.hearsOfLeader)) return '';
    const own = [mesh.self, ...mesh.connectedPages().filter((page) => !run.connections.isApart(page))].sort();
    // Pad the count, so that string comparison matches numeric order.
    const count = String(own.length).padStart(4, '0');
    return [Number(run.status.hasQuorum), count, own.at(-1), mesh.self].join('.');
  }

  /**
   * Called when the tab's status or connections change. Reports a newly detected fork, and reports a dismissed or
   * expired fork again if its other side is still visible.
   */
  onChange(): void {
    const { run, mesh } = this.deps;
    const { lineage, status } = run;
    const connected = mesh.connectedPages();
    for (const page of this.#pages.keys()) if (!connected.includes(page)) this.#pages.delete(page);
    this.fingerprint.setWatching(run.isRunning && status?.hasQuorum === true && this.sides.all.length > 0);
    if (!run.isRunning || status === null) return;
    // If this cluster has a quorum although a successor exists, both can write, so record the successor as a fork.
    if (status.hasQuorum) lineage.onQuorum();
    // Report a fork for each closed member in this browser whose replica has writes that this node's log lacks.
    for (const member of status.forkedSiblings ?? []) lineage.reportClosedCopy(member);
    const kind = this.#seenFork;
    if (kind !== null && !(this.#sawFork && lineage.isForked)) lineage.reportFork(kind);
    this.#sawFork = kind !== null;
  }

  onLineageMessage(page: string, { otherSide, weight }: MessageOf<'lineage'>): void {
    this.#pages.set(page, { otherSide, weight });
  }

  /**
   * Records a related cluster that `page` has announced. That cluster counts as open while the page is in this
   * cluster's signaling room but not connected to this tab. This distinguishes announcers, which disconnect after their
   * message, from members, which stay connected.
   */
  onAnnouncer(page: string, side: OpenSide): void {
    const { mesh } = this.deps;
    this.sides.add(page, side, () => mesh.isPresent(page) && !mesh.connectedPages().includes(page));
  }

  /**
   * Records a *twin*: another cluster that announces itself as the successor of one of this cluster's predecessors.
   * `isOpen` returns whether the announcing page is still present. The twin gets `NO_BASE`, because it is not known to
   * be created from this cluster's data.
   *
   * The twin is also stored as the fork's other side, so that this tab can join it and announce itself to it. That is
   * skipped if the twin is itself a predecessor, because predecessors already receive announcements.
   */
  onTwin(
    page: string,
    { secret, generation = 0, fingerprint }: MessageOf<'successor'>,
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
   * Called when this tab or a peer finds a cluster that is related to this one through a restored backup, and has a
   * quorum. Marks that cluster as open for a limited time. If this cluster has no quorum, no fork is reported, but
   * during that time `startAnew()` refuses by default to create a successor.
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

  /** Called when a guest proves that a related cluster had a quorum at the cluster time `seenAt`. */
  onSighting(seenAt: number): void {
    this.deps.run.lineage.reportSighting(seenAt);
    this.deps.onChange();
  }

  /**
   * Clears the fork report for all members. Called when the user dismisses the fork, or the other side's last tab has
   * moved here. Any tab that still sees the other side reports the fork again. `at` is the cluster time.
   */
  end(at?: number): void {
    this.#cancelOtherOrigin?.();
    this.#cancelOtherOrigin = null;
    this.deps.run.lineage.endFork(at);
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
}
