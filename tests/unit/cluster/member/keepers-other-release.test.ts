import { build, type Plugin } from 'esbuild';
import { beforeAll, describe, expect, it } from 'vitest';
import type { openCluster } from '../../../../src/cluster/index.ts';
import type { AppKind } from '../../../../src/node/app-node.ts';
import type { WorkerPlatform } from '../../../../src/node/platform/platform.ts';
import type { WorkerMain } from '../../../../src/node/worker-main.ts';
import { SimBrowser } from '../../../../src/sim/platform/device/browser.ts';
import { SimTab } from '../../../../src/sim/platform/tab.ts';
import { hasReleases, withSources } from '../../../support/release-sources.ts';
import { inTabs, keepersIn, votersIn, type OpenTab, type SimTabs } from '../../../support/sim-tabs.ts';

const ENTRY = `
  export { openCluster } from './src/cluster/index.ts';
  export { APP_NODE } from './src/node/app-node.ts';
  export { WorkerMain } from './src/node/worker-main.ts';`;

/** Simulated tabs do not use simple-peer. It touches `localStorage` as it loads, and Node warns about that. */
const WITHOUT_WEBRTC: Plugin = {
  name: 'without-webrtc',
  setup: (bundler) => bundler.onLoad({ filter: /simplepeer/ }, () => ({ contents: 'export default null' })),
};

let earlier: { openCluster: typeof openCluster; APP_NODE: AppKind; WorkerMain: typeof WorkerMain };

/** Its page and its worker run the code of 0.4.0. Its connections are part of the simulated platform. */
class EarlierTab extends SimTab {
  override openCluster(options: unknown): Promise<never> {
    return this.inPage(() => earlier.openCluster(options as never) as Promise<never>);
  }

  protected override kindOf(): AppKind {
    return earlier.APP_NODE;
  }

  protected override serve(platform: WorkerPlatform, kind: AppKind) {
    return new earlier.WorkerMain(platform, kind, false).api;
  }
}

async function openEarlier(tabs: SimTabs): Promise<OpenTab> {
  const opened = await tabs.open(new EarlierTab(tabs, new SimBrowser(tabs.time, tabs.options.diskMs)));
  await opened.cluster.ready();
  await tabs.sleep(1000);
  return opened;
}

describe.runIf(hasReleases())('among tabs of 0.4.0', () => {
  beforeAll(
    () =>
      withSources('0.4.0', async (resolveDir) => {
        const stdin = { contents: ENTRY, resolveDir };
        const { outputFiles } = await build({
          stdin,
          plugins: [WITHOUT_WEBRTC],
          bundle: true,
          format: 'esm',
          write: false,
        });
        const code = Buffer.from(outputFiles[0]?.text ?? '').toString('base64');
        earlier = (await import(`data:text/javascript;base64,${code}`)) as typeof earlier;
      }),
    60_000,
  );

  it.each([
    [1, 'A', 'B', 'A'],
    [2, 'ABC', 'C', 'A'],
    [3, 'ABC', 'D', 'ABC'],
  ])('a keeper takes the votes from %i of them, and gives them back', (count, before, name, after) =>
    inTabs(async (tabs) => {
      const leader = await openEarlier(tabs);
      for (let opened = 1; opened < count; opened += 1) await openEarlier(tabs);
      const [keeper] = await tabs.gather('K');
      expect(votersIn(keeper)).toBe(before);
      await tabs.sleep(4000);
      expect([votersIn(leader), keepersIn(keeper)]).toEqual([name, name]);
      await leader.cluster.put('dish', 'soup');
      expect(await leader.cluster.entries()).toMatchObject([{ key: 'dish' }]);

      await keeper.cluster.leave();
      await leader.cluster.put('drink', 'tea');
      expect(votersIn(leader)).toBe(after);
    })(),
  );

  it(
    'three keepers that arrive together all get a vote',
    inTabs(async (tabs) => {
      const leader = await openEarlier(tabs);
      await Promise.all([1, 2, 3].map(() => tabs.open(tabs.openTab(), true)));
      await tabs.sleep(10_000);
      expect(votersIn(leader)).toBe('BCD');
    }),
  );
});
