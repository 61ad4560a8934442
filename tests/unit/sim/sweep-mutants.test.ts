import { expect, it, vi } from 'vitest';
import { sweepMutants } from '../../../src/sim/sweep.ts';
import { NODE_WORKLOADS } from '../../../src/sim/workloads.ts';

it(
  'a sweep of mutants stops after the current seed, and reports no survivor',
  { timeout: 60_000 },
  async () => {
    const onSeed = vi.fn(() => false);
    const onSweep = vi.fn();
    const options = { only: 'read-joins-round', sweeps: 2, maxSeeds: 50, from: 1 };
    expect(await sweepMutants(NODE_WORKLOADS, { ...options, onSeed, onSweep })).toEqual([]);
    expect([onSeed.mock.calls.length, onSweep.mock.calls.length]).toEqual([1, 0]);
  },
);
