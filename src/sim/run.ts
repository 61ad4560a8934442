import { runDays } from './days/run.ts';
import { runGuests } from './guests/run.ts';
import type { RunOptions, RunResult } from './result.ts';
import { runTabs } from './tabs/run.ts';
import { runWaits } from './waits/run.ts';
import { createWorld, playWorld } from './world-run.ts';

/** Runs one seed. */
export async function run(options: RunOptions): Promise<RunResult> {
  const { algorithm, seed } = options;
  if (algorithm === 'tabs') return runTabs(options);
  if (algorithm === 'days') return runDays(options);
  if (algorithm === 'guests') return runGuests(options);
  if (algorithm === 'waits') return runWaits(options);
  return playWorld(createWorld({ ...options, algorithm }), seed);
}
