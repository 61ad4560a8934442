import { describe, expect, onTestFinished, test } from 'vitest';
import { withActions } from '../../../../src/rooms/library/actions/index.ts';
import { createTestNetwork } from '../../../../src/rooms/test-kits/index.ts';
import { COUNTER } from '../../../support/counter-action.ts';
import { add, openWith, threeWith, type Tx } from '../../../support/sim-actions.ts';
import { visit, visitWith } from '../../../support/sim-guests.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const RULES = { version: 1, actions: { add } };
const OPTIONS = { app: 'test', signaling: '/signaling' } as const;
const HOURS = 3 * 3_600_000;

/** Three members, and the one who will be absent: the third of them, or a guest. All have called an action. */
async function room(kind: 'member' | 'guest') {
  const network = createTestNetwork({ seed: 1, latencyMs: [20, 40] });
  onTestFinished(() => network.close());
  const members = await network.openTabs(3, OPTIONS);
  const [ada, bob, third] = members;
  const { invitation } = ada.cluster;
  for (const { cluster } of members) withActions(cluster, COUNTER);
  const tab = kind === 'guest' ? network.openTab() : third;
  const link = await ada.cluster.invite({ read: [''], actions: ['add'] });
  const { run, live } = withActions(
    kind === 'guest' ? await tab.openGuest({ ...OPTIONS, invitation: link }) : third.cluster,
    COUNTER,
  );
  await run('add', 'n');

  /** The others add one, leave, return hours later and add another. Their takeover deletes the old receipts. */
  async function passHours(): Promise<void> {
    await network.sleep(1000);
    await withActions(ada.cluster, COUNTER).run('add', 'n');
    await network.sleep(1000);
    await Promise.all(members.filter((member) => member !== tab).map((member) => member.close()));
    for (const { browser } of new Set([...members, tab])) browser.setDate(Math.round(browser.date) + HOURS);
    const [again] = await Promise.all(
      [ada, bob].map(async ({ browser }) =>
        withActions(await browser.openTab().openCluster({ ...OPTIONS, invitation }), COUNTER),
      ),
    );
    await again?.run('add', 'n');
    await network.sleep(8000);
  }
  return { network, tab, run, live, invitation, passHours };
}

describe.each(['member', 'guest'] as const)('a %s whose device slept for hours', (kind) => {
  const limitMs = 5000;

  test('can run an action immediately after waking', async () => {
    const { network, tab, run, passHours } = await room(kind);
    await tab.browser.sleep();
    await passHours();
    await tab.browser.wake();
    const from = network.now;
    expect(await run('add', 'n')).toBe(4);
    expect(network.now - from).toBeLessThan(limitMs);
  });

  test('can run an action even if its clock shows only a short sleep', async () => {
    const { tab, run, passHours } = await room(kind);
    const { date } = tab.browser;
    await tab.browser.sleep();
    await passHours();
    tab.browser.setDate(Math.round(date) + 3000);
    await tab.browser.wake();
    expect(await run('add', 'n')).toBe(4);
  });

  test('promptly gets an unknown outcome for earlier actions, and can run new ones', async () => {
    const { network, tab, run, live, passHours } = await room(kind);
    // The receipt waits behind the view's message. A guest would otherwise find its results in the socket when it wakes.
    live({ key: 'other' });
    const before = Promise.all([1, 2].map(() => run('add', 'n').catch((error: unknown) => error)));
    await network.sleep(15);
    await tab.browser.sleep();
    await passHours();
    await tab.browser.wake();
    const from = network.now;
    const after = run('add', 'n');
    const inDoubt = { code: 'session-expired', outcome: 'unknown' };
    expect(await before).toMatchObject([inDoubt, inDoubt]);
    expect(await after).toBe(6);
    expect(network.now - from).toBeLessThan(limitMs);
  });
});

test('a member with an hours-old replica can call an action before it has connected', async () => {
  const { network, tab, invitation, passHours } = await room('member');
  await network.sleep(1500);
  await tab.close();
  await passHours();
  const again = tab.browser.openTab();
  await network.blockDirect(again);
  const { run } = withActions(await again.openCluster({ ...OPTIONS, invitation }), COUNTER);
  await network.sleep(1000);
  const from = network.now;
  expect(await run('add', 'n')).toBe(4);
  expect(network.now - from).toBeLessThan(5000);
});

test(
  'an idle guest’s action succeeds while a new executor deletes old receipts',
  inTabs(
    async (tabs) => {
      const host = await openWith(tabs, RULES);
      const guest = await visitWith(tabs, await host.cluster.invite({ actions: ['add'] }), RULES);
      await guest.run('add', 'n');
      await tabs.sleep(1000);
      await host.run('add', 'n');
      await tabs.sleep(65_000);
      host.tab.crash();
      const [count] = await Promise.all([guest.run('add', 'n'), openWith(tabs, RULES, host.tab)]);
      expect(count).toBe(3);
    },
    { limits: { receiptAgeMs: 60_000 } },
  ),
);

test.each([1, 2, 3, 4, 5, 6])(
  'a guest that wakes in a closed room can run an action once a member returns (seed %i)',
  (seed) =>
    inTabs(
      async (tabs) => {
        const host = await openWith(tabs, RULES);
        const { tab, guest, run } = await visitWith(
          tabs,
          await host.cluster.invite({ actions: ['add'] }),
          RULES,
        );
        await run('add', 'n');
        tab.browser.sleep();
        await host.run('add', 'n');
        host.tab.closeWithGoodbye();
        await tabs.sleep(20_000);
        tab.browser.wake();
        // The call starts a read, whose response races with the guest's watch after the reconnection.
        const count = run('add', 'n');
        await tabs.until(() => guest.status.phase !== 'ready');
        const cluster = await host.tab.openCluster<unknown>({
          ...OPTIONS,
          codec: 'json',
          invitation: tabs.invitation,
        });
        await guest.ready();
        await tabs.sleep(500);
        withActions(cluster, RULES);
        expect(await count).toBe(3);
      },
      { seed, limits: { receiptAgeMs: 16_000 }, networkMs: [5, 10] },
    )(),
);

test(
  'a member’s action succeeds if its views lag while a new executor deletes old receipts',
  inTabs(
    async (tabs) => {
      const [executor, other, lagging] = await threeWith(tabs, () => ({ ...RULES, timeoutMs: 30_000 }));
      lagging.tab.stallPorts(15_000, (_, message) => 'changes' in Object(message));
      await tabs.sleep(500);
      await other.run('add', 'n');
      await tabs.sleep(10_000);
      executor.tab.crash();
      expect(await lagging.run('add', 'n')).toBe(2);
    },
    { limits: { receiptAgeMs: 8000 } },
  ),
);

test.each([0, 10, 30, 60])(
  'a guest that fell asleep %i ms after its admission can run an action',
  (delayMs) =>
    inTabs(
      async (tabs) => {
        const host = await openWith(tabs, RULES);
        const { tab, guest } = await visit(tabs, await host.cluster.invite({ actions: ['add'] }));
        const { run } = withActions(guest, RULES);
        while ((await host.cluster.diagnose()).guests.servedTabs === 0) await tabs.sleep(1);
        await tabs.sleep(delayMs);
        tab.browser.sleep();
        await tabs.sleep(500);
        await host.run('add', 'n');
        await tabs.sleep(20_000);
        tab.browser.wake();
        expect(await run('add', 'n')).toBe(2);
      },
      { limits: { receiptAgeMs: 8000, staleReceipts: 1 }, networkMs: [20, 20] },
    )(),
);

test(
  'an action times out on schedule, even while a view cannot load',
  inTabs(async (tabs) => {
    await openWith(tabs, RULES);
    const { tab, cluster, run } = await openWith(tabs, { ...RULES, timeoutMs: 1000 });
    await run('add', 'n');
    tab.stallPorts(10_000, () => true);
    cluster.live({ key: 'n' });
    const calledAt = tab.page.now();
    await expect(run('add', 'n')).rejects.toMatchObject({ code: 'timed-out' });
    expect(tab.page.now() - calledAt).toBe(1000);
  }),
);

test(
  'a call whose receipt was deleted ends as unknown, even if its tab is outdated by then',
  inTabs(
    async (tabs) => {
      await openWith(tabs, RULES);
      const { tab, run } = await openWith(tabs, RULES);
      await run('add', 'n');
      tab.stallPorts(20_000, (_, message) => 'changes' in Object(message));
      await tabs.sleep(2000);
      const error = run('add', 'n').catch((thrown: unknown) => thrown);
      await tabs.sleep(10_000);
      const newer = await openWith(tabs, { ...RULES, version: 2 });
      expect([await error, await newer.valueOf('n')]).toMatchObject([
        { outcome: 'unknown', code: 'session-expired' },
        2,
      ]);
    },
    { limits: { receiptAgeMs: 8000 } },
  ),
);

test(
  'a timer runs before a later call, even if the executor receives the timer late',
  inTabs(async (tabs) => {
    const plan = (tx: Tx) => tx.schedule('t', { action: 'add', args: ['n'], at: tx.now + 6000 });
    const rules = { version: 1, actions: { add, plan } };
    const executor = await openWith(tabs, rules);
    const { run } = await openWith(tabs, rules);
    await run('add', 'other');
    executor.tab.stallPorts(10_000, (_, message) => 'changes' in Object(message));
    await run('plan');
    await tabs.sleep(7000);
    expect(await run('add', 'n')).toBe(2);
  }),
);

test(
  'a guest that stays connected renews its revision, and can run an action much later',
  inTabs(
    async (tabs) => {
      const host = await openWith(tabs, RULES);
      const guest = await visitWith(tabs, await host.cluster.invite({ actions: ['add'] }), RULES);
      await tabs.sleep(30_000);
      expect(await guest.run('add', 'n')).toBe(1);
    },
    { limits: { receiptAgeMs: 8000 } },
  ),
);
