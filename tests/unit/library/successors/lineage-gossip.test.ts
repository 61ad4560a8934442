import { expect, test, vi } from 'vitest';
import { LineageGossip } from '../../../../src/library/successors/lineage-gossip.ts';

test('only a live successor replaces a second-hand one, and both are forwarded as second-hand', () => {
  const send = vi.fn<(page: string, message: object) => boolean>(() => true);
  const lineage = {
    successor: null as object | null,
    fork: null,
    hasFailed: () => false,
    setSuccessor: (successor: object) => (lineage.successor = successor),
  };
  const mesh = { connectedPages: () => ['other'], reads: () => true, send };
  const gossip = new LineageGossip(
    { clock: { now: () => 0 }, mesh, run: { lineage } } as never,
    { onAnnouncer: vi.fn() } as never,
  );
  const hear = (secret: string, isLive: boolean) => {
    gossip.onMessage('page', { type: 'successor', secret, base: null, isLive } as never);
    return lineage.successor;
  };
  expect([hear('a', false), hear('b', false), hear('c', true)]).toMatchObject([
    { secret: 'a' },
    { secret: 'a' },
    { secret: 'c' },
  ]);
  expect(send.mock.calls.map(([, message]) => message)).toMatchObject([
    { secret: 'a', isLive: false },
    { secret: 'c', isLive: false },
  ]);
});

test('a fork report from release 0.5.0 is applied only if it differs from this tab’s state', () => {
  const lineage = { isForked: true, reportFork: vi.fn(), endFork: vi.fn() };
  const gossip = new LineageGossip({ run: { lineage } } as never, { onAnnouncer: vi.fn() } as never);
  gossip.onMessage('page', { type: 'fork', isOver: false, twin: null });
  expect(lineage.reportFork).not.toHaveBeenCalled();
  gossip.onMessage('page', { type: 'fork', isOver: true, twin: null });
  expect(lineage.endFork).toHaveBeenCalledOnce();
});
