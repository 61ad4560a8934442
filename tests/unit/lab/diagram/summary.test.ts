import { expect, test } from 'vitest';
import type { Algorithm, FaultRule } from '../../../../src/lab/model/api.ts';
import { faultOf } from '../../../../src/lab/diagram/findings/link-faults.ts';
import { summaryOf } from '../../../../src/lab/diagram/findings/summary.ts';
import { faultsOfLink } from '../../../../src/lab/texts/stage.ts';
import { Moments } from '../../../../src/lab/playback/moments.ts';
import { isRecoveryNews, sentenceFor } from '../../../../src/lab/diagram/stage/top.ts';
import { both, drawn, logOf, momentWith, type Member } from './support.ts';

function sentence(
  members: Record<string, Member>,
  rules: FaultRule[] = [],
  seats = 3,
  algorithm: Algorithm = 'raft',
): string {
  const cluster = drawn(momentWith(members, rules));
  const summary = summaryOf({ ...cluster, seats, algorithm });
  const { head, tail } = sentenceFor(summary, cluster.figures, 'A', true);
  return `${head} ${tail}`;
}

const leader = { role: 'leader' } as const;
const crashed = { state: 'stopped' } as const;
const back = { restored: { entries: 3, registers: 0 } };
const healthy = { A: leader, B: {}, C: {} };
const x = (value: string) => ({ copy: { key: 'x', value } });

test.each<[string, Record<string, Member>, FaultRule[]?]>([
  ['A is the only member. Three tabs can survive a failure.', { A: leader }],
  ['A is the leader. Only the leader votes until a third tab joins.', { A: leader, B: { kind: 'learner' } }],
  ['A is the leader. All three replicas agree.', healthy],
  ['A is the leader. All three replicas agree.', { ...healthy, B: back }],
  [
    'All members recovered their data. B is the leader. All three replicas agree.',
    { A: back, B: { ...back, ...leader }, C: back },
  ],
  [
    'A recovered its data. B and C are offline. This tab needs B or C to write.',
    { A: back, B: { state: 'gone' }, C: { state: 'gone' } },
  ],
  [
    'B and C have crashed. There is no leader. Writes need two of three voters. D and E are non-voting learners.',
    { A: {}, B: crashed, C: crashed, D: { kind: 'learner' }, E: { kind: 'learner' } },
  ],
  ['A is the leader. Both replicas agree.', { A: leader, B: {} }],
  ['A is the leader. Some replicas are behind.', { ...healthy, C: { log: logOf(2) } }],
  ['A is the leader. Some replicas are behind.', { ...healthy, C: { log: logOf(3, { commitIndex: 2 }) } }],
  ['A is the leader. The replicas differ.', { A: { ...leader, ...x('1') }, B: x('1'), C: x('2') }],
  ['A is the leader. The replicas differ.', { A: leader, B: x('1'), C: x('2') }],
  [
    'A is the leader. All three replicas agree.',
    { A: { ...leader, ...x('1') }, B: {}, C: { copy: { key: 'y', value: '2' } } },
  ],
  [
    'D has crashed. A is the leader. A majority can write.',
    { ...healthy, D: { ...crashed, kind: 'learner' } },
  ],
  [
    'A has crashed. C is the leader. Two of three can still write.',
    { A: { ...leader, ...crashed }, B: {}, C: leader },
  ],
  [
    'A has crashed. There is no leader. Writes wait until a majority elects a leader.',
    { A: { ...leader, ...crashed }, B: {}, C: {} },
  ],
  [
    'A is paused. B is requesting votes. Writes wait until a majority elects a leader.',
    { A: { ...leader, state: 'paused' }, B: { role: 'candidate' }, C: {} },
  ],
  [
    'B and C have crashed. Leader A has no quorum. Writes need two of three voters.',
    { A: leader, B: crashed, C: crashed },
  ],
  [
    'B has crashed. C is offline. Leader A has no quorum. Writes need two of three voters.',
    { A: leader, B: crashed, C: { state: 'gone' } },
  ],
  ['A has crashed. There is no leader. Writes are blocked.', { A: crashed }],
  [
    'Four members are offline. This tab needs two more voters to write.',
    { A: {}, B: { state: 'asleep' }, C: { state: 'gone' }, D: { state: 'gone' }, E: { state: 'gone' } },
  ],
  [
    'A is cut off. Leader A has no quorum. Writes wait until a majority elects a leader.',
    healthy,
    both('A', 'BC'),
  ],
  [
    'A has crashed. C is cut off. There is no leader. Writes need two of three voters.',
    { A: crashed, B: {}, C: {} },
    [
      { id: 'isolate:C:out', kind: 'drop', from: 'C' },
      { id: 'isolate:C:in', kind: 'drop', to: 'C' },
    ],
  ],
  [
    'A is cut off. B and A claim leadership. Two of three can still write.',
    { A: leader, B: { ...leader, term: 3 }, C: { term: 3 } },
    both('A', 'BC'),
  ],
  [
    'Leader A has no quorum. Writes wait until a majority elects a leader.',
    { A: leader, B: { term: 3 }, C: { term: 3 } },
  ],
  [
    'A, B and C are cut off. Leader A has no quorum. Writes need two of three voters.',
    healthy,
    [{ id: 'all', kind: 'drop' }],
  ],
  ['The link A–B is cut. A is the leader. Two of three can still write.', healthy, both('A', 'B')],
  ['The link B–C is cut. A is the leader. All three replicas agree.', healthy, both('B', 'C')],
  [
    'C has crashed. The link A–B is cut. Leader A has no quorum. Writes need two of three voters.',
    { ...healthy, C: crashed },
    both('A', 'B'),
  ],
  [
    'The link A–B is faulty. A is the leader. Two of three can still write.',
    healthy,
    [{ id: 'back', kind: 'drop', from: 'B', to: 'A' }],
  ],
  [
    'Two links are slow. A is the leader. All three replicas agree.',
    healthy,
    both('A', 'BC', { kind: 'delay', delayMs: [9, 9] }),
  ],
  [
    'The link A–B is lossy. A is the leader. All three replicas agree.',
    healthy,
    both('A', 'B', { kind: 'drop', probability: 0.3 }),
  ],
  [
    'The link A–B is faulty. A is the leader. Two of three can still write.',
    healthy,
    both('A', 'B', { kind: 'hold' }),
  ],
  [
    'Two links are faulty. Leader A has no quorum. Writes need two of three voters.',
    healthy,
    both('A', 'BC', { kind: 'drop', messages: ['appendRequest'] }),
  ],
])('the diagram summary reads: %s', (expected, members, rules) => {
  expect(sentence(members, rules)).toBe(expected);
});

test('the summary does not suggest opening another tab if the cluster is at its target size', () => {
  expect(sentence({ A: leader }, [], 1)).toBe('A is the only member. It is the only replica.');
  expect(sentence({ A: leader }, [], 2)).toBe('A is the only member. Open another tab to add a replica.');
});

test.each<[string, Record<string, Member>]>([
  ['The nodes run your algorithm. Three of its three voters are up.', { A: back, B: back, C: back }],
  [
    'The nodes run your algorithm. Its only voter is up. B is a non-voting learner.',
    { A: leader, B: { kind: 'learner' } },
  ],
  ['A has crashed. The nodes run your algorithm. Its only voter is down.', { A: crashed }],
  [
    'B and C are offline. The nodes run your algorithm. One of its three voters is up.',
    { A: back, B: { state: 'gone' }, C: { state: 'gone' } },
  ],
])('the summary claims nothing about a module’s quorums or recovery: %s', (said, members) => {
  expect(sentence(members, [], 3, 'custom')).toBe(said);
});

test('ABD needs a majority, and no leader', () => {
  const abd = (members: Record<string, Member>): string => sentence(members, [], 3, 'abd');
  expect(abd({ A: {}, B: {}, C: {} })).toBe('ABD needs no leader. Any majority can read and write.');
  expect(abd({ A: crashed, B: {}, C: {} })).toBe(
    'A has crashed. ABD needs no leader. Two of three can still write.',
  );
  expect(abd({ A: crashed, B: crashed, C: {} })).toMatch(/Writes need two of three voters\.$/);
});

test.each<[string, FaultRule[]]>([
  ['', both('A', 'C')],
  ['cut', both('A', 'B')],
  ['cut B→A', [{ id: 'x', kind: 'drop', from: 'B' }]],
  ['held', both('A', 'B', { kind: 'hold' })],
  ['shuffled', both('A', 'B', { kind: 'reorder' })],
  [
    'slow: 500 ms',
    [
      ...both('A', 'B', { kind: 'delay', delayMs: [300, 600] }),
      { id: 'x', kind: 'delay', delayMs: [50, 50] },
    ],
  ],
  [
    '75% loss',
    [...both('A', 'B', { kind: 'drop', probability: 0.5 }), { id: 'x', kind: 'drop', probability: 0.5 }],
  ],
  ['no entries A→B', [{ id: 'x', kind: 'drop', from: 'A', messages: ['appendRequest'] }]],
  ['filtered', both('A', 'B', { kind: 'drop', messages: ['appendRequest', 'timeoutNow'] })],
  [
    'cut A→B\nheld B→A',
    [
      { id: 'x', kind: 'drop', from: 'A' },
      { id: 'y', kind: 'hold' },
    ],
  ],
])('the link between A and B says %j', (expected, rules) => {
  expect(faultsOfLink(['A', 'B'], faultOf(rules, 'A', 'B'), faultOf(rules, 'B', 'A'))).toBe(expected);
});

test('a recovery is news for eight seconds after the page has seen the last member return', () => {
  const allBack = { A: back, B: { ...back, ...leader }, C: back };
  const moments = new Moments();
  moments.add({ ...momentWith(allBack), at: 0 });
  moments.add({ ...momentWith({ ...allBack, C: { ...back, ...crashed, role: 'stopped' } }), at: 20_000 });
  moments.add({ ...momentWith(allBack), at: 30_000 });
  const times = [0, 7999, 8000, 30_000, 37_999, 38_000];
  expect(times.filter((at) => isRecoveryNews(moments, at, 3))).toEqual([0, 7999, 30_000, 37_999]);
  expect(isRecoveryNews(null, 0, 3)).toBe(false);

  const cluster = drawn(momentWith(allBack));
  const summary = summaryOf({ ...cluster, seats: 3, algorithm: 'raft' });
  expect(sentenceFor(summary, cluster.figures, 'A', false).head).toBe('B is the leader.');
});
