import { expect, it } from 'vitest';
import { raftImage, raftOf } from '../../../../src/core/raft/image.ts';
import type { SnapshotMetadata } from '../../../../src/core/raft/log-entry.ts';
import { MOVING_VOTES } from '../../../../src/core/raft/profiles.ts';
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
] as const)('a state image from an earlier release gets the default `%s`', (field) => {
  const cluster = new CoreCluster();
  cluster.add('A');
  const raft = cluster.raft('A');
  const image = raftImage(raft);
  Reflect.deleteProperty(image, field);
  expect(raftOf(image, raft.rules)).toEqual(raft);
});

it('a state image keeps the field names that recordings use', () => {
  const cluster = new CoreCluster();
  cluster.add('A', undefined, { chunkBytes: 100, ...MOVING_VOTES, commitsOnResponses: true });
  const raft = cluster.raft('A');
  const metadata = { index: 1, term: 1, bytes: 2 } as SnapshotMetadata;
  const chunks = [new Uint8Array(1)];
  raft.snapshots.incoming = { metadata, chunks, receivedBytes: 1, stagedBytes: 0, checksum: 0 };
  const image = raftImage(raft);
  expect(image).toMatchObject({
    options: { pieceBytes: 100, isPlacedByDriver: true, commitsOnAnswers: true },
    incoming: { parts: chunks },
    reads: { underWay: null },
    snapshotUnderWay: null,
    durableIndex: 0,
  });
  expect(image).not.toHaveProperty('disk');
  expect(raftOf(image, raft.rules)).toEqual(raft);
});

it('a room’s image from release 0.8.0 gets the options that `driverPlacesVotes` implied', () => {
  const cluster = new CoreCluster();
  cluster.add('A', undefined, { driverPlacesVotes: true });
  const raft = cluster.raft('A');
  expect(raftOf(raftImage(raft), raft.rules).options).toEqual({
    ...raft.options,
    soleVoterSkipsJoint: true,
    hurriesVoterChanges: true,
    successorsNeedLog: true,
    handsOverOnStepDown: true,
    votersAskToRejoin: true,
    forgetsSilentLeader: true,
  });
});
