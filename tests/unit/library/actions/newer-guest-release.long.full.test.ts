import { expect, it } from 'vitest';
import type { Guest } from '../../../../src/library/guest.ts';
import { hasReleases } from '../../../support/release-sources.ts';
import { loadRelease, ReleaseTab } from '../../../support/release-tabs.ts';
import { add, openWith } from '../../../support/sim-actions.ts';
import { inTabs } from '../../../support/sim-tabs.ts';

const OLD = { version: 1, actions: { add } };

it.runIf(hasReleases())(
  'a newer guest on 0.8.0 is reported through a 0.8.0 member, which keeps working',
  async () => {
    const release = await loadRelease('0.8.0');
    await inTabs(async (tabs) => {
      const executor = await openWith(tabs, OLD);
      await executor.run('add', 'n');
      const link = await executor.cluster.invite({ actions: ['add'] });
      const options = { app: 'test', signaling: '/signaling', codec: 'json' };
      const tab = new ReleaseTab(release, tabs);
      const cluster: typeof executor.cluster = await tab.openCluster({
        ...options,
        invitation: executor.cluster.invitation,
      });
      const { run } = release.withActions(cluster, OLD);
      await cluster.ready();
      const guest: Guest<unknown> = await new ReleaseTab(release, tabs, tab.browser).openGuest({
        ...options,
        invitation: link,
      });
      release.withActions(guest, { ...OLD, version: 2 });
      await tabs.sleep(10_000);
      expect(executor.cluster.status.message).toContain('A guest reports a newer version');
      expect(await cluster.diagnose()).toMatchObject({
        phase: 'ready',
        message: null,
        guests: { servedTabs: 1 },
      });
      expect([await run('add', 'n'), tab.notices]).toEqual([2, []]);
    })();
  },
);
