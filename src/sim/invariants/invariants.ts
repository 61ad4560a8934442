import type { MemberId } from '../../core/common/ids.ts';
import { electorates, findMember, isQuorum } from '../../core/raft/configuration.ts';
import type { LogEntry } from '../../core/raft/log-entry.ts';
import type { Progress } from '../../core/raft/progress.ts';
import { configurationInForce, configurationUpTo, snapshotIndex } from '../../core/raft/state.ts';
import type { SimDisk } from '../disk/disk.ts';
import { electableWithout } from './durability.ts';
import { LogMatching } from './log-matching.ts';
import { MachineInvariants } from './machine-invariants.ts';
import type { SimNode } from '../nodes/node.ts';
import { TimeInvariants } from './time-invariants.ts';
import { VoteInvariants } from './vote-invariants.ts';
import type { InvariantName } from '../common/invariant-names.ts';

export interface Violation {
  readonly invariant: string;
  readonly detail: string;
  /** The log entry or election that the violation concerns, if any. */
  readonly about?: About;
}

export type About = { readonly index: number } | { readonly term: number };

/** The last observed state of a running node. */
interface Seen {
  incarnation: number;
  term: number;
  commitIndex: number;
  checkedIndex: number;
  snapshotIndex: number;
  isLeader: boolean;
  /** For a leader: the last index that was checked for its own configuration changes. */
  configurationIndex: number;
  readonly match: Map<MemberId, { readonly progress: Progress; readonly matchIndex: number }>;
  /** The term of every entry that the node has had since it started, including compacted ones. */
  readonly terms: Map<number, number>;
}

/**
 * Checks the invariants after every step: those of Figure 3, and those that they depend on. Each check examines only
 * what has changed, so it is fast enough.
 */
export class Invariants {
  violation: Violation | null = null;
  /** Invariants that may break without a bug, because a person has added faults to the run. */
  readonly excused = new Set<string>();
  /** For committed entries before this index, only the term is remembered. */
  firstKept = 0;
  /** The leader of each term of the run (§5.2). */
  readonly #leaders = new Map<number, MemberId>();
  /**
   * The term of each committed entry, from the first node that committed it (§5.4.3). `#committedIn` has the term in
   * which that happened. A leader elected in an earlier term need not have the entry.
   */
  readonly #committed: number[] = [];
  readonly #committedIn: number[] = [];
  /** The newest term with a committed entry. */
  #committedTerm = 0;
  readonly #logs = new LogMatching();
  /** The indexes of committed configurations, in order, as far as any node has had them in force. */
  readonly #configurations: number[] = [];
  readonly #acknowledged: { readonly index: number; readonly term: number }[] = [];
  readonly #seen = new Map<MemberId, Seen>();
  readonly #disks = new Map<MemberId, SimDisk>();

  /** The invariants of all state machines and votes. */
  readonly machines = new MachineInvariants((invariant, detail) => this.violate(invariant, detail));
  readonly votes: VoteInvariants;
  readonly time = new TimeInvariants((invariant, detail) => this.violate(invariant, detail));

  constructor(private readonly nodeOf: (id: MemberId) => SimNode | undefined) {
    this.votes = new VoteInvariants(nodeOf, (...what) => this.violate(...what));
  }

  get commitIndex(): number {
    return Math.max(0, this.#committed.length - 1);
  }

  violate(invariant: InvariantName, detail: string, about?: About): void {
    if (!this.excused.has(invariant)) this.violation ??= { invariant, detail, ...(about && { about }) };
  }

  /**
   * Bounds the memory of a long run. A violation among the forgotten entries may be missed, but there are no false
   * alarms.
   */
  forgetBefore(index: number): void {
    this.firstKept = index;
    this.#logs.forgetBefore(index);
    for (const { terms } of this.#seen.values())
      for (const at of terms.keys()) if (at < index) terms.delete(at);
    this.machines.forgetBefore(index);
    this.time.forgetBefore(index);
  }

  onStart(node: SimNode): void {
    this.#disks.set(node.id, node.disk);
    this.#seen.set(node.id, {
      incarnation: node.incarnation,
      term: node.raft.term,
      commitIndex: node.raft.commitIndex,
      checkedIndex: snapshotIndex(node.raft),
      snapshotIndex: snapshotIndex(node.raft),
      isLeader: false,
      configurationIndex: 0,
      match: new Map(),
      terms: new Map(node.disk.image.entries.map(({ index, term }) => [index, term])),
    });
  }

  onTurn(node: SimNode): void {
    const seen = this.#seen.get(node.id);
    const { raft } = node;
    if (seen === undefined) return;
    if (raft.term < seen.term)
      this.violate('monotonic term', `${node.id} went from ${seen.term} to ${raft.term}`);
    seen.term = raft.term;
    const isLeader = raft.role === 'leader';
    if (isLeader && !seen.isLeader) this.#onElected(node, seen);
    seen.isLeader = isLeader;
    if (raft.commitIndex !== seen.commitIndex || seen.checkedIndex < raft.commitIndex)
      this.#onCommit(node, seen);
    this.#checkOwnLog(node);
    this.#checkReads(node);
    if (snapshotIndex(raft) !== seen.snapshotIndex) this.#onSnapshot(node, seen);
    if (isLeader) this.#checkLeader(node, seen);
    if (this.#acknowledged.length > 0) this.#checkAcknowledged();
  }

  /** Election Safety (§5.2) and Leader Completeness (§5.4). */
  #onElected(node: SimNode, seen: Seen): void {
    const { raft } = node;
    seen.match.clear();
    seen.configurationIndex = raft.log.lastIndex;
    const other = this.#leaders.get(raft.term);
    if (other !== undefined && other !== node.id)
      this.violate('election safety', `${node.id} and ${other} are both leaders in term ${raft.term}`, {
        term: raft.term,
      });
    this.#leaders.set(raft.term, node.id);
    const from = Math.max(snapshotIndex(raft) + 1, raft.log.firstIndex);
    for (let index = from; index < this.#committed.length; index += 1) {
      const term = raft.log.termAt(index);
      if (term === this.#committed[index] || (this.#committedIn[index] ?? 0) >= raft.term) continue;
      const detail = `${node.id}, elected in term ${raft.term}, lacks the committed entry ${index}`;
      this.violate(
        'leader completeness',
        `${detail} of term ${this.#committed[index]} (it has ${term === null ? 'none there' : `one of term ${term}`})`,
        { index },
      );
      return;
    }
  }

  /** State Machine Safety (§5.4.3). The commit index never decreases. Committed entries are durable. */
  #onCommit(node: SimNode, seen: Seen): void {
    const { raft } = node;
    if (raft.commitIndex < seen.commitIndex) {
      const detail = `${node.id} went from ${seen.commitIndex} to ${raft.commitIndex}`;
      this.violate('monotonic commit index', detail, { index: seen.commitIndex });
    }
    seen.commitIndex = raft.commitIndex;
    const isFirst = raft.commitIndex >= this.#committed.length;
    for (let index = seen.checkedIndex + 1; index <= raft.commitIndex; index += 1) {
      const term = raft.log.termAt(index) ?? seen.terms.get(index);
      if (term === undefined) continue; // The entry arrived in a snapshot.
      this.#committed[index] ??= term;
      this.#committedIn[index] ??= raft.term;
      this.#committedTerm = Math.max(this.#committedTerm, term);
      if (this.#committed[index] === term) continue;
      const detail = `${node.id} has committed entry ${index} of term ${term}`;
      this.violate(
        'state machine safety',
        `${detail}, but another node committed one of term ${this.#committed[index]}`,
        { index },
      );
    }
    seen.checkedIndex = Math.max(seen.checkedIndex, raft.commitIndex);
    this.#checkConfiguration(node);
    const isLeading = raft.role === 'leader' && seen.isLeader;
    // Check followers too, because a commit offer lets a follower commit an entry before its leader.
    if (isFirst && (isLeading || raft.role === 'follower')) this.#checkDurable(node);
    if (!isLeading) return;
    const term = raft.log.termAt(raft.commitIndex);
    if (term !== null && term !== raft.term)
      this.violate(
        'commits its own term',
        `${node.id}, the leader in term ${raft.term}, commits an entry of term ${term} (§5.4.2)`,
        { index: raft.commitIndex },
      );
  }

  /**
   * A snapshot replaces the entries up to its last one (§7), so it has that entry's term. With a later term, a node
   * that restarts from it would look more up-to-date than it is.
   */
  #onSnapshot({ id, raft }: SimNode, seen: Seen): void {
    const { index = 0, term = 0, timeMs = 0 } = raft.snapshot?.metadata ?? {};
    if (index < seen.snapshotIndex)
      this.violate('monotonic snapshot index', `${id} went from ${seen.snapshotIndex} to ${index}`);
    seen.snapshotIndex = index;
    const committed = this.#committed[index] ?? term;
    if (committed !== term) {
      const detail = `${id} has a snapshot at entry ${index} with term ${term}`;
      this.violate(
        'a snapshot has the term of its last entry',
        `${detail}, but that entry has term ${committed}`,
      );
    }
    const expectedMs = this.machines.timeAt(index);
    if (expectedMs === null || timeMs === expectedMs) return;
    const detail = `${id} has a snapshot at entry ${index} with time ${timeMs}`;
    this.violate('a snapshot has the log time of its last command', `${detail}, not ${expectedMs}`);
  }

  /** The entries that a node regards as durable are on its disk. A leader relies on that when it counts itself. */
  #checkOwnLog({ id, raft, disk }: SimNode): void {
    const { log } = raft;
    const index = raft.disk.durableIndex;
    const term = log.termAt(index);
    const isDurable = index <= log.lastIndex && (term === null || disk.holds(index, term));
    if (!isDurable)
      this.violate(
        'own log is durable',
        `${id} considers entry ${index} durable, but does not have it on disk`,
      );
  }

  /**
   * Checks that no read waits for an uncommitted entry from an earlier term. A later leader may lack that entry, so the
   * read could wait forever.
   */
  #checkReads({ id, raft }: SimNode): void {
    for (const { readIndex, term } of raft.reads.confirmed) {
      if (term >= raft.term || readIndex <= this.commitIndex) continue;
      const detail = `${id} waits in term ${raft.term} for the uncommitted entry ${readIndex} of term ${term}`;
      this.violate('reads wait for no lost entry', detail);
    }
  }

  #checkDurable({ id, raft }: SimNode): void {
    const { commitIndex } = raft;
    const term = raft.log.termAt(commitIndex);
    if (term === null) return;
    // For a follower, use the configuration at the commit index, because its commit offer may predate its latest one.
    const { configuration } =
      raft.role === 'leader' ? configurationInForce(raft) : configurationUpTo(raft, commitIndex);
    const holds = (member: MemberId): boolean => this.nodeOf(member)?.disk.holds(commitIndex, term) === true;
    const hasMajority = isQuorum(electorates(configuration), holds);
    const rival = hasMajority ? electableWithout(commitIndex, term, this.#disks) : null;
    if (hasMajority && rival === null) return;
    const why =
      rival === null
        ? 'which no majority has on disk'
        : `but ${rival} could be elected without it after a crash`;
    const detail = `${id} has committed entry ${commitIndex} of term ${term}`;
    this.violate('committed is durable on a majority', `${detail}, ${why}`, {
      index: commitIndex,
    });
  }

  #checkLeader(node: SimNode, seen: Seen): void {
    const { raft } = node;
    this.#checkOwnChanges(node, seen);
    this.#checkReadIndex(node);
    const { index, configuration } = configurationInForce(raft);
    if (index <= raft.commitIndex && findMember(configuration, node.id) === null)
      this.violate(
        'a removed leader steps down',
        `${node.id} is still the leader, although entry ${index} removed it`,
      );
    for (const [id, progress] of raft.leadership?.progress ?? []) {
      this.#checkWindow(node, id, progress);
      const known = seen.match.get(id);
      // A member that left and returned starts with new progress.
      const before = known?.progress === progress ? known.matchIndex : 0;
      if (progress.matchIndex === before) continue;
      seen.match.set(id, { progress, matchIndex: progress.matchIndex });
      if (progress.matchIndex < before)
        this.violate(
          'monotonic match index',
          `${id} at ${node.id} went from ${before} to ${progress.matchIndex}`,
        );
      const follower = this.nodeOf(id);
      const term = raft.log.termAt(progress.matchIndex);
      if (term === null || follower?.raft.term !== raft.term) continue;
      if (follower.disk.holds(progress.matchIndex, term)) continue;
      const detail = `${id} has acknowledged entry ${progress.matchIndex} to ${node.id}`;
      this.violate('acknowledged is durable', `${detail} but does not have it on disk`, {
        index: progress.matchIndex,
      });
    }
  }

  /**
   * Checks that a read at this leader would not be stale. A commit offer lets a follower commit before the leader
   * knows, and real client reads rarely fall in that short window.
   */
  #checkReadIndex({ id, raft }: SimNode): void {
    const index = this.commitIndex;
    const readIndex = raft.rules.readIndex(raft.commitIndex, raft.leadership?.offeredIndex ?? 0);
    if (readIndex >= index || this.#committedIn[index] !== raft.term) return;
    const detail = `${id} would answer a read at entry ${readIndex}`;
    this.violate('reads are not stale', `${detail}, but entry ${index} is committed`, { index });
  }

  /** The leader counts exactly the bytes of the appends in flight, and stays within its limit of them. */
  #checkWindow({ id: leader, raft }: SimNode, id: MemberId, { inflight, inflightBytes }: Progress): void {
    let bytes = 0;
    for (const append of inflight) bytes += append.bytes;
    if (bytes === inflightBytes && inflight.length <= raft.options.maxInflightAppends) return;
    const detail = `${leader} counts ${inflightBytes} bytes in ${inflight.length} appends to ${id}`;
    this.violate('window of appends', `${detail}, but they contain ${bytes} bytes`);
  }

  /**
   * Dissertation §4.1 and its erratum: only one configuration change at a time, and none before an entry of the
   * leader's own term is committed.
   */
  #checkOwnChanges({ id, raft }: SimNode, seen: Seen): void {
    const { index } = configurationInForce(raft);
    if (index <= seen.configurationIndex) return;
    seen.configurationIndex = index;
    if (raft.log.termAt(index) === raft.term && this.#committedTerm < raft.term)
      this.violate('no change before an own commit', `${id} changed the configuration in entry ${index}`);
    const before = raft.configurations.at(-2)?.index ?? 0;
    if (raft.log.termAt(index) === raft.term && before > raft.commitIndex)
      this.violate(
        'one change at a time',
        `${id} changed the configuration in entry ${index}, before entry ${before} was committed`,
      );
  }

  /** All nodes that have committed up to the same entry have the same configuration there. */
  #checkConfiguration({ id, raft }: SimNode): void {
    const { index: own } = configurationUpTo(raft, raft.commitIndex);
    if (own > (this.#configurations.at(-1) ?? 0)) this.#configurations.push(own);
    const expected = this.#configurations.findLast((index) => index <= raft.commitIndex) ?? own;
    if (own >= expected) return;
    const detail = `${id} uses the configuration from entry ${own} at commit index ${raft.commitIndex}`;
    this.violate('one configuration', `${detail}, but the newest committed one is in entry ${expected}`);
  }

  /**
   * ReadIndex (dissertation §6.4): a read sees everything that was committed on any node when the read was called.
   */
  onRead(node: SimNode, committedBefore: number): void {
    const { appliedIndex } = node.raft;
    if (appliedIndex >= committedBefore) return;
    const detail = `${node.id} answered at entry ${appliedIndex}`;
    this.violate(
      'reads are not stale',
      `${detail}, but entry ${committedBefore} was committed before the read began`,
      { index: committedBefore },
    );
  }

  onAppend(node: SimNode, entry: LogEntry, prevTerm: number): void {
    this.#seen.get(node.id)?.terms.set(entry.index, entry.term);
    const difference = this.#logs.add(entry, prevTerm);
    if (difference !== null) this.violate('log matching', `${node.id} ${difference}`, { index: entry.index });
  }

  onTruncated(node: SimNode, from: number): void {
    const terms = this.#seen.get(node.id)?.terms;
    for (const index of terms?.keys() ?? []) if (index >= from) terms?.delete(index);
  }

  /** Called when a node discards its log and continues from the snapshot at `index`. */
  onReset(node: SimNode, index: number): void {
    const seen = this.#seen.get(node.id);
    if (seen === undefined) return;
    seen.terms.clear();
    seen.checkedIndex = Math.max(seen.checkedIndex, index);
  }

  /** Leader Append-Only (§5.3). */
  onTruncate(node: SimNode, from: number): void {
    if (node.raft.role === 'leader')
      this.violate(
        'leader append-only',
        `${node.id} truncates its log from entry ${from} while it is the leader`,
      );
  }

  /** A client was told that its write is entry (`index`, `term`). This is checked at the end of the turn. */
  onAcknowledged(index: number, term: number): void {
    this.#acknowledged.push({ index, term });
  }

  #checkAcknowledged(): void {
    for (const { index, term } of this.#acknowledged.splice(0)) {
      if (this.#committed[index] === term) continue;
      this.violate(
        'acknowledged is committed',
        `entry ${index} of term ${term} is acknowledged but not committed`,
      );
    }
  }
}
