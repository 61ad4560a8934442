import { configurationInForce } from '../../../../src/core/raft/state.ts';
import { KeeperChecks } from './keeper-checks.ts';
import { ShownData } from './shown.ts';
import { Table } from './table.ts';
import type { Invariant } from '../../../../src/sim/workload/referee.ts';
import type { DayRoom, Visit } from './room.ts';

/** A member that has repeatedly left and returned waits up to 30 seconds for a vote. */
const PROBATION_MS = 30_000;
const IDLE_MS = 1200;

/** Waits for the result of each event, and compares it with the manual. */
export class Judge {
  readonly table: Table;
  readonly shown: ShownData;
  readonly #keepers: KeeperChecks;
  /** The open tabs could write when they last tried. */
  isWriting = false;

  constructor(private readonly room: DayRoom) {
    this.table = new Table(room);
    this.shown = new ShownData(room);
    this.#keepers = new KeeperChecks(room);
  }

  /** The time within which a cluster that has a quorum must accept a write. */
  get limitMs(): number {
    return 20_000 + 12 * this.room.timeoutMs;
  }

  /**
   * Waits until every open tab writes, or until each names the tabs that must return. `promise` is the invariant that
   * requires them to write. Null: they need not write.
   */
  async await(promise: Invariant | null): Promise<void> {
    const { room } = this;
    this.isWriting = room.visits.length > 0 && (await this.#findsWriting(promise));
    if (room.visits.length > 0) room.referee.note(this.isWriting ? 'writing' : 'outage');
    if (this.isWriting) await this.#awaitPlacement();
    else this.#keepers.checkOutages();
  }

  async #findsWriting(promise: Invariant | null): Promise<boolean> {
    const { room } = this;
    const quietMs = 3000 + 2 * room.timeoutMs;
    let stuckSince = room.now;
    for (const end = room.now + this.limitMs; room.now < end;) {
      if (room.visits.every(isReady)) {
        const revisions = await Promise.all(room.visits.map((visit) => room.write(visit)));
        if (!revisions.includes(null)) return true;
      }
      if (!room.visits.every(isStuck)) stuckSince = room.now;
      if (promise === null && room.now - stuckSince >= quietMs) return false;
      await room.sleep(100);
    }
    const said = room.visits.map(({ name, cluster }) => `${name}: ${cluster.status.message}`).join(' ');
    room.referee.check(false, promise ?? 'status', `the tabs cannot write. ${said}`);
    return false;
  }

  /** Waits until vote placement has finished and the cluster is idle. */
  async #awaitPlacement(): Promise<void> {
    const { room, table } = this;
    let before = '';
    const isStill = (): boolean => {
      const rafts = room.replicas.map(({ raft }) => raft);
      const now = rafts.map(({ commitIndex }) => commitIndex).join();
      const isSame = now === before;
      before = now;
      const isSettled = rafts.every((raft) => configurationInForce(raft).index <= raft.commitIndex);
      return isSame && isSettled && room.visits.every(isReady) && table.misplacement() === null;
    };
    const isPlaced = await room.until(isStill, PROBATION_MS + this.limitMs, IDLE_MS + 2 * room.roundTripMs);
    room.referee.check(isPlaced, 'placement', table.misplacement() ?? 'the voter set does not stabilize');
    table.onSettled();
    this.#keepers.checkFlags();
    await this.shown.record();
  }
}

export function isReady({ cluster }: Visit): boolean {
  return cluster.status.phase === 'ready';
}

/**
 * Whether the tab is waiting for absent tabs: it is joining without a leader, or its outage needs members to return.
 */
export function isStuck({ cluster: { status } }: Visit): boolean {
  return status.phase === 'joining' ? status.leader === null : (status.outage?.needed ?? 0) > 0;
}
