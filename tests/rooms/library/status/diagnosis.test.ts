import { expect, it } from 'vitest';
import { inTabs } from '../../../support/sim-tabs.ts';

const NO_NODE = 'The node did not answer. Its figures are from its last report, if any.';
/** The simulated browser has no estimate. */
const NO_STORAGE = 'The browser did not report its storage.';

it(
  'a simulated tab accepts the option storage, and reports it',
  inTabs(async (tabs) => {
    const cluster = await tabs.openTab().openCluster({ app: 'test', storage: 'opfs' });
    expect((await cluster.diagnose()).storage.kind).toBe('opfs');
  }),
);

it(
  'a follower reports members, current indexes, links and storage, even after a restart',
  inTabs(async (tabs) => {
    const [, { tab, cluster }] = await tabs.openThree();
    for (const bytes of [1000, 2000]) {
      const { revision } = await cluster.put('seat', 'x'.repeat(bytes));
      const { node, links, storage, ...rest } = await cluster.diagnose();
      expect(rest).toEqual({
        ...cluster.status,
        role: 'follower',
        actions: null,
        guests: { invitations: 0, connected: [], servedTabs: 0 },
        gaps: [NO_STORAGE],
      });
      expect(node?.term).toBeGreaterThan(0);
      expect(node?.appliedIndex).toBeGreaterThanOrEqual(revision);
      expect(links.map(({ name, state }) => `${name} ${state}`).sort()).toEqual([
        'A connected',
        'C connected',
      ]);
      for (const { roundTripMs } of links) expect(roundTripMs).toBeGreaterThan(0);
      expect(storage).toMatchObject({ kind: 'indexeddb', quotaBytes: null });
      expect(storage.stateBytes).toBeGreaterThan(bytes);
      tab.worker?.crash();
      await tabs.sleep(5000);
    }
  }),
);

it(
  'a diagnosis needs no quorum',
  inTabs(async (tabs) => {
    const [, { tab, cluster }] = await tabs.openThree();
    tab.browser.isOffline = true;
    await tabs.sleep(10_000);
    expect(await cluster.diagnose()).toMatchObject({
      phase: 'no-quorum',
      signaling: 'lost',
      gaps: [NO_STORAGE],
    });
  }),
);

it(
  'a hung worker delays the diagnosis by one second, and is listed as missing information',
  inTabs(async (tabs) => {
    const { tab, cluster } = await tabs.open();
    tab.worker?.thread.freeze();
    const startedAt = tab.page.now();
    const { node, gaps } = await cluster.diagnose();
    expect(tab.page.now() - startedAt).toBe(1000);
    expect(node).not.toBeNull();
    expect(gaps).toContain(NO_NODE);
  }),
);

it(
  'a diagnosis resolves during a crash, during close and after it',
  inTabs(async (tabs) => {
    const [, { tab, cluster }] = await tabs.openThree();
    tab.worker?.crash();
    expect((await cluster.diagnose()).gaps).toContain(NO_NODE);
    await Promise.all([cluster.close(), cluster.diagnose()]);
    expect(await cluster.diagnose()).toMatchObject({
      phase: 'closed',
      links: [],
      gaps: [NO_NODE, NO_STORAGE],
    });
  }),
);
