import { DEEP } from '../../explore/plans.ts';
import { flagsOf } from '../../explore/run.ts';
import { spawnCommand, testPlan } from './support.ts';

// Each search gets its own process, because the memory limit counts all of it.
testPlan(DEEP.map(flagsOf), spawnCommand);
