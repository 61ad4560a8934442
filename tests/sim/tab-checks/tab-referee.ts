import type { Replica } from '../../../src/node/replica/replica.ts';
import type { Mutant } from '../../../src/sim/common/mutant.ts';
import type { SimBrowser } from '../../../src/rooms/simulated-browser/device/browser.ts';
import type { VirtualTime } from '../../../src/sim/threads/virtual-time.ts';
import { Referee } from '../../../src/sim/workload/referee.ts';
import { RaftChecks } from './raft-checks.ts';
import { SecondRoom } from './second-room.ts';

/** Adds the checks that all whole-tab workloads share. They import the library, which must stay out of the lab's bundle. */
export class TabReferee extends Referee {
  /** A disk was restored or copied. Its node may have forgotten votes and entries, so Raft's invariants no longer hold. */
  hasRestoredDisk = false;
  /** The Raft checks of each cluster, by cluster id. */
  readonly #raftChecks = new Map<string, RaftChecks>();
  /** The closed room that the workload must leave untouched, or null before the run starts. */
  #secondRoom: SecondRoom | null = null;

  constructor(
    time: VirtualTime,
    private readonly app: string,
    narrate?: (line: string) => void,
  ) {
    super(time, narrate);
    time.watchesCounters = true;
  }

  /** Call this for each node that starts. */
  follow(replica: Replica, clusterId: string, browser: SimBrowser): void {
    const checks =
      this.#raftChecks.get(clusterId) ??
      new RaftChecks((invariant, detail) => this.check(this.hasRestoredDisk, invariant, detail));
    this.#raftChecks.set(clusterId, checks);
    checks.follow(replica, browser.storage.diskOf(replica.raft.id));
    this.#secondRoom?.addTo(browser);
  }

  /**
   * Whether this invitation, secret or storage key belongs to the second room, which users and faults must not touch.
   */
  isOfSecondRoom(text: string): boolean {
    return this.#secondRoom?.owns(text) === true;
  }

  override async watch(play: () => Promise<void>, mutant: Mutant | null): Promise<void> {
    this.#secondRoom = await SecondRoom.create(this.app);
    await super.watch(play, mutant);
    const changed = this.#secondRoom.changedParts();
    this.check(changed.length === 0, 'secondRoom', `the run has changed its ${changed.join(', ')}`);
  }
}
