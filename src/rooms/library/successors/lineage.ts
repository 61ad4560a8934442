import { STORAGE_KEYS, type BrowserKey } from '../../../shared/base/storage-keys.ts';
import { parsePredecessors, toForkKind, type ForkKind } from '../common/departure-messages.ts';
import type { Platform } from '../../../tab/supervisor/platform.ts';
import type { ReportedLogEnd } from '../common/votes.ts';

/** Identifies the replica from which a successor was created, by its last log position. */
export interface Base extends ReportedLogEnd {
  /** Unused, but 2.0.0 requires it in messages and in storage. */
  readonly checksum: number;
}

/** The placeholder `Base` for a related cluster that was not created from this cluster's data. */
export const NO_BASE: Base = { lastTerm: 0, lastIndex: 0, checksum: 0 };

/** A cluster that `startAnew()` created from this one, or any other cluster that this one's tabs can join. */
export interface Successor {
  readonly secret: string;
  /** The replica from which the cluster was created. Null if it is unknown, as in records of release 0.2.0. */
  readonly base: Base | null;
}

/**
 * A cluster from which a tab has moved to this one. `base` identifies the predecessor's replica from which this cluster
 * was created.
 */
export interface Predecessor extends Successor {
  /** For how much longer this cluster announces itself to the predecessor's tabs. */
  readonly leftMs: number;
}

/** The latest change to a cluster's fork report. */
export interface ForkRecord {
  /**
   * A timestamp that orders changes to the report: the highest wins. A tab always chooses one above the last that it
   * knows. 0 if no fork was ever reported.
   */
  readonly stamp: number;
  readonly kind: ForkKind;
  /** For how much longer the fork is reported. 0: the report has ended. */
  readonly leftMs: number;
}

/**
 * Why a tab failed to join a room. `newer-copy`: the room lacks this tab's writes. `behind`: it lacks them, and has no
 * writes of its own. `no-leader`: it did not respond.
 */
export type JoinFailure = 'newer-copy' | 'behind' | 'no-leader';

/** How long a fork is reported, and how long a successor keeps announcing itself to each predecessor's tabs. */
const LIFETIME_MS = 7 * 24 * 3_600_000;
/** Limits the list of predecessors, because every voter keeps a socket open for each one. */
const MAX_PREDECESSORS = 6;

/**
 * Stores a cluster's successor, predecessors and fork report in `localStorage`. Related clusters are identified by
 * their secrets. A fork is reported for a week, or until a member ends the report. All of this data is advisory.
 * `ForkRecordStore` keeps a durable copy of the report.
 *
 * When an update writes several keys, the key that marks it as complete is written last, so that an interrupted update
 * is repeated. To clear a key for other tabs too, overwrite it instead of removing it, because tabs of 1.0.0 restore
 * removed keys from their in-memory copies.
 */
export class Lineage {
  /** The members that this instance knows to have been reported by `reportClosedCopy`. */
  readonly reportedCopies = new Set<string>();

  constructor(
    private readonly platform: Pick<Platform, 'clock' | 'browserStorage'>,
    private readonly clusterId: string,
    /** Returns the rooms from which this one descends, oldest first. The list is replicated, and never expires. */
    readonly ancestors: () => readonly Successor[] = () => [],
  ) {}

  // ── Successors ────────────────────────────────────────────────────────────────────────────────

  /**
   * This cluster's successor. Null if none is known, or if this cluster has regained a quorum, which turns the
   * successor into the `fork`.
   */
  get successor(): Successor | null {
    return this.#successorOf(this.#get(STORAGE_KEYS.successor.key(this.clusterId)));
  }

  /**
   * The other side of a fork: either this cluster's successor, if this cluster kept running, or another successor of
   * the same predecessor.
   */
  get fork(): Successor | null {
    return this.#successorOf(this.#get(STORAGE_KEYS.otherSide.key(this.clusterId)));
  }

  /** Identifies the replica from which the cluster with this secret was created. Returns null if it is unknown. */
  baseOf(secret: string): Base | null {
    const [, term, index, checksum = 0] =
      /^(\d+) (\d+)(?: (\d+))?$/.exec(this.#get(STORAGE_KEYS.base.key(this.clusterId, secret)) ?? '') ?? [];
    if (index === undefined) return null;
    return { lastTerm: Number(term), lastIndex: Number(index), checksum: Number(checksum) };
  }

  setSuccessor(successor: Successor | null): void {
    if (successor?.base) this.#setBase(successor.secret, successor.base);
    this.#set(STORAGE_KEYS.successor.key(this.clusterId), successor?.secret ?? null);
  }

  /**
   * Records a twin as the `fork`. A twin is another successor of this cluster's predecessor. Its log cannot be compared
   * with this cluster's, so the twin's base defaults to `NO_BASE`.
   */
  setTwin(secret: string): void {
    this.#set(STORAGE_KEYS.otherSide.key(this.clusterId), secret);
    if (this.baseOf(secret) === null) this.#setBase(secret, NO_BASE);
  }

  /**
   * Call this while the cluster has a quorum. If a successor is known, both clusters can now write, so the successor is
   * recorded and reported as a fork.
   */
  onQuorum(): void {
    const secret = this.#get(STORAGE_KEYS.successor.key(this.clusterId));
    if (secret === null) return;
    this.#set(STORAGE_KEYS.otherSide.key(this.clusterId), secret);
    // If a member has already ended the fork report, do not reopen it: a reopened tab may have sent stale news of the
    // successor. If the successor is still running, `Forks` reports the fork again.
    if (!this.hasEndedFork) this.reportFork('started-anew');
    this.setSuccessor(null);
  }

  /**
   * Whether the last join attempt that failed with `code` was for the cluster with this secret. After `newer-copy`, the
   * status advises dropping writes. After `no-leader`, forwarded news of that cluster is ignored.
   */
  hasFailed(secret: string, code: JoinFailure): boolean {
    return this.#get(STORAGE_KEYS.failedJoin.key(this.clusterId, code)) === secret;
  }

  setFailed(secret: string, code: JoinFailure): void {
    // Clear an earlier `behind` result, because the room may have accepted writes since then.
    if (code === 'newer-copy') this.#set(STORAGE_KEYS.failedJoin.key(this.clusterId, 'behind'), '');
    this.#set(STORAGE_KEYS.failedJoin.key(this.clusterId, code), secret);
  }

  // ── Predecessors ──────────────────────────────────────────────────────────────────────────────

  /**
   * The cluster from which this browser moved to this one, or null if it did not move. `TabProgress` uses this to keep
   * local reads from showing a new, empty replica after a move. Release 0.5.0 stored only this predecessor, without a
   * base.
   */
  get predecessor(): Predecessor | null {
    const [, secret, until] =
      /^([\w-]{22}) (\d+)$/.exec(this.#get(STORAGE_KEYS.predecessor.key(this.clusterId)) ?? '') ?? [];
    return secret === undefined ? null : { secret, base: null, leftMs: Number(until) - this.#now };
  }

  /**
   * The unexpired predecessors, to whose tabs this cluster announces itself. They are the clusters from which any
   * member has recently moved here, and those clusters' own predecessors.
   */
  get predecessors(): Predecessor[] {
    return this.allPredecessors.filter(({ leftMs }) => leftMs > 0);
  }

  /** The recent predecessors and all ancestors, the latest first. */
  get earlierRooms(): Successor[] {
    const { predecessors } = this;
    const older = this.ancestors().filter(
      ({ secret }) => !predecessors.some((each) => each.secret === secret),
    );
    return [...predecessors, ...older.toReversed()];
  }

  /**
   * All stored predecessors, including expired ones. `predecessor` is added if the list lacks it, which happens when
   * release 0.5.0 stored it.
   */
  get allPredecessors(): Predecessor[] {
    const stored = parsePredecessors(this.#get(STORAGE_KEYS.predecessors.key(this.clusterId))).map(
      ({ secret, base, until }) => ({ secret, base, leftMs: until - this.#now }),
    );
    const own = this.predecessor;
    return own === null || stored.some(({ secret }) => secret === own.secret) ? stored : [own, ...stored];
  }

  /**
   * How long ago tabs moved here from each earlier room. If this browser has no record of the move from an ancestor, it
   * may have happened just now.
   */
  get moves(): { readonly secret: string; readonly agoMs: number }[] {
    const agesMs = new Map(this.ancestors().map(({ secret }) => [secret, -Infinity]));
    for (const { secret, leftMs } of this.allPredecessors) agesMs.set(secret, LIFETIME_MS - leftMs);
    return [...agesMs].map(([secret, agoMs]) => ({ secret, agoMs }));
  }

  /**
   * Adds predecessors that another member has reported, or that are inherited from the tab's former cluster. Existing
   * entries are unchanged, and the list is truncated to `MAX_PREDECESSORS`.
   */
  addPredecessors(added: readonly Predecessor[]): void {
    const known = this.predecessors;
    const news = added.filter(({ secret }) => !known.some((each) => each.secret === secret));
    if (news.length > 0) this.#setPredecessors([...known, ...news]);
  }

  /** Records that this browser has moved here from the cluster of `secret`. */
  setPredecessor(secret: string, base: Base | null): void {
    const others = this.allPredecessors.filter((each) => each.secret !== secret);
    this.#setPredecessors([{ secret, base, leftMs: LIFETIME_MS }, ...others]);
    this.#set(STORAGE_KEYS.predecessor.key(this.clusterId), `${secret} ${this.#now + LIFETIME_MS}`);
  }

  // ── The report of a fork ──────────────────────────────────────────────────────────────────────

  /**
   * The time with which changes to the report are stamped. Related clusters share it, so stamps can be compared with
   * guests' sightings. It is the device's date until a tab of this browser has entered the cluster.
   */
  get clusterTime(): number {
    return this.#now + (Number(this.#get(STORAGE_KEYS.clockOffset.key(this.clusterId))) || 0);
  }

  /** Whether a fork is being reported. Its other side may have closed since. */
  get isForked(): boolean {
    return Number(this.#get(STORAGE_KEYS.forkedUntil.key(this.clusterId))) > this.#now;
  }

  /** True if a member ended the fork report within the last week. Stale news of the fork must not reopen it. */
  get hasEndedFork(): boolean {
    const { stamp, leftMs } = this.record;
    return leftMs === 0 && stamp > 0 && stamp > this.clusterTime - LIFETIME_MS;
  }

  /**
   * The fork report, in the form that members exchange. If release 0.5.0 stored it, only the expiry time exists, and
   * `stamp` is derived from that.
   */
  get record(): ForkRecord {
    const until = Number(this.#get(STORAGE_KEYS.forkedUntil.key(this.clusterId))) || 0;
    const [, stamp, kind = ''] =
      /^(\d{1,15}) ([a-z-]+)$/.exec(this.#get(STORAGE_KEYS.forkRecord.key(this.clusterId)) ?? '') ?? [];
    return {
      stamp: stamp === undefined ? Math.max(0, until - LIFETIME_MS) : Number(stamp),
      kind: toForkKind(kind),
      leftMs: Math.max(0, until - this.#now),
    };
  }

  /**
   * Stores a fork record if its `stamp` is higher than the current one. Records carry the remaining time instead of an
   * expiry time, because device clocks may differ.
   */
  mergeRecord({ stamp, kind, leftMs }: ForkRecord): void {
    if (stamp <= this.record.stamp) return;
    this.#set(STORAGE_KEYS.forkedUntil.key(this.clusterId), String(leftMs === 0 ? 0 : this.#now + leftMs));
    this.#set(STORAGE_KEYS.forkRecord.key(this.clusterId), `${stamp} ${kind}`);
  }

  reportFork(kind: ForkKind): void {
    this.#changeRecord(kind, LIFETIME_MS);
  }

  /**
   * Reports a fork whose other side was seen at the time `seenAt`, unless a later change to the report covers that. The
   * report is stamped with `seenAt`, so it loses to a later dismissal that has not arrived yet, and the next dismissal
   * covers the sighting even if the other side's clock is ahead.
   */
  reportSighting(seenAt: number): void {
    const { stamp } = this.record;
    const wasEnded = stamp % 2 === 0;
    if (seenAt > stamp || !(this.isForked || wasEnded))
      this.#changeRecord('started-anew', LIFETIME_MS, seenAt);
  }

  endFork(at = this.clusterTime): void {
    this.#changeRecord(this.record.kind, 0, at);
  }

  /**
   * Reports a fork because a closed member in this browser has writes that the cluster lacks. Each member is reported
   * only once, because its replica stays stored and would otherwise reopen a dismissed report.
   */
  reportClosedCopy(member: string): void {
    if (this.#get(STORAGE_KEYS.reportedMember.key(this.clusterId, member)) === null)
      this.reportFork('copied-browser');
    this.markReported(member);
  }

  markReported(member: string): void {
    const key = STORAGE_KEYS.reportedMember.key(this.clusterId, member);
    if (this.#get(key) === null) this.#set(key, '1');
    this.reportedCopies.add(member);
  }

  /** Updates the fork report. The new `stamp` exceeds the current one even if this device's clock is behind. */
  #changeRecord(kind: ForkKind, leftMs: number, at = this.clusterTime): void {
    const earliest = Math.max(at, this.record.stamp + 1);
    // Use odd stamps for reports and even stamps for dismissals, so that the two can never tie. `mergeRecord` ignores
    // equal stamps, so tabs would disagree forever after a tie.
    const parity = leftMs === 0 ? 0 : 1;
    this.mergeRecord({ stamp: earliest % 2 === parity ? earliest : earliest + 1, kind, leftMs });
  }

  /**
   * Stores up to `MAX_PREDECESSORS` entries. `leftMs` is converted to an expiry time, so that entries also expire while
   * the browser is closed.
   */
  #setPredecessors(all: readonly Predecessor[]): void {
    const kept = all.slice(0, MAX_PREDECESSORS);
    const stored = kept.map(({ secret, base, leftMs }) => ({ secret, base, until: this.#now + leftMs }));
    this.#set(STORAGE_KEYS.predecessors.key(this.clusterId), JSON.stringify(stored));
  }

  #setBase(secret: string, { lastTerm, lastIndex, checksum }: Base): void {
    this.#set(STORAGE_KEYS.base.key(this.clusterId, secret), `${lastTerm} ${lastIndex} ${checksum}`);
  }

  #successorOf(secret: string | null): Successor | null {
    return secret === null ? null : { secret, base: this.baseOf(secret) };
  }

  get #now(): number {
    return Math.round(this.platform.clock.deviceNow());
  }

  #get(key: BrowserKey): string | null {
    return this.platform.browserStorage.getItem(key);
  }

  #set(key: BrowserKey, value: string | null): void {
    if (value === null) this.platform.browserStorage.removeItem(key);
    else this.platform.browserStorage.setItem(key, value);
  }
}
