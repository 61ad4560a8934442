import { STORAGE_KEYS, type BrowserKey } from '../../shared/base/storage-keys.ts';
import { parsePredecessors, toForkKind, type ForkKind } from '../common/departure-messages.ts';
import type { Platform } from '../../tab/supervisor/platform.ts';
import type { ReportedLogEnd } from '../common/votes.ts';

/** The copy with which a successor began: the end of its log, and the checksum that tabs of 0.6.0 and older compare. */
export interface Base extends ReportedLogEnd {
  readonly checksum: number;
}

/** The base of a cluster that was not created from this one. */
export const NO_BASE: Base = { lastTerm: 0, lastIndex: 0, checksum: 0 };

/** A cluster that a tab has started anew from this one, or any other cluster to which its tabs can move. */
export interface Successor {
  readonly secret: string;
  /** Null: its creator runs release 0.2.0, which does not send the base. */
  readonly base: Base | null;
}

/** A cluster from which a tab has moved to this one. `base` is the copy of it with which this one began. */
export interface Predecessor extends Successor {
  /** For how much longer this cluster announces itself to the predecessor's tabs. */
  readonly leftMs: number;
}

/** The latest change to a cluster's fork report. */
export interface ForkRecord {
  /** The time of the change, adjusted to exceed all stamps known to its tab. The highest stamp wins. 0 if none. */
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

/** For this long, a successor stays in the signaling room of each predecessor, and a tab reports a fork. */
const LIFETIME_MS = 7 * 24 * 3_600_000;
/** Limits the list of predecessors, because every voter keeps a socket open for each one. */
const MAX_PREDECESSORS = 6;

/**
 * What a browser remembers, in its local storage, of the relatives of one cluster. `startAnew()` creates a successor
 * from the data of a cluster that has lost its majority, the predecessor. If two sides go on writing, that is a fork,
 * and the status reports it for a week or until a member ends the report. Clusters are named by their secrets. All of
 * this is a hint.
 *
 * A change of several keys ends with the key that marks it as done, so that it is repeated after a crash. A key that
 * must also be cleared for other tabs is overwritten, because they restore a removed hint from their own copy.
 */
export class Lineage {
  constructor(
    private readonly platform: Pick<Platform, 'clock' | 'browserStorage'>,
    private readonly clusterId: string,
    /** The rooms from which this one descends, oldest first. They are stored with its data, and never expire. */
    readonly ancestors: () => readonly Successor[] = () => [],
  ) {}

  // ── Successors ────────────────────────────────────────────────────────────────────────────────

  /** Null: none is known, or this cluster has had a quorum since. */
  get successor(): Successor | null {
    return this.#successorOf(this.#get(STORAGE_KEYS.successor.key(this.clusterId)));
  }

  /**
   * The other side of a fork: a successor alongside which this cluster continued, or another successor of its
   * predecessor.
   */
  get fork(): Successor | null {
    return this.#successorOf(this.#get(STORAGE_KEYS.otherSide.key(this.clusterId)));
  }

  /** Identifies the replica from which the cluster with this secret was created. Returns null if it is unknown. */
  baseOf(secret: string): Base | null {
    const [, term, index, checksum] =
      /^(\d+) (\d+) (\d+)$/.exec(this.#get(STORAGE_KEYS.base.key(this.clusterId, secret)) ?? '') ?? [];
    if (checksum === undefined) return null;
    return { lastTerm: Number(term), lastIndex: Number(index), checksum: Number(checksum) };
  }

  setSuccessor(successor: Successor | null): void {
    if (successor?.base) this.#setBase(successor.secret, successor.base);
    this.#set(STORAGE_KEYS.successor.key(this.clusterId), successor?.secret ?? null);
  }

  /**
   * Records another successor of the same predecessor as the `fork`. The two logs cannot be compared, so its base
   * defaults to `NO_BASE`.
   */
  setTwin(secret: string): void {
    this.#set(STORAGE_KEYS.otherSide.key(this.clusterId), secret);
    if (this.baseOf(secret) === null) this.#setBase(secret, NO_BASE);
  }

  /**
   * Call it while this cluster has a quorum. It has then outlived any known successor, which becomes the `fork` and is
   * reported.
   */
  onQuorum(): void {
    const secret = this.#get(STORAGE_KEYS.successor.key(this.clusterId));
    if (secret === null) return;
    this.#set(STORAGE_KEYS.otherSide.key(this.clusterId), secret);
    // A returning tab's old news must not reopen an ended report. `Forks` reports a successor that is still open.
    if (!this.hasEndedFork) this.reportFork('started-anew');
    this.setSuccessor(null);
  }

  /**
   * Whether this browser's last join failure with this code was for that cluster. After `newer-copy`, the status
   * advises dropping writes. After `no-leader`, second-hand reports of the cluster are ignored.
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
   * The cluster from which this browser itself has moved here. Null: there was no such move. After a move, local reads
   * must not show a new, empty copy. Release 0.5.0 stores only this predecessor, without a base.
   */
  get predecessor(): Predecessor | null {
    const [, secret, until] =
      /^([\w-]{22}) (\d+)$/.exec(this.#get(STORAGE_KEYS.predecessor.key(this.clusterId)) ?? '') ?? [];
    return secret === undefined ? null : { secret, base: null, leftMs: Number(until) - this.#now };
  }

  /**
   * The clusters from which any member has recently moved here, and their own predecessors. This cluster announces
   * itself to their tabs. `predecessor` is added if the list lacks it, as when release 0.5.0 stored it.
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

  /** All stored predecessors, including expired ones. */
  get allPredecessors(): Predecessor[] {
    const stored = parsePredecessors(this.#get(STORAGE_KEYS.predecessors.key(this.clusterId))).map(
      ({ secret, base, until }) => ({ secret, base, leftMs: until - this.#now }),
    );
    const own = this.predecessor;
    return own === null || stored.some(({ secret }) => secret === own.secret) ? stored : [own, ...stored];
  }

  /**
   * Appends the predecessors that another member has reported, or that a moving tab brings from its former cluster, as
   * far as the list has space. Known ones stay unchanged.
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

  /** Whether a fork is being reported. Its other side may have closed since. */
  get isForked(): boolean {
    return Number(this.#get(STORAGE_KEYS.forkedUntil.key(this.clusterId))) > this.#now;
  }

  /** True if a member ended the fork report within the last week. Stale news of the fork must not reopen it. */
  get hasEndedFork(): boolean {
    const { stamp, leftMs } = this.record;
    return leftMs === 0 && stamp > 0 && stamp > this.#now - LIFETIME_MS;
  }

  /**
   * The report's state, as members exchange it. Release 0.5.0 stores only the expiry, from which the stamp is then
   * derived.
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
   * Stores a record, from another member or from `#changeRecord`, if it is later than the known one. A record carries
   * the time left and not the expiry, because the devices' dates may differ.
   */
  mergeRecord({ stamp, kind, leftMs }: ForkRecord): void {
    if (stamp <= this.record.stamp) return;
    this.#set(STORAGE_KEYS.forkedUntil.key(this.clusterId), String(leftMs === 0 ? 0 : this.#now + leftMs));
    this.#set(STORAGE_KEYS.forkRecord.key(this.clusterId), `${stamp} ${kind}`);
  }

  reportFork(kind: ForkKind): void {
    this.#changeRecord(kind, LIFETIME_MS);
  }

  endFork(): void {
    this.#changeRecord(this.record.kind, 0);
  }

  /**
   * Reports a fork for a member that this browser stores, that no tab runs, and that has writes which the cluster
   * lacks. It does so only once, because the member stays stored after the report has ended.
   */
  reportClosedCopy(member: string): void {
    if (this.#get(STORAGE_KEYS.reportedMember.key(this.clusterId, member)) !== null) return;
    this.reportFork('copied-browser');
    this.#set(STORAGE_KEYS.reportedMember.key(this.clusterId, member), '1');
  }

  /** Changes the report, with a stamp that wins over the known one even if this device's date is behind. */
  #changeRecord(kind: ForkKind, leftMs: number): void {
    const earliest = Math.max(this.#now, this.record.stamp + 1);
    // Reports get odd stamps and dismissals even ones. Gossip would never resolve a tie between the two.
    const parity = leftMs === 0 ? 0 : 1;
    this.mergeRecord({ stamp: earliest % 2 === parity ? earliest : earliest + 1, kind, leftMs });
  }

  /**
   * Stores the first `MAX_PREDECESSORS`. Each countdown becomes a date, so that it also runs while the browser is
   * closed.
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
