import { expect, it, vi } from 'vitest';
import type { ConfigurationChange } from '../../../../src/core/raft/message.ts';
import { MOVING_VOTES } from '../../../../src/core/raft/profiles.ts';
import { command, CoreCluster, id, nameOf } from '../../../support/core-cluster.ts';

/** Requests a change from the leader A of a room, while the `lagging` members lack its last entry. */
function changeWhileLagging(voters: string, lagging: string, ...changes: ConfigurationChange[]) {
  const cluster = CoreCluster.ledByA(voters, 'L');
  Object.assign(cluster.raft('A').options, { ...MOVING_VOTES, driverAdmitsWrites: true });
  cluster.tick(5);
  cluster.isLost = ({ type, to }) => type === 'appendRequest' && lagging.includes(nameOf(to));
  cluster.request('A', command(1));
  cluster.settle();
  const request = cluster.request('A', { kind: 'change', changes });
  cluster.heal();
  cluster.tick(10);
  return cluster.node('A').replies.get(request);
}

const DEMOTE_A = { kind: 'demote', id: id('A') } as const;
const PROMOTE_L = { kind: 'promote', id: id('L') } as const;

it.each([
  { voters: 'A', lagging: 'L', changes: [DEMOTE_A] },
  { voters: 'ABC', lagging: 'B', changes: [DEMOTE_A] },
  { voters: 'ABC', lagging: 'BL', changes: [DEMOTE_A, PROMOTE_L] },
])('the leader of $voters keeps its vote while $lagging lags', ({ voters, lagging, changes }) => {
  expect(changeWhileLagging(voters, lagging, ...changes)).toMatchObject({
    code: 'change-refused',
    reason: 'The configuration did not change: no majority of the remaining voters has the whole log.',
  });
});

it.each([
  { lagging: 'L', changes: [DEMOTE_A] },
  { lagging: 'B', changes: [DEMOTE_A, PROMOTE_L] },
])(
  'a leader gives up its vote if only $lagging lags and is not needed for the new majority',
  ({ lagging, changes }) => {
    expect(changeWhileLagging('ABC', lagging, ...changes)?.outcome).toBe('ok');
  },
);

it('a leader that keeps its vote can change the voters while they lag', () => {
  expect(changeWhileLagging('ABC', 'BC', { kind: 'demote', id: id('C') })?.outcome).toBe('ok');
});

it('a leader refuses to replace a voter with an unresponsive learner', () => {
  const cluster = CoreCluster.ledByA('ABC', 'L');
  cluster.isolate('L');
  cluster.tick(30);
  const request = cluster.request('A', {
    kind: 'change',
    changes: [{ kind: 'demote', id: id('C') }, PROMOTE_L],
  });
  expect(cluster.node('A').replies.get(request)).toMatchObject({
    reason: 'The configuration did not change: the learner to promote has not caught up yet.',
  });
});

it('outside a room, a leader gives up its vote without waiting for the log', () => {
  const cluster = CoreCluster.ledByA('ABC', '');
  Object.assign(cluster.raft('A').options, { driverAdmitsWrites: true });
  cluster.request('A', command(1));
  const request = cluster.request('A', { kind: 'change', changes: [DEMOTE_A] });
  cluster.settle();
  expect(cluster.node('A').replies.get(request)?.outcome).toBe('ok');
});

it('a write whose entry was lost goes through admission again when its server is re-elected', () => {
  const cluster = CoreCluster.ledByA('ABC', '');
  Object.assign(cluster.raft('A').options, { driverAdmitsWrites: true });
  const inputs = vi.spyOn(cluster, 'input');
  cluster.isolate('A');
  const request = cluster.request('A', { kind: 'command', command: Uint8Array.of(1), repeatable: true });
  cluster.tick(60);
  cluster.isLost = ({ type }) => type === 'forwardRequest';
  cluster.tick(10);
  cluster.elect('A');
  cluster.tick(60);
  expect(cluster.node('A').replies.get(request)?.outcome).toBe('ok');
  expect(inputs.mock.calls.filter(([, input]) => input?.type === 'admitted')).toHaveLength(2);
});
