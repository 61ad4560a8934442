import { it } from 'vitest';
import { faultsOf } from './faults.ts';
import { OPERATIONS, type OperationName } from './operations.ts';
import { sweep, type Sweep } from './sweep.ts';

const SWEEPS: readonly Sweep[] = (Object.keys(OPERATIONS) as OperationName[]).flatMap((operation) =>
  ([1, 2] as const).flatMap((tabs) =>
    faultsOf(OPERATIONS[operation]).map((fault) => ({ operation, tabs, fault })),
  ),
);

const CHEAP: readonly OperationName[] = [
  'creating',
  'restoring',
  'joining',
  'rejoining',
  'startAnew()',
  'leave()',
  'deleteCluster',
];

/** The gate runs the cheap operations in one tab. */
export const GATE_SWEEPS = SWEEPS.filter(({ tabs, operation }) => tabs === 1 && CHEAP.includes(operation));
export const OTHER_SWEEPS = SWEEPS.filter((each) => !GATE_SWEEPS.includes(each));

export function testSweeps(sweeps: readonly Sweep[]): void {
  for (const each of sweeps) {
    const company = each.tabs === 1 ? 'alone' : 'with a second tab';
    it(`${each.operation}, ${company}, survives ${each.fault} at every step`, async ({ annotate }) => {
      const { points } = await sweep(each);
      await annotate(`${points} interruption points`);
    });
  }
}
