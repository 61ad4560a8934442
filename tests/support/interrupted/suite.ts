import { isDeepStrictEqual } from 'node:util';
import { it } from 'vitest';
import { faultsOf } from './faults.ts';
import { OPERATIONS, type Operation, type OperationName } from './operations.ts';
import { sweep, type Sweep } from './sweep.ts';

const SWEEPS = (Object.keys(OPERATIONS) as OperationName[]).flatMap((operation): Sweep[] => {
  const chosen: Operation = OPERATIONS[operation];
  return faultsOf(chosen).flatMap((fault): Sweep[] => [
    { operation, tabs: 1, fault },
    // Both kinds of damage reach the tabs as the same error.
    ...(fault === 'a corrupt value' ? [] : [{ operation, tabs: 2, fault } as const]),
    ...(chosen.mayOnlyRead ? [{ operation, tabs: 1, fault, onlyReads: true } as const] : []),
  ]);
});

const CHEAP: readonly OperationName[] = [
  'creating',
  'restoring',
  'joining',
  'rejoining',
  'startAnew()',
  'leave()',
  'deleteCluster',
];

/** Each remaining fault, where it has found a bug. */
const SAMPLES: readonly Sweep[] = [
  { operation: 'startAnew()', tabs: 1, fault: 'a full disk' },
  { operation: 'startAnew()', tabs: 1, fault: 'a sign-out' },
  { operation: 'startAnew()', tabs: 1, fault: 'a deletion of each room' },
  { operation: 'startAnew()', tabs: 1, fault: 'an unreadable value' },
  { operation: 'startAnew()', tabs: 1, fault: 'the return of the majority' },
  { operation: 'rejoining', tabs: 1, fault: 'an unreadable value' },
  { operation: 'rejoining', tabs: 1, fault: 'the loss of the other browsers', onlyReads: true },
];

const isCheap = ({ operation, tabs, fault, onlyReads }: Sweep): boolean =>
  tabs === 1 && !onlyReads && CHEAP.includes(operation) && ['a crash', 'a nearly full disk'].includes(fault);

/** The gate runs two faults in the cheap operations of one tab, and the samples. */
export const GATE_SWEEPS = SWEEPS.filter(
  (each) => isCheap(each) || SAMPLES.some((sample) => isDeepStrictEqual(sample, each)),
);
export const OTHER_SWEEPS = SWEEPS.filter((each) => !GATE_SWEEPS.includes(each));

export function testSweeps(sweeps: readonly Sweep[]): void {
  for (const each of sweeps) {
    const company = each.tabs === 1 ? 'alone' : 'with a second tab';
    const user = each.onlyReads === true ? ' and as a reader' : '';
    it(`${each.operation}, ${company}${user}, survives ${each.fault} at every step`, async ({ annotate }) => {
      const { points } = await sweep(each);
      await annotate(`${points} interruption points`);
    });
  }
}
