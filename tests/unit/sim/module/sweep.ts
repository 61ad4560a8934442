import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleModule } from '../../../../src/cli/common/bundle-module.ts';
import { work } from '../../../../src/sim/module/service.ts';
import { sweepModule, type SweepOptions } from '../../../../src/sim/module/sweep.ts';
import { batchedImmediates } from '../../../../src/sim/threads/immediates.ts';

const SETUP = { nodes: null, latencyMs: null, hasFaults: true, progressLimitMs: 60_000 };
export const CALM = { ...SETUP, nodes: 3, latencyMs: 10, hasFaults: false };

/** Sweeps with workers in this process, which stop at their next task. */
export async function sweep(source: string, options: Partial<SweepOptions> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'tabraft-sweep-'));
  const file = join(folder, 'mine.js');
  writeFileSync(file, source);
  const { path, text } = await bundleModule(file).finally(() => rmSync(folder, { recursive: true }));
  return sweepModule({
    path,
    url: `data:text/javascript;base64,${Buffer.from(text).toString('base64')}`,
    setup: SETUP,
    isTraced: false,
    from: 1,
    seeds: 300,
    workers: 1,
    signal: new AbortController().signal,
    onProgress: () => undefined,
    startWorker(assignment, onNews) {
      const immediate = batchedImmediates();
      let isStopped = false;
      const nextTask = (callback: () => void) => isStopped || immediate(callback);
      void work(assignment, { nextTask, onUncaught: () => undefined }, (news) => setImmediate(onNews, news));
      return () => (isStopped = true);
    },
    ...options,
  });
}
