import type { RoomStatus } from '../../src/rooms/library/contract/room-contract.ts';

/** The status of a healthy follower, with some changes. */
export function nodeStatus(changes: Partial<RoomStatus> = {}): RoomStatus {
  return {
    memberId: 'member',
    name: 'B',
    role: 'follower',
    term: 1,
    leader: 'A',
    hasQuorum: true,
    commitIndex: 1,
    appliedIndex: 1,
    lastIndex: 1,
    snapshotIndex: 0,
    members: [],
    links: [],
    paused: false,
    removed: false,
    removedWhileAway: false,
    joinRefusal: null,
    isFull: false,
    parent: null,
    stoppedReason: null,
    canRestart: false,
    level: 1,
    counters: {},
    ...changes,
  };
}
