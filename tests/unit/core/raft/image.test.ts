import { expect, it } from 'vitest';
import { raftImage, raftOf } from '../../../../src/core/raft/image.ts';
import { CoreCluster } from '../../../support/core-cluster.ts';

it('a server continues from its image, and the two share no mutable state', () => {
  const cluster = new CoreCluster();
  cluster.add('A');
  const raft = cluster.raft('A');
  const image = raftImage(raft);
  const copy = raftOf(image, raft.rules);
  expect(copy).toEqual(raft);
  raft.election.elapsedTicks = 1;
  copy.election.elapsedTicks = 2;
  expect(image.election.elapsedTicks).toBe(0);
});
