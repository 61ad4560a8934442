import { describe, expect, it } from 'vitest';
import { DurabilityChecker } from '../../../../../src/instruments/check/traces/durability.ts';
import { isEvidence } from '../../../../../src/instruments/trace/events/evidence.ts';
import {
  TraceInvariants,
  type TraceInvariant,
  type TraceVerdict,
} from '../../../../../src/instruments/check/traces/trace-invariants.ts';
import { id } from '../../../../support/core-cluster.ts';
import { RaftRun, type ModelNode } from '../../../../support/raft-run.ts';

const VOTERS = [2, 3, 4, 5, 6];
/** The number of terms before the first half of a violation, between its halves, and after it. */
const PLACES = [
  [0, 0, 20],
  [10, 0, 10],
  [20, 0, 0],
  [0, 30, 0],
] as const;

/** With `isSampled`, the checker gets only the events that a live view passes on. */
function verdictsOf({ events }: RaftRun, isSampled = false, kept?: number): TraceVerdict[] {
  const invariants = new TraceInvariants(isSampled, kept);
  for (const event of isSampled ? events.filter(isEvidence) : events) invariants.feed(event);
  return invariants.verdicts();
}

const violatedIn = (run: RaftRun, isSampled = false): TraceInvariant[] =>
  verdictsOf(run, isSampled).flatMap(({ invariant, verdict }) => (verdict === 'violated' ? invariant : []));

function notDurableIn({ events }: RaftRun): string[] {
  const checker = new DurabilityChecker();
  return events.flatMap((event) => checker.feed(event) ?? []).map(({ rule, text }) => `${rule}: ${text}`);
}

/** A term in which entries were committed, and the log at its end. */
interface Past {
  readonly leader: ModelNode;
  readonly term: number;
  readonly log: readonly number[];
}

/** Contradicts the past on the node `X` if `isBad` is true, and otherwise does the closest thing that is allowed. */
type Plant = (run: RaftRun, past: Past, x: ModelNode, isBad: boolean) => void;

const PLANTS: [TraceInvariant, string, Plant][] = [
  [
    'electionSafety',
    'a second leader in a term',
    (run, { term, log }, x, isBad) => {
      run.append(x, log);
      run.takeRole(x, isBad ? 'leader' : 'candidate', term);
    },
  ],
  [
    'oneVote',
    'a vote for a rival after a restart',
    (run, { leader, term }, x, isBad) => {
      run.restart(leader);
      run.record(leader, { kind: 'vote', candidate: id(x.name), term, preVote: !isBad });
    },
  ],
  [
    'logMatching',
    'another command in an entry',
    (run, { log }, x, isBad) => {
      run.append(x, log.slice(0, -1));
      run.append(x, log.slice(-1), isBad ? 1 : 0);
    },
  ],
  [
    'logMatching',
    'another entry before an entry',
    (run, { log, term }, x, isBad) => run.append(x, [...log.slice(0, -2), 999, isBad ? term : 999]),
  ],
  [
    'leaderCompleteness',
    'a leader whose log is one entry short',
    (run, { log }, x, isBad) => {
      run.append(x, isBad ? log.slice(0, -1) : log);
      run.takeRole(x, 'leader', run.term);
    },
  ],
  [
    'leaderCompleteness',
    'a leader with another entry in place of a committed one',
    (run, { log }, x, isBad) => {
      run.append(x, [...(isBad ? log.slice(0, -1) : log), 999]);
      run.takeRole(x, 'leader', run.term);
    },
  ],
  [
    'stateMachineSafety',
    'a commit of another entry',
    (run, { log }, x, isBad) => {
      run.append(x, [...log.slice(0, -1), 999]);
      run.takeRole(x, 'follower', 999);
      run.commit(x, isBad ? log.length : log.length - 1);
    },
  ],
  [
    'stateMachineSafety',
    'a truncation of a committed entry',
    (run, { log, term }, x, isBad) => {
      run.append(x, [...log, 999]);
      run.takeRole(x, 'follower', term);
      run.commit(x, log.length);
      run.record(x, { kind: 'truncate', from: isBad ? log.length : log.length + 1 });
    },
  ],
  [
    'commitMonotonic',
    'a commit index that falls',
    (run, { log, term }, x, isBad) => {
      run.append(x, log);
      run.takeRole(x, 'follower', term);
      run.commit(x, log.length);
      if (!isBad) run.restart(x);
      run.record(x, {
        kind: 'commit',
        from: 0,
        to: Math.max(log.length - 1, isBad ? 0 : x.commitIndex),
        term,
      });
    },
  ],
];

function planted(seed: number, voters: number, place: readonly number[], plant: Plant, isBad: boolean) {
  const [before = 0, between = 0, after = 0] = place;
  const run = new RaftRun(seed, voters);
  run.round(voters);
  run.rounds(before);
  const leader = run.round(run.majority);
  const past = { leader, term: run.term, log: [...leader.log] };
  // The term after the past one stays without a leader, so that `X` can lead it.
  run.term += 1;
  run.rounds(between);
  const { term } = run;
  run.term = past.term + 1;
  plant(run, past, run.join('X'), isBad);
  run.term = term;
  run.rounds(after);
  return run;
}

describe.each(VOTERS)('in a cluster of %i voters', (voters) => {
  it('correct runs satisfy every invariant and durability rule', () => {
    for (let seed = 1; seed <= 5; seed += 1) {
      const run = new RaftRun(seed, voters);
      run.rounds(40);
      const verdicts = verdictsOf(run);
      expect(verdicts.map(({ verdict, isPartial }) => isPartial ?? verdict)).toEqual(Array(6).fill('holds'));
      expect(verdictsOf(run, true)).toEqual(verdicts);
      expect(notDurableIn(run)).toEqual([]);
    }
  });

  it.each(PLANTS)('%s is violated by %s, but not by a near miss', (invariant, _, plant) => {
    for (const [seed, place] of PLACES.entries()) {
      const bad = planted(seed, voters, place, plant, true);
      const good = planted(seed, voters, place, plant, false);
      for (const isSampled of [false, true]) {
        expect(violatedIn(bad, isSampled), place.join()).toEqual([invariant]);
        expect(violatedIn(good, isSampled), place.join()).toEqual([]);
      }
    }
  });

  it('a violation that is older than the checker’s memory is found, or the verdict is partial', () => {
    const outcomes = PLANTS.flatMap(([invariant, , plant]) =>
      PLACES.map((place, seed) => {
        const verdicts = verdictsOf(planted(seed, voters, place, plant, true), false, 6);
        const { verdict, isPartial } = verdicts.find((one) => one.invariant === invariant) ?? {};
        return verdict !== 'violated' && isPartial ? 'partial' : verdict;
      }),
    );
    expect(new Set(outcomes)).toEqual(new Set(['violated', 'partial']));
  });

  it.each([0, 30])(
    'a commit after %i terms needs more than half of the voters, whatever learners store',
    (terms) => {
      for (let replicas = 1; replicas <= voters; replicas += 1) {
        const run = new RaftRun(replicas, voters);
        run.rounds(terms);
        const leader = run.nextLeader();
        run.record(leader, { kind: 'snapshot', index: leader.commitIndex, term: 1, origin: 'taken' });
        for (const node of [run.learner, ...run.others(leader, replicas - 1)]) run.replicate(leader, node);
        run.commit(leader, leader.log.length);
        const text = `commit: ${leader.name} commits entry ${leader.log.length} with ${replicas} of the ${run.majority} stored replicas that it needs`;
        expect(notDurableIn(run)).toEqual(2 * replicas > voters ? [] : [text]);
      }
    },
  );

  it.each([0, 30])('an acknowledgement or vote after %i terms must be stored first', (terms) => {
    const run = new RaftRun(1, voters);
    run.rounds(terms);
    const leader = run.nextLeader();
    const { learner } = run;
    run.replicate(leader, learner, false);
    const term = run.term + 1;
    run.takeRole(leader, 'candidate', term);
    run.send(leader, learner, 'voteRequest', { term });
    run.record(learner, { kind: 'vote', candidate: id(leader.name), term, preVote: false });
    run.send(learner, leader, 'voteResponse', { term, granted: true });
    expect(notDurableIn(run)).toEqual([
      `entry: L acknowledges entry ${leader.log.length} before it has stored it`,
      `vote: ${leader.name} sends its vote in term ${term} before it has stored it`,
      `vote: L sends its vote in term ${term} before it has stored it`,
    ]);
  });
});

it.each([2, 4, 6])('two halves of %i voters that each act as a majority violate safety', (voters) => {
  const split = (terms: readonly number[]): RaftRun => {
    const run = new RaftRun(1, voters);
    run.rounds(20);
    run.round(voters);
    for (const [half, term] of terms.entries()) {
      const [leader = run.learner, ...followers] = run.voters.filter((_, at) => at % 2 === half);
      run.elect(leader, followers, term);
      run.append(leader, [term]);
      run.write(leader);
      for (const follower of followers) run.replicate(leader, follower);
      run.commit(leader, leader.log.length);
    }
    return run;
  };
  expect(violatedIn(split([30, 30]))).toEqual(['electionSafety']);
  expect(violatedIn(split([30, 31]))).toEqual(['leaderCompleteness', 'stateMachineSafety']);
  expect(violatedIn(split([31, 30]))).toEqual(['leaderCompleteness', 'stateMachineSafety']);
  expect(notDurableIn(split([30, 31]))).toEqual(
    Array(2).fill(expect.stringContaining(`with ${voters / 2} of the ${voters / 2 + 1} stored replicas`)),
  );
});
