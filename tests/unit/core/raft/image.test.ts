import { expect, it } from 'vitest';
import { raftImage, raftOf } from '../../../../src/core/raft/image.ts';
import { CoreCluster } from '../../../support/core-cluster.ts';

it.each([
  'levels',
  'memberLevels',
  'suppliers',
  'parent',
  'children',
  'failedSnapshotIndex',
  'snapshotSequence',
  'hurry',
  'offer',
  'timeoutTicks',
] as const)('an image of an earlier release gets the `%s` of a new server', (field) => {
  const cluster = new CoreCluster();
  cluster.add('A');
  const raft = cluster.raft('A');
  const image = raftImage(raft);
  Reflect.deleteProperty(image, field);
  expect(raftOf(image, raft.rules)[field]).toEqual(raft[field]);
});
