import { expect, it } from 'vitest';
import { timeoutsFor } from '../../../../src/core/raft/pace.ts';
import { CoreCluster, options } from '../../../support/core-cluster.ts';

it.each([
  [0, [20, 40]],
  [125, [20, 40]],
  [200, [32, 52]],
  [600, [96, 144]],
  [60_000, [240, 360]],
])('a round trip of %i ms gives election timeouts of %j ticks', (ms, range) => {
  expect(timeoutsFor(options('A', { electionTimeoutTicks: [20, 40] }), ms)).toEqual(range);
});

it('a slow network keeps its leader through a stall, and a fast one elects another', () => {
  const cluster = CoreCluster.of('ABC');
  const measure = (ms: number): void => {
    for (const name of 'ABC') cluster.input(name, { type: 'roundTrip', ms });
  };
  cluster.elect('A');
  measure(600);
  cluster.isolate('A');
  cluster.tick(90);
  expect(Array.from('ABC', (name) => cluster.raft(name).leader)).toEqual(Array(3).fill(cluster.raft('A').id));
  cluster.heal();
  cluster.tick(2);
  measure(1);
  cluster.isolate('A');
  cluster.tick(60);
  expect(cluster.raft('A').role).not.toBe('leader');
  expect([cluster.raft('B').role, cluster.raft('C').role]).toContain('leader');
});
