import { runAdvice } from './scenarios/advice/run.ts';
import { runCopies } from './scenarios/copies/run.ts';
import { runDays } from './scenarios/days/run.ts';
import { runGuests } from './scenarios/guests/run.ts';
import type { SeedOptions, RunResult } from './invariants/result.ts';
import { runIdle } from './scenarios/rest/run.ts';
import { runTabs } from './scenarios/tabs/run.ts';
import { runUplink } from './scenarios/uplink/run.ts';
import { runWaits } from './scenarios/waits/run.ts';
import { checkIdleWorld } from './world/idle-world.ts';
import { withNames } from './world/world.ts';
import { checkRegisterRecovery } from './world/register-recovery.ts';
import { createWorld, playWorld } from './world/world-run.ts';

/** Runs one seed. */
export async function run(options: SeedOptions): Promise<RunResult> {
  const { algorithm, seed } = options;
  if (algorithm === 'tabs') return runTabs(options);
  if (algorithm === 'days') return runDays(options);
  if (algorithm === 'copies') return runCopies(options);
  if (algorithm === 'advice') return runAdvice(options);
  if (algorithm === 'guests') return runGuests(options);
  if (algorithm === 'waits') return runWaits(options);
  if (algorithm === 'rest') return runIdle(options);
  if (algorithm === 'uplink') return runUplink(options);
  const world = createWorld({ ...options, algorithm });
  // Take the result and its hash before the idle check, because a lab link to the seed replays only this part.
  const result = await playWorld(world, seed);
  let violation = result.violation ?? (result.isLost ? null : await checkIdleWorld(world));
  if (algorithm === 'abd' && !result.isLost) violation ??= await checkRegisterRecovery(world, seed);
  return { ...result, violation: violation && { ...violation, detail: withNames(violation.detail) } };
}
