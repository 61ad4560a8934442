import { expect } from 'vitest';
import type { MemberId } from '../../src/core/common/ids.ts';
import type { Configuration } from '../../src/core/raft/log-entry.ts';
import type { Operation, OperationResult } from '../../src/core/raft/message.ts';
import { createProgress, type Progress } from '../../src/core/raft/progress.ts';
import { becomeFollower, configurationInForce, createRaft, type Raft } from '../../src/core/raft/state.ts';
import type { VotingPolicy } from '../../src/core/session/voting.ts';
import type { TabAnnouncement } from '../../src/rooms/library/contract/room-contract.ts';
import { Roster } from '../../src/rooms/library/worker/voters/roster.ts';
import type { PlacerDeps } from '../../src/rooms/library/worker/voters/vote-placer.ts';
import type { Request } from '../../src/node/session/session.ts';
import type { Timeout } from '../../src/shared/base/deadline.ts';
import { configuration, id, logOf, nameOf, options } from './core-cluster.ts';
import { settled } from './held-storage.ts';
import { ManualClock } from './manual-clock.ts';

export const STAYS: TabAnnouncement = { wish: 'stay', ageMs: 0, stored: [], closed: [] };

export const ids = (names: string): MemberId[] => Array.from(names, id);

/** Shows a promise's result without waiting for it. */
export function watch<T>(promise: Promise<T>): { result: T | 'pending' } {
  const watched: { result: T | 'pending' } = { result: 'pending' };
  void promise.then((result) => (watched.result = result));
  return watched;
}

/**
 * The node A, as the code that moves votes sees it. Raft does not run: the test sets its state, and answers requests. At
 * first, all members are caught up, have their own browsers, and stay. The election timeout is 500 to 1000 ms.
 */
export class VotingNode implements PlacerDeps {
  readonly clock = new ManualClock();
  readonly raft: Raft;
  readonly roster = new Roster(id('A'), this.clock);
  readonly requests: { operation: Operation; timeout: Timeout; onResult: Parameters<Request>[2] }[] = [];
  readonly pings: { name: string; timeoutMs: number; answer: (roundTripMs: number | null) => void }[] = [];
  readonly roundTripsMs = new Map<string, number>();
  /** The names of the members that answer no pings. */
  unreachable = '';
  /** The names of the members that do not keep up with the writes. */
  lagging = '';
  quorum: VotingPolicy['quorum'] = 'fixed';
  holdsWrites = false;
  readonly driver = { isBetweenTurns: true };
  readonly keepers = { list: (): MemberId[] => [], store: (): void => undefined, listsStaleCopy: false };
  readonly admission = {
    keepsUp: (member: MemberId) => !this.lagging.includes(nameOf(member)),
    setHeld: (isHeld: boolean) => void (this.holdsWrites = isHeld),
  };
  readonly pinger = {
    isReachable: (member: MemberId) => !`A${this.unreachable}`.includes(nameOf(member)),
    silentMs: (): number | null => 0,
    roundTripMs: (member: MemberId) => this.roundTripsMs.get(nameOf(member)) ?? null,
    typicalMs: (member: MemberId) => this.roundTripsMs.get(nameOf(member)) ?? 0,
    ping: (member: MemberId, timeoutMs: number) =>
      new Promise<number | null>((answer) => this.pings.push({ name: nameOf(member), timeoutMs, answer })),
  };
  readonly request: Request = (operation, timeout, onResult) =>
    this.requests.push({ operation, timeout, onResult });
  readonly policy = (): VotingPolicy => ({ quorum: this.quorum, voters: 3 });

  constructor(voters: string, learners = '', leader: string | null = 'A') {
    const hardState = { term: 1, votedFor: null, commitIndex: 1 };
    const entries = logOf(configuration(voters, learners));
    this.raft = createRaft(options('A'), { hardState, snapshot: null, entries });
    this.raft.appliedIndex = 1;
    this.raft.ticks = 1000;
    for (const name of voters + learners) this.announce(name);
    this.setLeader(leader);
  }

  get operations(): Operation[] {
    return this.requests.map(({ operation }) => operation);
  }

  /** Answers the latest request. */
  answer(outcome: OperationResult['outcome']): void {
    const { onResult } = this.requests.at(-1) ?? expect.unreachable('there is no request');
    if (outcome === 'ok') onResult({ outcome, index: 1, term: 1, value: new Uint8Array() });
    else onResult({ outcome, code: 'timed-out', reason: '' });
  }

  announce(name: string, changes: Partial<TabAnnouncement> = {}): void {
    this.roster.onAnnouncement(id(name), 'page', { ...STAYS, ...changes });
  }

  setLeader(name: string | null): void {
    const { raft } = this;
    becomeFollower(raft, raft.term, name === null ? null : id(name));
    if (name !== 'A') return;
    const caughtUp = (): Progress => ({
      ...createProgress(2, 0),
      state: 'replicate',
      matchIndex: 1,
      isCaughtUp: true,
      heardAtTick: raft.ticks,
    });
    const others = configurationInForce(raft).configuration.members.filter((member) => member.name !== 'A');
    raft.role = 'leader';
    raft.leadership = {
      progress: new Map(others.map((member) => [member.id, caughtUp()])),
      electedAtTick: 0,
      promotedOnRequest: false,
      readRound: 0,
      confirmedRound: 0,
      roundReadIndex: 0,
      roundReads: new Map(),
      waitingReads: new Map(),
      heldReads: new Map(),
      unoffered: new Map(),
      offeredIndex: 0,
      offerRounds: 0,
    };
  }

  progressOf(name: string): Progress {
    return this.raft.leadership?.progress.get(id(name)) ?? expect.unreachable(`A does not lead ${name}`);
  }

  setSilence(name: string, ms: number): void {
    this.progressOf(name).heardAtTick = this.raft.ticks - ms / this.raft.options.tickMs;
  }

  /** Appends an entry that no other member has. */
  append(): void {
    const { log, term } = this.raft;
    log.append({ index: log.lastIndex + 1, term, payload: { kind: 'noop' } });
  }

  /** Appends a configuration, without committing it. */
  reconfigure(voters: string, learners = '', outgoing?: Configuration): void {
    this.append();
    this.raft.configurations.push({
      index: this.raft.log.lastIndex,
      configuration: { ...configuration(voters, learners), outgoing: outgoing?.members ?? null },
    });
  }

  commit(): void {
    this.raft.commitIndex = this.raft.log.lastIndex;
    this.raft.appliedIndex = this.raft.log.lastIndex;
  }

  /** Advances the clock in steps, between which promises settle. */
  async pass(ms: number, stepMs = 10): Promise<void> {
    await settled();
    for (let leftMs = ms; leftMs > 0; leftMs -= stepMs) {
      this.clock.advance(Math.min(leftMs, stepMs));
      await settled();
    }
  }
}
