import { createRandom, nextInteger, type Random } from '../../src/core/common/random.ts';
import type { MessageType } from '../../src/core/message.ts';
import {
  RUN_LENGTH,
  type MessageFacts,
  type TraceDetail,
  type TraceEvent,
} from '../../src/instruments/trace/events/event.ts';
import { id } from './core-cluster.ts';

/** A node's state in the model. `log[0]` is the term of entry 1. */
export interface ModelNode {
  readonly name: string;
  readonly log: number[];
  term: number;
  commitIndex: number;
  seq: number;
}

/**
 * Writes the trace of a Raft cluster from a small model that shares no code with the core or the checkers. `round`
 * always follows the rules. The other methods do as they are told, so that a test can break a rule.
 */
export class RaftRun {
  readonly events: TraceEvent[] = [];
  readonly voters: readonly ModelNode[];
  readonly learner: ModelNode;
  readonly majority: number;
  /** The highest term and commit index so far. */
  term = 0;
  commitIndex = 0;
  readonly #random: Random;

  constructor(seed: number, voters: number) {
    this.#random = createRandom(seed);
    this.voters = Array.from('ABCDEFG'.slice(0, voters), (name) => this.join(name));
    this.learner = this.join('L');
    this.majority = Math.ceil((voters + 1) / 2);
  }

  join(name: string): ModelNode {
    const node = { name, log: [], term: 0, commitIndex: 0, seq: 0 };
    this.restart(node);
    return node;
  }

  record(node: ModelNode, detail: TraceDetail): void {
    node.seq += 1;
    const { name, seq } = node;
    this.events.push({ ...detail, node: id(name), name, seq, time: this.events.length, clock: {} });
  }

  /** The node keeps its log, but may forget its commit index. */
  restart(node: ModelNode): void {
    const { log, term } = node;
    node.seq = (Math.floor(node.seq / RUN_LENGTH) + 1) * RUN_LENGTH;
    node.commitIndex = this.#draw(0, node.commitIndex);
    const last = { lastIndex: log.length, lastTerm: log.at(-1) ?? 0 };
    this.record(node, { kind: 'start', term, commitIndex: node.commitIndex, snapshotIndex: 0, ...last });
  }

  send(from: ModelNode, to: ModelNode, message: MessageType, facts: MessageFacts): void {
    this.record(from, { kind: 'send', to: id(to.name), message, facts });
    this.record(to, { kind: 'receive', from: id(from.name), message, facts, sent: from.seq, sentAt: 0 });
  }

  write(node: ModelNode): void {
    this.record(node, { kind: 'write', ms: 1, entries: 0, registers: 0 });
  }

  /** Entries with the same index and term have the same digest, unless `salt` differs. */
  append(node: ModelNode, terms: readonly number[], salt = 0): void {
    if (terms.length === 0) return;
    const first = node.log.length + 1;
    const digests = terms.map((term, offset) => 1000 * (first + offset) + term + salt);
    this.record(node, { kind: 'append', first, prevTerm: node.log.at(-1) ?? 0, terms, digests });
    for (const term of terms) node.log.push(term);
  }

  commit(node: ModelNode, to: number): void {
    if (to === node.commitIndex) return;
    this.record(node, { kind: 'commit', from: node.commitIndex, to, term: node.term });
    node.commitIndex = to;
  }

  takeRole(node: ModelNode, role: 'follower' | 'candidate' | 'leader', term: number): void {
    node.term = term;
    this.record(node, { kind: 'role', role, term });
  }

  vote(voter: ModelNode, candidate: ModelNode, term: number): void {
    this.takeRole(voter, 'follower', term);
    this.record(voter, { kind: 'vote', candidate: id(candidate.name), term, preVote: false });
    this.write(voter);
    this.send(voter, candidate, 'voteResponse', { term, granted: true });
  }

  /** The new leader records the configuration, because the trace of a restarted node does not show it otherwise. */
  elect(leader: ModelNode, supporters: readonly ModelNode[], term: number): void {
    this.takeRole(leader, 'candidate', term);
    this.write(leader);
    for (const voter of supporters) {
      this.send(leader, voter, 'voteRequest', { term });
      this.vote(voter, leader, term);
    }
    this.takeRole(leader, 'leader', term);
    const voters = this.voters.map(({ name }) => name);
    this.record(leader, { kind: 'configuration', index: 1, voters, learners: ['L'], outgoing: null });
  }

  /** Makes the follower's log equal to the leader's, and acknowledges it. */
  replicate(leader: ModelNode, follower: ModelNode, isStored = true): void {
    const { term, log } = leader;
    this.send(leader, follower, 'appendRequest', { term });
    this.takeRole(follower, 'follower', term);
    this.record(follower, { kind: 'leader', leader: id(leader.name), term });
    let common = Math.min(follower.log.length, log.length);
    while (follower.log[common - 1] !== log[common - 1]) common -= 1;
    if (common < follower.log.length) this.record(follower, { kind: 'truncate', from: common + 1 });
    follower.log.length = common;
    this.append(follower, log.slice(common));
    if (isStored) this.write(follower);
    this.send(follower, leader, 'appendResponse', { term, matchIndex: log.length });
  }

  /** Elects a leader by the rules. It appends and stores some entries, but does not send them yet. */
  nextLeader(): ModelNode {
    const [leader, ...supporters] = this.#some(this.voters, this.majority).sort(
      (a, b) => (b.log.at(-1) ?? 0) - (a.log.at(-1) ?? 0) || b.log.length - a.log.length,
    );
    if (leader === undefined) throw new Error('the cluster has no voter');
    this.term += 1;
    this.elect(leader, supporters, this.term);
    this.append(leader, Array<number>(this.#draw(1, 5)).fill(this.term));
    this.write(leader);
    return leader;
  }

  /** Draws `count` voters other than `node`. */
  others(node: ModelNode, count: number): ModelNode[] {
    return this.#some(
      this.voters.filter((voter) => voter !== node),
      count,
    );
  }

  /** Plays one term. Its entries are committed if they reach a majority, and may be overwritten otherwise. */
  round(replicas = this.#draw(1, this.voters.length)): ModelNode {
    const leader = this.nextLeader();
    const followers = [...this.others(leader, replicas - 1), ...this.#some([this.learner], this.#draw(0, 1))];
    for (const follower of followers) this.replicate(leader, follower);
    if (replicas >= this.majority) {
      this.commitIndex = leader.log.length;
      for (const node of [leader, ...this.#some(followers, this.#draw(0, followers.length))])
        this.commit(node, this.commitIndex);
      this.record(leader, { kind: 'snapshot', index: this.commitIndex, term: this.term, origin: 'taken' });
    }
    for (const node of this.#some(this.voters, this.#draw(0, 1))) this.restart(node);
    return leader;
  }

  rounds(count: number): void {
    for (let round = 0; round < count; round += 1) this.round();
  }

  #draw(min: number, max: number): number {
    return nextInteger(this.#random, min, max);
  }

  #some(nodes: readonly ModelNode[], count: number): ModelNode[] {
    const left = [...nodes];
    return Array.from({ length: count }, () => left.splice(this.#draw(0, left.length - 1), 1)).flat();
  }
}
