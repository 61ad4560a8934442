import type { HistoryOperation } from '../../../instruments/check/history/history.ts';
import type { KeyResult } from '../../../instruments/check/linearizability.ts';

export interface FoundOperation {
  readonly key: string;
  readonly operation: HistoryOperation;
}

/** The operation whose call is nearest to a moment of the history. Null: there is none. */
export function nearestOperation(keys: readonly KeyResult[], atMs: number): FoundOperation | null {
  const distance = ({ callTime }: HistoryOperation): number => Math.abs(callTime / 1e6 - atMs);
  let nearest: FoundOperation | null = null;
  for (const { key, operations } of keys)
    for (const operation of operations)
      if (nearest === null || distance(operation) < distance(nearest.operation)) nearest = { key, operation };
  return nearest;
}
