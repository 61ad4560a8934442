import { expect, test, vi } from 'vitest';
import { LineageGossip } from '../../../../src/rooms/library/successors/lineage-gossip.ts';

test('only a live successor replaces a second-hand one, and both are forwarded as second-hand', () => {
  const send = vi.fn<(page: string, message: object) => boolean>(() => true);
  const lineage = {
    successor: null as object | null,
    fork: null,
    hasFailed: () => false,
    setSuccessor: (successor: object) => (lineage.successor = successor),
  };
  const mesh = { connectedPages: () => ['other'], hasGreeted: () => true, send };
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
