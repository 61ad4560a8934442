import type { KeyValueMachine } from '../../core/kv/machine.ts';
import type { Clock } from '../../shared/base/clock.ts';
import type { Replica } from '../replica/replica.ts';
import type { MarkAt } from './watches.ts';

/** The timeout of the read that proves that the node is up to date. It is long enough for the slowest networks. */
const CONFIRM_MS = 30_000;
const RETRY_MS = 100;

/** The committed state of another replica in this browser. It never changes. */
export interface Fallback {
  readonly values: KeyValueMachine;
  /** The index of the last entry that `values` has applied. */
  readonly index: number;
  readonly markAt: MarkAt;
  /**
   * True if the node had yet to join when it started. The room has then probably removed the other replica's member, so
   * this state may be hours old even though a majority is online.
   */
  readonly isForRejoin: boolean;
}

/** What the browser's other replicas held when the node started, if that may be more than its own. */
export interface NewerData {
  /** The highest log index that one of them is known to have applied. */
  readonly index: number;
  /** True if one of them has an unknown position. The node has all of its data once it has joined. */
  readonly isUnbounded: boolean;
  /** The state at `index`, or null if that replica could not be loaded. */
  readonly fallback: Fallback | null;
}

/** Replaces a fallback from the other side of a fork. A node that has yet to join may have only a part of the data. */
const UNTIL_JOINED: NewerData = { index: 0, isUnbounded: true, fallback: null };

interface LocalReadsDeps extends Pick<Replica, 'raft' | 'driver'> {
  readonly clock: Pick<Clock, 'after'>;
  /** The log index up to which the tab has shown data. */
  readonly shownIndex: number;
  readonly markAt: MarkAt;
  isJoining(): boolean;
  onChange(): void;
}

/**
 * Chooses the state for local reads and unconfirmed views, so that they never show less than the browser had. Until
 * the node has caught up with the browser's other replicas, they use the newest of those, or else wait for a leader
 * (docs/decisions/recovery.md). Running a removed member until the download ends would instead need two nodes in the
 * tab, and would not help after a reload.
 */
export class LocalReads {
  #isConfirming = false;

  constructor(
    private readonly deps: LocalReadsDeps,
    private newer: NewerData | null,
  ) {}

  /** The state to use instead of the node's own, or null. Once this is null, it stays null. */
  get fallback(): Fallback | null {
    const fallback = this.newer?.fallback ?? null;
    return fallback !== null && fallback.index >= this.deps.shownIndex ? fallback : null;
  }

  /** True if the node's own state may be older than data that this browser has had. */
  get isBehind(): boolean {
    return this.newer !== null || this.deps.raft.appliedIndex < this.deps.shownIndex;
  }

  /** Returns to the node's own state once that has caught up. Call it after each turn. */
  onTurn(): void {
    if (this.#hasDiverged()) this.newer = UNTIL_JOINED;
    const { newer, deps } = this;
    if (newer === null) return;
    const isJoining = deps.isJoining();
    const hasCaughtUp = deps.raft.appliedIndex >= newer.index && !(newer.isUnbounded && isJoining);
    if (hasCaughtUp) this.newer = null;
    else if (!isJoining && deps.raft.leader !== null) this.#confirm();
  }

  /** Whether the fallback is on the other side of a fork, where a higher index does not mean newer data. */
  #hasDiverged(): boolean {
    const fallback = this.newer?.fallback ?? null;
    if (fallback === null) return false;
    const { appliedIndex } = this.deps.raft;
    const own = this.deps.markAt(appliedIndex);
    const other = fallback.markAt(appliedIndex);
    return typeof own === 'number' && typeof other === 'number' && own !== other;
  }

  /** A linearizable read also ends the wait, because a room that has lost writes may never reach `newer.index`. */
  #confirm(): void {
    if (this.#isConfirming || this.deps.driver.stoppedReason !== null) return;
    this.#isConfirming = true;
    this.deps.driver.request({ kind: 'read' }, CONFIRM_MS, ({ outcome }) => {
      if (outcome === 'ok') this.newer = null;
      else this.deps.clock.after(RETRY_MS, () => (this.#isConfirming = false));
      this.deps.onChange();
    });
  }
}
