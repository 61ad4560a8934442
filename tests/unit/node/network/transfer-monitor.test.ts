import { expect, it, vi } from 'vitest';
import { SMALL_FRAME_BYTES } from '../../../../src/node/transport/bulk-queue.ts';
import { TransferMonitor } from '../../../../src/node/network/transfer-monitor.ts';
import type { SentPreloads } from '../../../../src/node/transport/preloads.ts';
import { command, CoreCluster, id } from '../../../support/core-cluster.ts';
import { ManualClock } from '../../../support/manual-clock.ts';

type Session = Record<'resent' | 'respondedIndex' | 'sentBytes', number>;

/** Monitors one of three voters, of which A leads. Only its link to `peer` has bulk data. */
function monitor(self: string, peer: string) {
  const cluster = CoreCluster.of('ABC');
  cluster.elect('A');
  cluster.input(self, { type: 'links', linked: [id(peer)] });
  const clock = new ManualClock();
  const reportProgress = vi.fn();
  const noteDelivering = vi.fn();
  const node = {
    clock,
    raft: cluster.raft(self),
    link: {
      isTransferring: true,
      isDelivering: true,
      isPreloadingOwn: false,
      hasFlowControl: true,
      preloads: { reportProgress } as unknown as SentPreloads,
      deliveredBytes: 0,
      receivedBytes: 0,
    },
    sessions: [
      { resent: 0, respondedIndex: 0, sentBytes: 0 },
      { resent: 0, respondedIndex: 0, sentBytes: 100_000 },
    ] as [Session, Session],
    admission: { hasOwnWrite: false },
    isReachable: true,
    silentMs: 0,
  };
  const calledAt = clock.now();
  let extendedSince: number;
  const transfers = new TransferMonitor({
    ...node,
    driver: { noteDelivering },
    pinger: { silentMs: () => node.silentMs, isReachable: () => node.isReachable },
    linkTo: () => node.link,
    onMemberProgress: () => false,
    onProgress: (since) => (extendedSince = since),
  });
  transfers.start();
  /** Lets a second pass in which the peer acknowledges `bytes`. Returns whether that extends a call. */
  const isExtended = (bytes: number, startedAt = calledAt): boolean => {
    extendedSince = Infinity;
    node.link.deliveredBytes += bytes;
    clock.advance(1000);
    return extendedSince <= startedAt;
  };
  return { node, transfers, isExtended, cluster, reportProgress, noteDelivering };
}

type MonitoredNode = ReturnType<typeof monitor>['node'];

it('queued data extends a follower’s call timeouts only while the leader acknowledges it', () => {
  const { isExtended } = monitor('B', 'A');
  expect([isExtended(0), isExtended(1000), isExtended(0)]).toEqual([false, true, false]);
  expect(monitor('B', 'C').isExtended(1000)).toBe(false);
});

it.each([
  ['postpones its retries once for each response to a session with bulk data', 'A', SMALL_FRAME_BYTES + 1, 1],
  ['postpones no retry for a response to a session with little in flight', 'A', SMALL_FRAME_BYTES, 0],
  ['postpones no retry to a member that does not lead', 'C', SMALL_FRAME_BYTES + 1, 0],
])('a follower that has sent all its writes %s', (_, peer, sentBytes, count) => {
  const { node, noteDelivering } = monitor('B', peer);
  node.link.isDelivering = false;
  node.sessions[1] = { resent: 0, respondedIndex: 6, sentBytes };
  node.clock.advance(1000);
  node.sessions[1].respondedIndex = 7;
  node.clock.advance(1000);
  expect(noteDelivering).toHaveBeenCalledTimes(count);
});

it.each([
  [10_000, true],
  [10_001, false],
])('a link that still delivers, after %i ms of silence, postpones retries: %s', (silentMs, isPostponed) => {
  const { node, noteDelivering } = monitor('B', 'A');
  node.silentMs = silentMs;
  node.clock.advance(1000);
  expect(noteDelivering.mock.calls.length > 0).toBe(isPostponed);
});

it('a follower postpones no retry while its other session waits without a response', () => {
  const { node, noteDelivering } = monitor('B', 'A');
  node.link.isDelivering = false;
  node.sessions[0].sentBytes = 10;
  node.clock.advance(1000);
  node.sessions[1].respondedIndex = 7;
  node.clock.advance(1000);
  expect(noteDelivering).not.toHaveBeenCalled();
});

it('a follower waits while a reachable leader preloads its write', () => {
  const { node, isExtended } = monitor('B', 'A');
  node.link.isPreloadingOwn = true;
  expect(isExtended(0)).toBe(true);
  node.isReachable = false;
  expect(isExtended(0)).toBe(false);
});

it('a leader’s calls wait for its own preloads only', () => {
  const { node, isExtended } = monitor('A', 'B');
  expect(isExtended(1000)).toBe(false);
  node.admission.hasOwnWrite = true;
  expect([isExtended(1000), isExtended(0)]).toEqual([true, false]);
});

it('another tab’s preload extends no timeouts', () => {
  expect(monitor('A', 'B').isExtended(1000)).toBe(false);
});

it.each<[string, (node: MonitoredNode) => unknown]>([
  ['a retransmission', (node) => (node.sessions[1].resent += 1)],
  ['an election', (node) => (node.raft.term += 1)],
  ['a reconnection', (node) => (node.link = { ...node.link })],
])('a transfer that keeps restarting after %s extends each call’s timeout four times', (_, restart) => {
  const { node, isExtended } = monitor('B', 'A');
  const attempts = Array.from({ length: 5 }, () => {
    restart(node);
    return isExtended(1000);
  });
  expect(attempts).toEqual([true, true, true, true, false]);
  expect(isExtended(1000, node.clock.now())).toBe(true);
  node.sessions[1].respondedIndex += 1;
  expect(isExtended(1000)).toBe(true);
});

it('a leader notifies other followers of a log-blocking transfer every second, for four attempts', () => {
  const { node, isExtended, cluster, reportProgress } = monitor('A', 'B');
  cluster.input('A', { type: 'links', linked: [id('B'), id('C')] });
  const reportsAfter = (bytes: number): number => {
    reportProgress.mockClear();
    isExtended(bytes);
    return reportProgress.mock.calls.length;
  };
  expect([reportsAfter(1000), reportsAfter(1000)]).toEqual([0, 0]);
  cluster.input('A', { type: 'request', request: 1, operation: command(1) });
  Object.assign(node.raft.leadership?.progress.get(id('C')) ?? {}, { matchIndex: node.raft.log.lastIndex });
  expect([reportsAfter(1000), reportsAfter(1000), reportsAfter(0), reportsAfter(1000)]).toEqual([0, 1, 0, 1]);
  const attempts = Array.from({ length: 5 }, () => {
    node.link = { ...node.link };
    return reportsAfter(1000);
  });
  expect(attempts).toEqual([1, 1, 1, 1, 0]);
});

it('the monitor stops once the transfer has ended', () => {
  const { node, transfers } = monitor('B', 'A');
  node.clock.advance(1000);
  expect(transfers.isIdle).toBe(false);
  node.link.isTransferring = false;
  node.clock.advance(1000);
  expect(transfers.isIdle).toBe(true);
});
