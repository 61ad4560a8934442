import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { bundleModule } from '../../../../src/cli/common/bundle-module.ts';
import type { Bundle } from '../../../../src/harness/module/bundle.ts';
import { traitsOf, type Subject } from '../../../../src/sim/module/run.ts';
import { work } from '../../../../src/sim/module/service.ts';
import { sweepModule, type SweepOptions } from '../../../../src/sim/module/sweep.ts';
import { batchedImmediates } from '../../../../src/sim/threads/immediates.ts';

const SETUP = { nodes: null, latencyMs: null, hasFaults: true, progressLimitMs: 60_000 };
export const CALM = { ...SETUP, nodes: 3, latencyMs: 10, hasFaults: false };

export async function bundled(source: string) {
  const folder = mkdtempSync(join(tmpdir(), 'tabraft-sweep-'));
  const file = join(folder, 'mine.js');
  writeFileSync(file, source);
  const { path, text } = await bundleModule(file).finally(() => rmSync(folder, { recursive: true }));
  return { path, url: `data:text/javascript;base64,${Buffer.from(text).toString('base64')}` };
}

export async function subjectOf(source: string): Promise<Subject> {
  const { path, url } = await bundled(source);
  const module = { path, bundle: (await import(url)) as Bundle };
  // Vitest fails on any uncaught error.
  const platform = { nextTask: batchedImmediates(), onUncaught: () => undefined };
  const traits = await traitsOf(module, null, platform);
  if (typeof traits === 'string') throw new Error(traits);
  return { module, traits, platform };
}

/** Sweeps with workers in this process, which stop at their next task. */
export async function sweep(source: string, options: Partial<SweepOptions> = {}) {
  return sweepModule({
    ...(await bundled(source)),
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
