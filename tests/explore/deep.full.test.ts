import { DEEP } from '../../tools/explore/plans.ts';
import { flagsOf } from '../../tools/explore/run.ts';
import { spawnCommand, testPlan } from './support.ts';

// Each search gets its own process, because the memory limit counts all of it.
testPlan(DEEP.map(flagsOf), spawnCommand);
