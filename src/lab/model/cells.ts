import type { LogSummary } from '../node/contract.ts';
import { committedUpTo, termAt } from './seen-commits.ts';

/**
 * The state of an entry in one member's log.
 *
 * - `compacted`: its effect is in the snapshot, and the entry itself is gone.
 * - `stored`: it is on this member's disk, but not known to be committed.
 * - `volatile`: it is not on the disk yet, whether it is committed or not.
 */
export type CellKind = 'none' | 'compacted' | 'applied' | 'committed' | 'stored' | 'volatile';

export interface Cell {
  readonly kind: CellKind;
  /** The entry's term. Null if there is no entry, or it is too old to be in the member's report. */
  readonly term: number | null;
}

export function cellAt(log: LogSummary | null, index: number): Cell {
  if (log === null || index < 1 || index > log.last) return { kind: 'none', term: null };
  if (index < log.first) return { kind: 'compacted', term: null };
  return { kind: kindOf(log, index), term: termAt(log, index) };
}

function kindOf(log: LogSummary, index: number): CellKind {
  if (index > log.durableIndex) return 'volatile';
  if (index <= log.appliedIndex) return 'applied';
  return index <= committedUpTo(log) ? 'committed' : 'stored';
}
