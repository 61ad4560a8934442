import { expect, it } from 'vitest';
import { RULES } from '../../../../src/core/raft/rules.ts';
import { command, configuration, CoreCluster, id, logOf, nameOf } from '../../../support/core-cluster.ts';

const RULES_OF_0_7_0 = { ...RULES, termOfVersionOnlySnapshot: (lastTerm: number) => lastTerm };

it.each([
  ['neither side', ''],
  ['the leader', 'A'],
  ['the receiver', 'D'],
])('a version-only snapshot commits nothing if %s follows the rules of 0.7.0', (_, older) => {
  const cluster = new CoreCluster();
  const stored = {
    hardState: { term: 1, votedFor: null, commitIndex: 0 },
    entries: logOf(configuration('ABC', 'D')),
  };
  for (const name of 'ABCD') cluster.add(name, stored, { level: 2 });
  for (const name of older) Object.assign(cluster.raft(name), { rules: RULES_OF_0_7_0 });
  cluster.elect('A');
  for (const name of 'BCD') cluster.input('A', { type: 'level', member: id(name), level: 2 });
  cluster.tick(5);

  // Only the learner D gets A's next entry, so it is not committed.
  cluster.isolate('A', 'D');
  cluster.request('A', command(7));
  cluster.settle();
  const index = cluster.raft('A').log.lastIndex;
  // An outdated announcement makes A take D for an older release.
  cluster.input('A', { type: 'level', member: id('D'), level: 1 });
  cluster.settle();

  // A is gone, and B commits another entry at that index.
  cluster.isLost = ({ from, to }) => [from, to].map(nameOf).includes('A');
  cluster.elect('B');
  cluster.request('B', command(8));
  cluster.tick(10, 'B', 'C', 'D');

  const appliedBy = (name: string) => cluster.node(name).applied.filter((entry) => entry.index >= index);
  expect(appliedBy('D')).toEqual(appliedBy('B'));
});
