import { expect, it } from 'vitest';
import { FailedConnections } from '../../../../src/rooms/library/status/failed-connections.ts';
import type { PeerView } from '../../../../src/tab/mesh/mesh.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

const peer = (page: string, more: Partial<PeerView> = {}): PeerView => ({
  page,
  memberId: null,
  state: 'connecting',
  isTooOld: false,
  expectsPath: false,
  link: null,
  isLocal: false,
  permission: null,
  failures: 0,
  ice: null,
  ...more,
});

it('a connection to another browser fails after ten seconds without a greeting, with advice shown once', () => {
  const clock = new ManualClock();
  const advice: (string | null)[] = [];
  const failed = new FailedConnections(clock, (text) => advice.push(text));
  const peers = [
    peer('a'),
    peer('b'),
    peer('local', { isLocal: true }),
    peer('known', { memberId: 'member' }),
  ];
  failed.update([...peers, peer('gone')]);
  clock.advance(9999);
  failed.update(peers);
  expect([failed.count, clock.pendingTimers]).toEqual([0, 2]);
  clock.advance(1);
  expect([failed.count, advice]).toEqual([2, [expect.stringContaining('iceServers'), null]]);
  failed.update([peer('a'), peer('b', { memberId: 'member' })]);
  expect([failed.count, clock.pendingTimers]).toEqual([1, 0]);
});
