// The entry of the bundle whose branches are counted.

export { ALL_WORKLOADS } from '../../tests/sim/run.ts';
export { sweep } from '../../src/sim/sweep.ts';
