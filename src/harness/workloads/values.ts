import type { Finding, Operation } from './workload.ts';

/** Checks that a value in a read comes from a write that may have taken effect by then. */
export function checkOrigin(read: Operation, value: string, write: Operation | undefined): Finding | null {
  if (write !== undefined && write.outcome !== 'failed' && write.call < read.return) return null;
  const seen = `${read.member} returned ${JSON.stringify(value)}`;
  if (write === undefined)
    return { property: 'invented value', text: `${seen}, which no call had put there.`, operations: [read] };
  const operations = [write, read];
  if (write.outcome === 'failed')
    return { property: 'failed write', text: `${seen}, although the call that wrote it failed.`, operations };
  return { property: 'invented value', text: `${seen} before the call that wrote it began.`, operations };
}

export function checkRepeats(read: Operation, values: readonly string[]): Finding | null {
  const seen = new Set<string>();
  for (const value of values) {
    if (seen.has(value)) {
      const text = `${read.member} returned ${JSON.stringify(value)} twice in one list.`;
      return { property: 'uniqueness', text, operations: [read] };
    }
    seen.add(value);
  }
  return null;
}
