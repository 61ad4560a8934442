import { createTestNetwork } from '../../src/rooms/test-kits/index.ts';
import { interleave, rowOf, type BenchContext, type Benchmark } from './benchmark.ts';

export const testNetwork: Benchmark = {
  name: 'test-network',
  about: 'three tabs, a write and a failover in tabraft/testing, compared with real tabs',
  note: `The leader's tab crashes. The browser is already running. The first test of a process also pays for the JIT compiler, and
importing the test kit is not counted.`,
  importsSources: true,
  run: async (context) => {
    let seed = 0;
    const simulated = (): Promise<number> => timed(() => inSimulatedTabs((seed += 1)));
    const first = await simulated();
    await (await context.testbed.openApp('people')).close(); // starts the browser and builds the page
    const { baselines, values } = await interleave(
      context,
      () => timed(() => inRealTabs(context)),
      simulated,
    );
    const common = {
      unit: 'ms',
      baseline: { what: 'real tabs', values: baselines },
    } as const;
    return [
      rowOf('test-network', { ...common, figure: 'a test', values }),
      rowOf('test-network', { ...common, figure: 'the first test of a process', values: [first] }),
    ];
  },
};

/** `work` resolves with its clean-up function, whose time does not count. */
async function timed(work: () => Promise<() => unknown>): Promise<number> {
  const start = performance.now();
  const cleanUp = await work();
  const elapsedMs = performance.now() - start;
  await cleanUp();
  return elapsedMs;
}

async function inSimulatedTabs(seed: number): Promise<() => void> {
  const network = createTestNetwork({ seed });
  const [leader, follower] = await network.openTabs(3, { app: 'bench' });
  await follower.cluster.put('key', 'before');
  await leader.crash();
  await follower.cluster.put('key', 'after');
  return () => network.close();
}

async function inRealTabs({ testbed }: BenchContext): Promise<() => Promise<void>> {
  const tabs = await testbed.openApp('people');
  await tabs.follower.evaluate(() => window.app.keepWriting());
  await (await testbed.browser()).crash(tabs.leader);
  await tabs.follower.evaluate(() => window.app.longestPause());
  return () => tabs.close();
}
