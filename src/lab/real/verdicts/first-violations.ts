import * as v from 'valibot';
import { STORAGE_KEYS } from '../../../shared/base/storage-keys.ts';
import { timeOfViolation } from '../../model/verdicts.ts';
import { ViolationsSchema, type SharedViolation } from './shared-violation.ts';

const KEY = STORAGE_KEYS.labViolations.key();

const SavedSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ clusterId: v.string(), violations: ViolationsSchema }),
);

/**
 * The earliest violation of each invariant that any tab has found. Merging is commutative and idempotent, so tabs that
 * exchange their lists agree on the first violation, even after its events have left the traces.
 */
export class FirstViolations {
  /** Earliest first. */
  list: readonly SharedViolation[];

  constructor(
    private readonly storage: Pick<Storage, 'getItem' | 'setItem'>,
    private readonly clusterId: string,
  ) {
    const parsed = v.safeParse(SavedSchema, storage.getItem(KEY));
    this.list = parsed.success && parsed.output.clusterId === clusterId ? parsed.output.violations : [];
  }

  /** Returns true if the list has changed. */
  merge(violations: readonly SharedViolation[]): boolean {
    const sorted = [...this.list, ...violations].sort(compare);
    const firsts = sorted.filter(
      (one) => one === sorted.find(({ invariant }) => invariant === one.invariant),
    );
    if (firsts.every((one) => this.list.includes(one))) return false;
    this.list = firsts;
    this.storage.setItem(KEY, JSON.stringify({ clusterId: this.clusterId, violations: firsts }));
    return true;
  }
}

/** Orders by time. Ties are broken in a way that does not depend on the tab or its locale. */
function compare(one: SharedViolation, other: SharedViolation): number {
  const isAfter = (a: SharedViolation, b: SharedViolation): number =>
    Number(a.invariant + a.text > b.invariant + b.text);
  return timeOfViolation(one) - timeOfViolation(other) || isAfter(one, other) - isAfter(other, one);
}
