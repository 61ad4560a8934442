import { expect, it, vi } from 'vitest';
import { TransferMonitor } from '../../../../src/node/network/transfer-monitor.ts';
import { CoreCluster, id } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

/** Monitors the follower B, whose links to the leader A and the follower C both have bulk data. */
function monitorFollower(isReachable = true) {
  const cluster = CoreCluster.of('ABC');
  cluster.elect('A');
  cluster.input('B', { type: 'links', linked: [id('A'), id('C')] });
  const clock = new ManualClock();
  const toLeader = { isTransferring: true, isDelivering: true, isPaused: false };
  const toFollower = { ...toLeader };
  const onProgress = vi.fn();
  new TransferMonitor({
    clock,
    raft: cluster.raft('B'),
    driver: { noteDelivering: () => undefined },
    pinger: { silentMs: () => 0, isReachable: () => isReachable },
    linkTo: (member) => (member === id('A') ? toLeader : toFollower),
    isAdmitting: () => false,
    onProgress,
  }).start();
  return { clock, toLeader, onProgress };
}

it('a transfer extends no timeout until the paused link to the leader resumes', () => {
  const { clock, toLeader, onProgress } = monitorFollower();
  toLeader.isPaused = true;
  clock.advance(1000);
  expect(onProgress).not.toHaveBeenCalled();
  toLeader.isPaused = false;
  clock.advance(1000);
  expect(onProgress).toHaveBeenCalled();
});

it('a transfer to an unreachable leader extends no timeout', () => {
  const { clock, onProgress } = monitorFollower(false);
  clock.advance(1000);
  expect(onProgress).not.toHaveBeenCalled();
});
