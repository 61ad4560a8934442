import type { MemberId } from '../../../src/core/common/ids.ts';
import { electorates, findMember, isQuorum } from '../../../src/core/raft/configuration.ts';
import { configurationInForce, snapshotIndex, type Raft } from '../../../src/core/raft/state.ts';
import type { Replica } from '../../../src/node/replica/replica.ts';
import type { INVARIANTS } from '../../../src/sim/common/invariant-names.ts';
import { memberName } from '../../../src/sim/common/member-name.ts';
import type { SimDisk } from '../../../src/sim/disk/disk.ts';
import { electableWithout } from '../../../src/sim/invariants/durability.ts';
import { LogMatching } from '../../../src/sim/invariants/log-matching.ts';

/** Checks Raft's safety properties for the nodes of one room. */
export class RaftChecks {
  /** The disk with which each member last started. It stays here after its browser has deleted it. */
  readonly #disks = new Map<MemberId, SimDisk>();
  readonly #logs = new LogMatching();
  readonly #leaders = new Map<number, MemberId>();
  /** The last entry that was committed in each term. By Log Matching, a log with that entry has all earlier ones. */
  readonly #commits = new Map<number, { readonly index: number; readonly term: number }>();
  #commitIndex = 0;

  constructor(private readonly violate: (invariant: keyof typeof INVARIANTS, detail: string) => void) {}

  follow({ raft, machine }: Replica, disk: SimDisk | undefined): void {
    const { log } = raft;
    if (disk !== undefined) this.#disks.set(raft.id, disk);
    const append = log.append.bind(log);
    log.append = (entry) => {
      const difference = this.#logs.add(entry, log.lastTerm);
      if (difference !== null) this.violate('logMatching', `${memberName(raft)} ${difference}`);
      // This sees every leader, because each one appends an entry as soon as it is elected.
      if (raft.leadership !== null) this.#checkLeader(raft);
      append(entry);
    };
    const apply = machine.apply.bind(machine);
    machine.apply = (command, index, timeMs) => {
      if (raft.leadership !== null && log.termAt(index) === raft.term) this.#checkMajority(raft, index);
      if (raft.commitIndex > this.#commitIndex) this.#onCommit(raft);
      return apply(command, index, timeMs);
    };
  }

  /** Election Safety (§5.2) and Leader Completeness (§5.4). */
  #checkLeader(raft: Raft): void {
    const known = this.#leaders.get(raft.term);
    if (known === raft.id) return;
    if (known !== undefined) this.violate('oneLeader', `term ${raft.term} has a second leader`);
    this.#leaders.set(raft.term, raft.id);
    for (const [committedIn, { index, term }] of this.#commits) {
      if (committedIn >= raft.term || index <= snapshotIndex(raft) || raft.log.termAt(index) === term)
        continue;
      const leader = `${memberName(raft)}, elected in term ${raft.term}`;
      this.violate('leaderCompleteness', `${leader}, lacks the committed entry ${index} of term ${term}`);
    }
  }

  /**
   * Checks that an entry is durable on a majority when its leader applies it. For an entry of the leader's own term,
   * that is the same turn in which it counted the replicas.
   */
  #checkMajority(leader: Raft, index: number): void {
    const { term } = leader;
    const holds = (voter: MemberId): boolean => this.#disks.get(voter)?.holds(index, term) === true;
    if (!isQuorum(electorates(configurationInForce(leader).configuration), holds))
      this.violate('majority', `entry ${index} of term ${term} is not durable on a majority`);
  }

  /** Checks a new commit index at the first node that applies it. With a commit offer, that node can be a follower. */
  #onCommit(raft: Raft): void {
    const index = raft.commitIndex;
    const term = raft.log.termAt(index);
    if (term === null) return;
    this.#commitIndex = index;
    this.#commits.set(raft.term, { index, term });
    const rival = electableWithout(index, term, this.#disks);
    if (rival === null) return;
    const name = findMember(configurationInForce(raft).configuration, rival)?.name ?? rival;
    this.violate(
      'majority',
      `after a crash, ${name} could be elected without entry ${index} of term ${term}`,
    );
  }
}
