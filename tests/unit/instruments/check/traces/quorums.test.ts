import { expect, it } from 'vitest';
import { DurabilityChecker } from '../../../../../src/instruments/check/traces/durability.ts';
import type { TraceDetail, TraceEvent } from '../../../../../src/instruments/trace/events/event.ts';
import { RaftRun } from '../../../../support/raft-run.ts';

const configuration = (index: number, voters: string, outgoing?: string): TraceDetail => ({
  kind: 'configuration',
  index,
  voters: Array.from(voters),
  learners: ['L'],
  outgoing: outgoing === undefined ? null : Array.from(outgoing),
});

/** A records `before`, is elected, and commits entry 5 once it and the `followers` have stored it. */
function commitWith(before: readonly TraceDetail[], followers: string): TraceEvent[] {
  const run = new RaftRun(1, 0);
  const leader = run.join('A');
  for (const detail of before) run.record(leader, detail);
  run.takeRole(leader, 'leader', 2);
  run.append(leader, [2, 2, 2, 2, 2]);
  run.write(leader);
  for (const name of followers) run.replicate(leader, name === 'L' ? run.learner : run.join(name));
  run.commit(leader, 5);
  return run.events;
}

/** Returns a text such as "1 of the 2" if the checker rejects the commit. */
function lackIn(events: readonly TraceEvent[]): string | undefined {
  const checker = new DurabilityChecker();
  const [violation] = events.flatMap((event) => checker.feed(event) ?? []);
  return violation?.text.replace(/.* with (.*) stored .*/, '$1');
}

it.each([
  ['ABCD', 'ABE'],
  ['AB', 'CD'],
  ['BCDE', 'A'],
  ['ABCDE', 'AB'],
  ['BC', undefined],
])('a commit needs more than half of the voters %s, and of the outgoing voters %s', (voters, outgoing) => {
  const others = [...new Set(`${voters}${outgoing ?? ''}L`.replaceAll('A', ''))];
  for (let bits = 0; bits < 2 ** others.length; bits += 1) {
    const followers = others.filter((_, at) => (bits >> at) % 2 === 1).join('');
    const isQuorum = [voters, outgoing ?? voters].every(
      (set) => 2 * Array.from(set).filter((name) => `A${followers}`.includes(name)).length > set.length,
    );
    const lack = lackIn(commitWith([configuration(1, voters, outgoing)], followers));
    expect(lack === undefined, followers).toBe(isQuorum);
  }
});

const FOUR = configuration(1, 'ABCD');

it.each<[string, TraceDetail[], string | undefined]>([
  ['the last one up to the entry', [configuration(1, 'AB'), configuration(5, 'ABCD')], '2 of the 3'],
  ['a later one', [FOUR, configuration(6, 'AB')], undefined],
  ['the one before a later one', [configuration(1, 'AB'), configuration(6, 'ABCD')], undefined],
  ['an unknown one before a later one', [configuration(6, 'ABCD')], undefined],
  [
    'one that a truncation has restored',
    [FOUR, configuration(2, 'AB'), { kind: 'truncate', from: 2 }],
    '2 of the 3',
  ],
  ['that of a snapshot that has replaced a later one', [configuration(2, 'AB'), FOUR], '2 of the 3'],
  [
    'that of an installed snapshot',
    [FOUR, { kind: 'snapshot', index: 1, term: 1, origin: 'installed' }],
    '2 of the 3',
  ],
])('the configuration of a commit can be %s', (_, before, lack) => {
  expect(lackIn(commitWith(before, 'B'))).toBe(lack);
});

it.each<[string, (event: TraceEvent) => TraceEvent | []]>([
  ['its trace is missing', (event) => (event.name === 'L' ? [] : event)],
  [
    'its trace ends before its response',
    (event) => (event.name === 'L' && event.kind === 'send' ? [] : event),
  ],
  ['its response has no stamp', (event) => (event.kind === 'receive' ? { ...event, sent: null } : event)],
  [
    'it has a name that the configuration lacks',
    (event) => (event.name === 'L' ? { ...event, name: 'M' } : event),
  ],
])('a learner may be a voter if %s', (_, change) => {
  const events = commitWith([FOUR], 'BL');
  expect(lackIn(events)).toBe('2 of the 3');
  expect(lackIn(events.flatMap(change))).toBeUndefined();
});

it('a leader without a name counts as a voter, and is reported by its id', () => {
  const checker = new DurabilityChecker();
  const events = commitWith([FOUR], '').map((event) => ({ ...event, name: null }));
  expect(events.flatMap((event) => checker.feed(event)?.text ?? [])).toEqual([
    `${events.at(-1)?.node} commits entry 5 with 1 of the 3 stored replicas that it needs`,
  ]);
});
