// The entry of the bundle whose branches are counted.

export { ALL_WORKLOADS } from '../../../src/sim/run.ts';
export { sweep } from '../../../src/sim/sweep.ts';
