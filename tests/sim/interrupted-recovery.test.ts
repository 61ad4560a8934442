import { expect, it, onTestFinished } from 'vitest';
import { STEP_MUTANTS } from '../support/interrupted/mutants.ts';
import { GATE_SWEEPS, testSweeps } from '../support/interrupted/suite.ts';
import { sweep } from '../support/interrupted/sweep.ts';

testSweeps(GATE_SWEEPS);

it.each(STEP_MUTANTS)('a sweep catches the mutant $name', async ({ patchTabs, caughtBy, breaks }) => {
  onTestFinished(patchTabs());
  await expect(sweep(caughtBy)).rejects.toThrow(breaks);
});
