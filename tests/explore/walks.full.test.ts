import { DEEP_WALKS_FACTOR, WALKS } from '../../tools/explore/plans.ts';
import { walkFlags } from '../../tools/explore/run.ts';
import { spawnCommand, testPlan } from './support.ts';

testPlan(
  WALKS.map((walks) => walkFlags({ ...walks, count: DEEP_WALKS_FACTOR * walks.count })),
  spawnCommand,
);
