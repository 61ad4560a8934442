import type { BenchContext } from './benchmark.ts';
import type { BaselineTabs } from './baseline-tabs.ts';
import type { BaselineLoad } from './baseline/contract.ts';
import type { Testbed } from './testbed.ts';
import type { Load } from './load/load.ts';
import { pageReplication, warmUp } from './loads.ts';
import type { LoadResult } from './samples.ts';

const TABS = 3;

/** Runs loads in the measured tabs and in the baseline's. Both are in the foreground, or both are hidden. */
export interface Stage {
  /** The start of each figure's name. */
  readonly name: string;
  baseline(load: BaselineLoad): Promise<LoadResult>;
  /** Runs the load through the chosen page. Only the library's stage can take another page. */
  cluster(load: Load, through?: Through): Promise<LoadResult>;
}

export type Through = 'leader' | 'follower';

/** Measures through the library, in three hidden tabs that draw nothing. */
export async function inLibrary<T>(
  context: BenchContext,
  through: Through,
  measure: (stage: Stage) => Promise<T>,
): Promise<T> {
  await using baseline = await context.testbed.openBaseline(TABS);
  await using tabs = await context.testbed.openApp();
  const stage = hidden('library', context.testbed, baseline, (what, page = through) =>
    tabs.putLoad(page, what),
  );
  await warm(context, stage);
  return await measure(stage);
}

/** Measures through the lab's page of the leader, which renders in the foreground. */
export async function inForegroundLab<T>(
  context: BenchContext,
  measure: (stage: Stage) => Promise<T>,
): Promise<T> {
  return context.testbed.withBoth({ tabs: TABS }, async (cluster, baseline) => {
    const page = await cluster.leader();
    const stage: Stage = {
      name: 'lab in the foreground',
      baseline: (what) => baseline.run(what),
      cluster: (what) => cluster.run(page, what),
    };
    // Each load first waits for the page to settle, which is too long for a quick run's warm-up.
    if (!context.isQuick) await warm(context, stage);
    return measure(stage);
  });
}

/** Names a figure that is measured on this stage. */
export function named({ name }: Stage, figure: string): string {
  return `${name}, ${figure}`;
}

async function warm(context: BenchContext, stage: Stage): Promise<void> {
  const writes = warmUp(context);
  await stage.baseline(pageReplication({ durationMs: context.durationMs / 2 }, writes.inFlight));
  await stage.cluster(writes);
}

function hidden(name: string, testbed: Testbed, baseline: BaselineTabs, run: Stage['cluster']): Stage {
  return {
    name,
    async baseline(what) {
      await testbed.showEmptyPage();
      return baseline.runHidden(what);
    },
    async cluster(what, through) {
      await testbed.showEmptyPage();
      return run(what, through);
    },
  };
}
