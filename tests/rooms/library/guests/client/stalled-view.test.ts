import { expect, it, onTestFinished } from 'vitest';
import { withActions, type ActionScope } from '../../../../../src/rooms/library/actions/index.ts';
import { openGuest } from '../../../../../src/rooms/library/guest.ts';
import { createTestNetwork } from '../../../../../src/rooms/test-kits/index.ts';

const OPTIONS = { app: 'test', signaling: '/signaling' };
const RULES = { version: 1, actions: { bid: (tx: ActionScope<string>) => tx.put('board/bid', '7') } };

/** A guest watches a busy board, and its link stalls just after the receipt of its action has arrived. */
async function bidWithStall(stallMs: number) {
  const network = createTestNetwork({ seed: 1, latencyMs: 100 });
  onTestFinished(() => network.close());
  const [host] = await network.openTabs(1, OPTIONS);
  withActions(host.cluster, RULES);
  const invitation = await host.cluster.invite({ read: ['board/'], actions: ['bid'] });
  network.openTab().makeCurrent();
  const guest = await openGuest({ ...OPTIONS, invitation });
  const auction = withActions(guest, RULES);
  const board = guest.live({ prefix: 'board/' });
  async function keepBusy() {
    for (let tick = 0; tick < 100; tick += 1) {
      await host.cluster.put('board/clock', String(tick));
      await network.sleep(50);
    }
  }
  async function stall() {
    const fault = await network.hold({ from: host });
    await network.sleep(stallMs);
    await fault.heal();
  }
  await guest.ready();
  const busy = keepBusy();
  auction.live({ key: 'board/bid' }).subscribe(({ entries: [entry] }) => {
    if (entry !== undefined && entry.pending !== true) void stall();
  });
  await network.sleep(1000);
  const from = network.now;
  await auction.run('bid');
  const result = { tookMs: network.now - from, keys: board.getSnapshot().entries.map(({ key }) => key) };
  await busy;
  return result;
}

it('a guest’s action resolves only once its views show the write', async () => {
  const { tookMs, keys } = await bidWithStall(8000);
  expect(keys).toContain('board/bid');
  expect(tookMs).toBeGreaterThan(8000);
});

it('a successful action stops waiting for a stalled view at its timeout', async () => {
  const { tookMs, keys } = await bidWithStall(60_000);
  expect(keys).not.toContain('board/bid');
  expect(tookMs).toBeGreaterThanOrEqual(30_000);
  expect(tookMs).toBeLessThan(33_000);
});
