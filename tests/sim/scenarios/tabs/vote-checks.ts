import type { MemberId } from '../../../../src/core/common/ids.ts';
import { voters } from '../../../../src/core/raft/configuration.ts';
import type { Raft } from '../../../../src/core/raft/state.ts';
import type { Replica } from '../../../../src/node/replica/replica.ts';
import type { Thread } from '../../../../src/sim/threads/thread.ts';
import type { Referee } from '../../../../src/sim/workload/referee.ts';
import { memberName } from '../../../../src/sim/common/member-name.ts';

/** Checks that stand-ins, goodbyes and hand-overs leave Raft's quorums as they are. */
export class VoteChecks {
  /** No configuration after the entry `index` may have fewer voters. */
  floor = { index: 0, voters: 1 };
  /** The newest run of each member. */
  readonly #runs = new Map<MemberId, { readonly replica: Replica; readonly worker: Thread }>();

  constructor(private readonly referee: Referee) {}

  follow(replica: Replica, worker: Thread): void {
    const { raft, machine } = replica;
    const former = this.#runs.get(raft.id);
    const isRunning = former?.worker.isAlive === true && former.replica.driver.stoppedReason === null;
    this.referee.check(!isRunning, 'oneRun', `${memberName(raft)} starts while it runs`);
    this.#runs.set(raft.id, { replica, worker });
    this.referee.trustDisk(replica);
    const apply = machine.apply.bind(machine);
    machine.apply = (command, index, timeMs) => {
      if (raft.leadership !== null && raft.log.termAt(index) === raft.term) this.#checkFloor(raft);
      return apply(command, index, timeMs);
    };
  }

  #checkFloor(leader: Raft): void {
    const { referee } = this;
    for (const known of leader.configurations.filter((each) => each.index > this.floor.index)) {
      const { length } = voters(known.configuration);
      referee.check(
        length >= this.floor.voters,
        'votes',
        `entry ${known.index} reduces the number of voters to ${length}`,
      );
    }
  }
}
