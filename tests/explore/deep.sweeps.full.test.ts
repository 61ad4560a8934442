import { DEEP } from '../../explore/plans.ts';
import { spawnCommand, testPlan } from './support.ts';

// Each search gets its own process, because the memory limit counts all of it.
testPlan(DEEP, spawnCommand);
