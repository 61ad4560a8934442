import { expect, it } from 'vitest';
import { transactionOf } from '../../../../support/large-transaction.ts';
import { hasReleases } from '../../../../support/release-sources.ts';
import { loadRelease, ReleaseTab } from '../../../../support/release-tabs.ts';
import { inTabs, type OpenTab } from '../../../../support/sim-tabs.ts';
import { expectPaced } from '../../../../support/sustained-writes.ts';

it.runIf(hasReleases()).each([0, 1])('large writes reach all tabs if tab %i runs 2.0.0', async (oldAt) => {
  const earlier = await loadRelease('2.0.0');
  await inTabs(async (tabs) => {
    const all: OpenTab[] = [];
    for (let at = 0; at < 5; at += 1) {
      const opened = await tabs.open(at === oldAt ? new ReleaseTab(earlier, tabs) : undefined);
      if (at === 2) tabs.links.paths.blockDirect(opened.tab.browser);
      await opened.cluster.ready();
      opened.tab.browser.uplink.limit = { mbps: 50, queueMs: 100 };
      all.push(opened);
    }
    for (const [at, { cluster }] of all.entries()) await cluster.transact(transactionOf(8, `row/${at}`));
    for (const { cluster } of all) expect(await cluster.entries({ prefix: 'row/' })).toHaveLength(40);
  })();
});

it.runIf(hasReleases())('a sole voter paces its writes for a 2.0.0 member', async () => {
  const earlier = await loadRelease('2.0.0');
  await inTabs(async (tabs) => {
    const [writer] = await tabs.gather('a');
    const partner = await tabs.open(new ReleaseTab(earlier, tabs));
    await partner.cluster.ready();
    // Let the join finish, and the link move to its direct path.
    await tabs.sleep(2000);
    await expectPaced(tabs, writer, [partner], 60_000, 15_000);
  })();
});
