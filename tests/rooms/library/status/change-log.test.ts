import { expect, it } from 'vitest';
import { ChangeLog } from '../../../../src/rooms/library/status/change-log.ts';
import { CLOSED, type ClusterStatus } from '../../../../src/rooms/library/status/status.ts';
import type { RoomRun } from '../../../../src/rooms/library/common/room-run.ts';
import { nodeStatus } from '../../../support/node-status.ts';

const IDLE = { status: null, signaling: { state: 'none' }, peers: () => [], hasBadBackup: false };

/** Returns a function that changes the run or starts another, and returns the new events with their levels. */
function rig(): (changes: object, status?: Partial<ClusterStatus>, isNewRun?: boolean) => object[] {
  const events: object[] = [];
  const log = new ChangeLog((level, _message, fields) => events.push({ level, ...fields }));
  let run = { ...IDLE };
  const update = (changes: object, status = {}, isNewRun = false): object[] => {
    run = Object.assign(isNewRun ? { ...IDLE } : run, changes);
    log.update(run as unknown as RoomRun, { ...CLOSED, ...status });
    return events.splice(0);
  };
  expect(update({})).toEqual([{ level: 'info', type: 'status', phase: 'closed' }]);
  return update;
}

it.each([
  ['stopped', 'why', 'error'],
  ['no-quorum', 'why', 'warn'],
  ['no-quorum', null, 'info'],
  ['joining', 'why', 'info'],
] as const)('the phase %s with the message %s is logged once as %s', (phase, message, level) => {
  const update = rig();
  expect([1, 2].flatMap(() => update({}, { phase, message }))).toEqual([{ level, type: 'status', phase }]);
});

it('command retries and node restarts are counted', () => {
  const update = rig();
  const retry = (level: string, of: string, count: number): object => ({ level, type: 'retry', of, count });
  expect(update({ status: nodeStatus() })).toEqual([
    { level: 'info', type: 'election', term: 1, leader: 'A', role: 'follower' },
  ]);
  expect([2, 2, 5].flatMap((resent) => update({ status: nodeStatus({ resent }) }))).toEqual([
    retry('debug', 'command', 2),
    retry('debug', 'command', 3),
  ]);
  expect(update({ status: nodeStatus({ resent: 1 }) }, {}, true)).toEqual([
    retry('info', 'node', 1),
    retry('debug', 'command', 1),
  ]);
  expect([update({ hasBadBackup: true }, {}, true), update({}, {}, true)]).toEqual([
    [],
    [retry('info', 'node', 2)],
  ]);
});

it('failed connections to the signaling server are counted until one succeeds', () => {
  const update = rig();
  const states = ['connecting', 'lost', 'lost', 'connected', 'lost'];
  const events = states.flatMap((state) => [...update({ signaling: { state } }), ...update({})]);
  expect(events.map((event) => Object.values(event).join(' '))).toEqual([
    'info signaling lost',
    'debug retry signaling 1',
    'debug retry signaling 2',
    'info signaling connected',
    'info signaling lost',
    'debug retry signaling 1',
  ]);
});

it('connection events include the peer’s tab name until the link closes', () => {
  const update = rig();
  const members = [
    { id: 'other', name: 'A' },
    { id: 'member', name: 'B' },
  ] as unknown as ClusterStatus['members'];
  const peers = (state: string) => ({ peers: () => [{ page: 'p', memberId: 'member', state, failures: 1 }] });
  const events = [
    update(peers('connected'), { members }),
    update({}),
    update(peers('connecting')),
    update({ peers: () => [] }),
  ];
  expect(events.flat()).toEqual(
    ['connected', 'connecting', 'closed'].map((state) => ({
      level: 'info',
      type: 'connection',
      peer: 'p',
      name: 'B',
      state,
    })),
  );
});
