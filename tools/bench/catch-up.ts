import { statusOf } from '../../src/cli/drive/browser.ts';
import { interleave, rowOf, type Benchmark } from './benchmark.ts';
import type { ClusterTabs } from './cluster-tabs.ts';
import { fill } from './loads.ts';

const TABS = 3;
const STATE_BYTES = 50_000_000;
const STATE_BYTES_IF_QUICK = 5_000_000;
const VALUE_BYTES = 50_000;
const IN_FLIGHT = 8;
const RUNS = 3;
const READY_TIMEOUT_MS = 120_000;

/**
 * The baseline only transfers the bytes. A member also verifies, decodes and stores them, and Chromium stores IndexedDB
 * records over 64 KiB, such as a snapshot's chunks, as blobs.
 */
export const catchUp: Benchmark = {
  name: 'catch-up',
  about: `time until a wiped member votes again, with ${STATE_BYTES / 1e6} MB of state`,
  run: (context) =>
    context.testbed.withBoth({ tabs: TABS }, async (cluster, baseline) => {
      const bytes = context.isQuick ? STATE_BYTES_IF_QUICK : STATE_BYTES;
      const keys = bytes / VALUE_BYTES;
      context.tell(`${bytes / 1e6} MB of state`);
      await cluster.run(await cluster.leader(), fill(keys, IN_FLIGHT, VALUE_BYTES));
      const { baselines, values } = await interleave(
        { ...context, runs: Math.min(context.runs, RUNS) },
        () => baseline.run({ kind: 'transfer', bytes }),
        () => wipeAndCatchUp(cluster),
      );
      return [
        rowOf('catch-up', {
          figure: 'until it votes',
          unit: 'ms',
          values,
          baseline: { what: 'the same bytes through a channel', values: baselines.map(({ p50 }) => p50) },
          target: { bound: 'at most', limit: 2 },
        }),
      ];
    }),
};

/** Removes the member first. Otherwise its successor would have to wait until the cluster replaces it. */
async function wipeAndCatchUp(cluster: ClusterTabs): Promise<number> {
  const leader = await cluster.leader();
  const page = await cluster.follower();
  const { name } = await statusOf(page);
  if (name === null) throw new Error('The follower has no name.');
  const removed = await leader.evaluate((whom) => window.tabraft.raft.removeMember(whom), name);
  if (removed.outcome !== 'ok') throw new Error(`${name} was not removed: ${removed.reason}`);
  await page.bringToFront();
  return page.evaluate(async (timeoutMs) => {
    const begun = performance.now();
    await window.tabraft.node.wipe();
    await window.tabraft.ready(timeoutMs);
    return performance.now() - begun;
  }, READY_TIMEOUT_MS);
}
